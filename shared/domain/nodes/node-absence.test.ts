import { expect, test } from "vitest";
import { downBecause, withWitness } from "./node-absence.ts";
import { withSickness } from "./node-sickness.ts";

test("a node gets its earlier message back when its sickness goes", () => {
  const left = downBecause("left");
  const sick = withSickness(withSickness(left, "disk"), "engine");
  expect(sick.message).toBe(`its container engine does not answer; ${left.message}`);
  expect(withSickness(sick, undefined)).toEqual(left);
});

test("a node gets its earlier message back when its witness goes", () => {
  const silent = { message: "heartbeat failure", reason: { kind: "no-heartbeat" } };
  const seen = withWitness(withWitness(silent, "a"), "host-b");
  expect(seen.message).toBe("heartbeat failure; its machine still answers host-b");
  expect(withWitness(seen, undefined)).toEqual(silent);
});
