/** Tells a task's own failure from what its machine or an operator did to it. */
import type { TaskStatus } from "../objects.ts";

/** The message of a failed task whose machine or engine went down, or whose container was deleted. */
export const INTERRUPTED = "interrupted";
/** The message of a task that somebody ended, as with `docker kill`. */
export const KILLED = "killed";
/** The message of a task that the managers rejected after its node had changed. */
export const NO_LONGER_FITS = "assigned node no longer meets constraints";

/** The error of an interrupted task whose container was gone before its node saw how it ended. */
export const NO_CONTAINER = "No such container";

/** True if the task may have exited with 0, and nobody can tell. */
export function hasUnseenExit({ state, err }: Pick<TaskStatus, "state" | "err">): boolean {
  return state === "failed" && err === NO_CONTAINER;
}

export function isOwnFailure({ state, message }: Pick<TaskStatus, "state" | "message">): boolean {
  const isFailure = state === "failed" || state === "rejected";
  return isFailure && message !== INTERRUPTED && message !== KILLED && message !== NO_LONGER_FITS;
}
