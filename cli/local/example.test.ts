import { expect, test } from "vitest";
import { problemOf } from "./example.ts";

test.each([
  [{ State: "failed", Err: "task: non-zero exit (127)" }, "failed: task: non-zero exit (127)"],
  [{ State: "rejected", Err: "invalid mount config" }, "was rejected: invalid mount config"],
  [{ State: "complete", Message: "finished" }, "has ended: finished"],
  [{ State: "pending", Err: "no suitable node (…)" }, "cannot be placed: no suitable node (…)"],
  [{ State: "pending", Message: "pending task scheduling" }, undefined],
  [{ State: "starting" }, undefined],
  [{ State: "running" }, undefined],
])("the problem of a task with the status %j", (Status, expected) => {
  expect(problemOf({ Status })).toBe(expected);
});
