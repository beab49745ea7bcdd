/** The one way to learn a task's reason. */

import { readTaskText } from "../old-texts/task.ts";
import type { TaskReason } from "./reason.ts";
import { REASON_KINDS, type TaskError } from "./words.ts";

/** A status, as the store, the API or the live state has it. */
interface Status {
  readonly err?: string | undefined;
  readonly message?: string | undefined;
  readonly reason?: TaskReason | undefined;
}

/**
 * Undefined if the task neither waits nor has failed. A status has only its text if 0.4.0 or an
 * earlier release wrote it, or if the level in use was below `REASON_LEVEL`.
 */
export function reasonOf({ err = "", message = "", reason }: Status): TaskReason | undefined {
  return reason !== undefined && REASON_KINDS.has(reason.kind)
    ? reason
    : readTaskText(err, message);
}

export function errorOf(status: Status): TaskError | undefined {
  const reason = reasonOf(status);
  return reason && status.err ? { err: status.err, reason } : undefined;
}
