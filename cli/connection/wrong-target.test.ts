import { afterEach, expect, test, vi } from "vitest";
import { programFor } from "../program/program.ts";
import { SKEPS_DEFAULT } from "./endpoint.ts";
import { isForOneMachine, refuseWrongTarget } from "./wrong-target.ts";

afterEach(() => vi.unstubAllEnvs());

const run = (command, source, host = "ssh://root@a") =>
  refuseWrongTarget(command, {}, () => ({ endpoint: { host }, context: "prod", source }));

test.each(["init", "join", "leave", "reconnect"])("%s does not follow a remote default", (name) => {
  expect(() => run(name, SKEPS_DEFAULT)).toThrow("leads to prod (ssh://root@a)");
  expect(() => run(name, SKEPS_DEFAULT, "unix:///tmp/skep.sock")).not.toThrow();
  expect(() => run(name, "-H")).not.toThrow();
  expect(() => run(name, "docker's current context")).not.toThrow();
});

test.each(["unlock", "node rm", "upgrade"])("%s follows the default", (name) => {
  expect(() => run(name, SKEPS_DEFAULT)).not.toThrow();
});

test.each(["node retire --yes a", "node add --yes a", "upgrade --yes"])(
  "a plan does not run %s",
  async (words) => {
    vi.stubEnv("SKEP_PLAN", "1");
    const parsed = programFor({}).parseAsync(words.split(" "), { from: "user" });
    await expect(parsed).rejects.toThrow("Use its --dry-run");
  },
);

test.each([
  ["leave", [], {}, true],
  ["migrate move", [["shop"]], {}, true],
  ["node update", ["self"], {}, true],
  ["node inspect", [["b", "self"]], {}, true],
  ["volume import", ["data", "."], {}, true],
  ["volume import", ["data", "."], { node: "b" }, false],
  ["node update", ["b"], {}, false],
  ["join-token", ["worker"], {}, false],
  ["status", [], {}, false],
])("`skep %s` %j %j is for one machine: %s", (command, operands, options, expected) => {
  expect(isForOneMachine(command, operands, options)).toBe(expected);
});
