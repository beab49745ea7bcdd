import { expect, test } from "vitest";
import { warningOf } from "./stream-warning.ts";

const HEAD =
  "warning: incomplete log stream. some logs could not be retrieved for the following reasons: ";
const NO_LOG = "configured logging driver does not support reading";

test.each([
  ["node n1 is not available", true],
  ["node n1: task t1: input/output error", true],
  [`node n1: task t1: ${NO_LOG}; task t2: input/output error`, true],
  [`node n1: task t1: ${NO_LOG}, node n2 is not available`, true],
  [`node n1: task t1: ${NO_LOG}; task t2: ${NO_LOG}, node n2: task t3: ${NO_LOG}`, false],
  ["node n1: task t1: container is dead or marked for removal", false],
])("lines are missing after %j: %s", (reasons, lacksLines) => {
  expect(warningOf({ taskId: "", time: "", text: HEAD + reasons })).toMatchObject({ lacksLines });
});

test("Docker's note in a damaged log is a warning, and a task's own words are none", () => {
  const line = { taskId: "t1", text: "Error grabbing logs: bad JSON" };
  expect(warningOf({ ...line, time: "1970-01-01T00:00:00.000000000Z" })).toEqual({
    text: "task t1: Error grabbing logs: bad JSON",
    lacksLines: true,
  });
  const time = "2026-01-02T15:04:05.000000000Z";
  expect(warningOf({ ...line, time })).toBeUndefined();
  expect(warningOf({ ...line, time, text: HEAD })).toBeUndefined();
});
