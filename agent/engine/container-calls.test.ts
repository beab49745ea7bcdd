import { expect, test } from "vitest";
import { containerCallOf, execIdOf, pathAtEngine, taskMeantBy } from "./container-calls.ts";

const ID = "0123456789abcdef".repeat(4);
const TASK = "ir9sbsnhbz5ttspsp1y0sys3b";

test.each([
  ["/containers/web.1/logs", "web.1"],
  [`/containers/web.1.${TASK}/exec`, `web.1.${TASK}`],
  [`/containers/${ID.slice(0, 12)}/json`, ID.slice(0, 12)],
  [`/containers/${TASK}/top`, TASK],
  [`/containers/process-${TASK}/json`, `process-${TASK}`],
  [`/exec/${execIdOf(ID, TASK)}/start`, TASK],
  // Only this node's engine knows these.
  ["/containers/web/logs", undefined],
  ["/containers/0123456789a/logs", undefined],
  [`/exec/${ID}/start`, undefined],
])("%s may be about the task %s", (path, task) => {
  const call = containerCallOf(path);
  expect(call && taskMeantBy(call)).toBe(task);
});

test.each([
  "/containers/json",
  "/containers/create",
  "/containers/web.1",
  "/containers/web.1/start",
  "/containers/web.1/rename",
  "/containers/web.1/update",
  "/images/web.1/json",
])("%s is no call on another node's task", (path) => {
  expect(containerCallOf(path)).toBeUndefined();
});

test.each([
  ["/containers/web.1/archive", `/containers/${ID}/archive`],
  ["/containers/web.1/attach/ws", `/containers/${ID}/attach/ws`],
  [`/exec/abc.${TASK}/resize`, "/exec/abc/resize"],
])("%s is %s at the engine", (path, expected) => {
  const call = containerCallOf(path);
  expect(call && pathAtEngine(path, call, ID)).toBe(expected);
});
