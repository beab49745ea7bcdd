import { expect, test } from "vitest";
import { stateAt } from "./history-segments.ts";

test("a task in the history of 0.4.0 gets the reason that its error tells", () => {
  const tasks = [{ id: "a", message: "task: non-zero exit (3)" }, { id: "b" }];
  const line = { kind: "state", index: 1, atMs: 5, state: { nodes: [], services: [], tasks } };
  const reasons = stateAt([JSON.stringify(line)], 5).state.tasks.map(({ reason }) => reason);
  expect(reasons).toEqual([{ kind: "exit", code: 3 }, undefined]);
});
