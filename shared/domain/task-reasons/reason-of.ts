/** The one way to learn a task's reason. */

import type { TaskReason } from "./reason.ts";
import { REASON_KINDS, type TaskError } from "./words.ts";

/** A status, as the store, the API or the live state has it. */
interface Status {
  readonly reason?: TaskReason | undefined;
}

/** Undefined if the task neither waits nor has failed. A kind of a later release counts as `other`. */
export function reasonOf({ reason }: Status): TaskReason | undefined {
  return reason === undefined || REASON_KINDS.has(reason.kind) ? reason : { kind: "other" };
}

export function errorOf(
  status: Status & { readonly err?: string | undefined },
): TaskError | undefined {
  const reason = reasonOf(status);
  return reason && status.err ? { err: status.err, reason } : undefined;
}
