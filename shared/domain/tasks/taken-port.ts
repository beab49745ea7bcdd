import { readEngineError } from "../task-reasons/engine-error.ts";
import { isKind, type TaskReason } from "../task-reasons/reason.ts";

/**
 * A task whose host-mode port another program has waits this long for it, and then fails. This is
 * the default restart delay, which the wait replaces.
 */
export const PORT_WAIT_MS = 5_000;

/** An engine may also report a start that has failed as an exit with its error. */
export function takenPortOf(
  reason: TaskReason | undefined,
): { readonly port?: number } | undefined {
  const cause = isKind(reason, "exit") ? readEngineError(reason.detail ?? "") : reason;
  return isKind(cause, "port-taken") ? cause : undefined;
}
