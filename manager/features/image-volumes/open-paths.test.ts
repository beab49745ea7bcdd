import { expect, test } from "vitest";
import { decideOpenPaths } from "./open-paths.ts";

test.each([
  ["A: a renewal names a single replica's volumes", { keeps: true, renews: true }, "name"],
  ["B: a task that is new anyway gets named volumes", { keeps: true, getsNewTask: true }, "name"],
  ["C: a mount alone replaces no task", { keeps: true }, "leave"],
  ["D: a renewal restarts other services", { renews: true }, "restart"],
  ["E: a new service has nothing to renew", { renews: true, exists: false }, "leave"],
  ["E: other services keep anonymous volumes", { getsNewTask: true }, "leave"],
])("%s", (_, facts, verdict) => {
  const usual = { keeps: false, renews: false, exists: true, getsNewTask: false };
  expect(decideOpenPaths({ ...usual, ...facts })).toBe(verdict);
});
