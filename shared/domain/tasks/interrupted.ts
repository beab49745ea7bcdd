/** Tells a task's own failure from what its machine or an operator did to it. */

import type { TaskStatus } from "../objects.ts";
import { reasonOf } from "../task-reasons/reason-of.ts";

/** The message of a failed task whose machine or engine went down, or whose container was deleted. */
export const INTERRUPTED = "interrupted";
/** The message of a task that somebody ended, as with `docker kill`. */
export const KILLED = "killed";

type Ending = Pick<TaskStatus, "state" | "message" | "err" | "reason">;

/** True if the task may have exited with 0, and nobody can tell. */
export function hasUnseenExit(status: Ending): boolean {
  return status.state === "failed" && reasonOf(status)?.kind === "no-container";
}

/** A node also withdraws a task for a shutdown of its machine, and then calls it interrupted. */
export function failsHealth({ withdrawn, message }: TaskStatus): boolean {
  return withdrawn === true && message !== INTERRUPTED;
}

export function isOwnFailure(status: Ending): boolean {
  const { state, message } = status;
  if (state === "rejected" && reasonOf(status)?.kind === "no-longer-fits") return false;
  const isFailure = state === "failed" || state === "rejected";
  return isFailure && message !== INTERRUPTED && message !== KILLED;
}
