/** Says in ordinary words what a task does, and why it failed. */

import { causeOf } from "../../../shared/domain/task-reasons/cause.ts";
import { exitCauseText } from "../../../shared/domain/task-reasons/container.ts";
import type { TaskState } from "../../../shared/domain/task-state.ts";
import type { LiveService, LiveTask } from "../../../shared/features/live/protocol.ts";
import { shortDigests } from "../../format.ts";
import type { Tone } from "../../service-state.ts";
import { type Mark, markOf } from "../../task-marks.ts";

const WORDS: Readonly<Record<TaskState, string>> = {
  new: "Waiting",
  pending: "Waiting",
  assigned: "Preparing",
  accepted: "Preparing",
  preparing: "Preparing",
  ready: "About to start",
  starting: "Starting",
  running: "Running",
  complete: "Completed",
  shutdown: "Stopped",
  failed: "Failed",
  rejected: "Rejected",
  remove: "Removed",
  orphaned: "Lost",
};

const TONES: Readonly<Record<Mark, Tone>> = {
  running: "good",
  starting: "busy",
  waiting: "warning",
  failed: "critical",
  ended: "idle",
};

/**
 * @param isShaky true if the task's slot keeps crashing
 * @param serve the service's
 */
export function taskWord(
  task: LiveTask,
  isShaky = false,
  serve?: LiveService["serve"],
): readonly [word: string, tone: Tone] {
  const { state, unhealthy, outOfTouch, check } = task;
  const mark = markOf(task);
  const tone = state === "complete" ? "good" : TONES[mark];
  if (outOfTouch) return ["Out of touch", tone];
  if (isShaky && mark === "running") return ["Running again", "warning"];
  if (isShaky && mark === "starting") return ["Restarting", "warning"];
  if (state === "running" && mark === "ended") return ["Stopping", tone];
  if (check?.passes && mark === "running") return ["Serving", tone];
  if (check && mark === "running")
    return serve === "one" && !check.isUnfit ? ["Standby", "idle"] : ["Not serving", "warning"];
  return [state === "running" && unhealthy ? "Unhealthy" : WORDS[state], tone];
}

/** Names the exit code once, although Swarm's message may have it too: "exit code 137, out of memory". */
export function failureText(task: LiveTask): string {
  const { reason } = task;
  const { exitCode } = task;
  const message = causeOf(reason) ?? task.message ?? task.check?.detail ?? "";
  const rest = reason?.kind === "exit" ? exitCauseText(reason) : message;
  const hasCode = exitCode !== undefined && exitCode !== 0;
  if (!hasCode) return shortDigests(message);
  return shortDigests([`exit code ${exitCode}`, rest].filter(Boolean).join(", "));
}
