import { expect, test } from "vitest";
import type { TaskId } from "../../shared/util/ids.ts";
import { Kills } from "./kills.ts";
import type { Observed } from "./runtime.ts";

const taskId = "t" as TaskId;

test.each([
  ["9", true],
  ["15", true],
  ["SIGTERM", true],
  ["kill", true],
  [undefined, true],
  ["1", undefined],
  ["SIGUSR1", undefined],
])("the signal %s explains an exit: %s", (signal, wasKilled) => {
  const kills = new Kills();
  kills.note(taskId, signal);
  expect(kills.mark({ taskId, state: "exited" } as Observed).wasKilled).toBe(wasKilled);
});
