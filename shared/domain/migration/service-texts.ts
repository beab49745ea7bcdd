/** Reads the texts of services and stacks. The patterns are frozen copies of what the releases have stored. */

import type { StackVersionOrigin } from "../api/stack.ts";
import {
  isUpdateFailure,
  type RevisionOrigin,
  type UpdateFailure,
  type UpdateReason,
} from "../specs/update-reason.ts";

const FAILED = /^(?:update|rollback) (?:paused|rolled back) (?:due to|because) (.*)$/s;
const TASK_FAILED = /^failure or early termination of task (\S+?)(?:: (.*))?$/s;
const TIMED_OUT = /^no new task began to run for (.*?): (.*)$/s;
const AWAITS_SERVICES = /^waits for \S+: /;
const RAN_BEFORE = "rolled back to a spec that has completed before; it does not run again";

/** Reads an update's message, also a Swarm's. Undefined if its state says all. */
export function updateReasonIn(message: string): UpdateReason | undefined {
  if (message === RAN_BEFORE) return { kind: "ran-before" };
  if (message.startsWith("the canary waits")) return { kind: "canary-waits" };
  if (AWAITS_SERVICES.test(message)) return { kind: "awaits-services" };
  const cause = FAILED.exec(message)?.[1]?.split(". A rollback would ")[0];
  return cause === undefined ? undefined : failureIn(cause);
}

/** Returns the error of a task that a failed update's message quotes. */
export function quotedErrorIn(message = ""): string | undefined {
  const reason = updateReasonIn(message);
  return isUpdateFailure(reason) ? reason.detail : undefined;
}

function failureIn(cause: string): UpdateFailure {
  const [, taskId, error] = TASK_FAILED.exec(cause) ?? [];
  if (taskId !== undefined) return { kind: "task-failed", taskId, ...(error && { detail: error }) };
  const [, timeout, detail = cause] = TIMED_OUT.exec(cause) ?? [];
  return timeout === undefined
    ? { kind: "no-place", detail }
    : { kind: "timed-out", timeout, detail };
}

/** Reads the cause of a spec's revision. */
export function revisionOriginIn(cause = ""): RevisionOrigin | undefined {
  if (cause.startsWith("failed update, ")) return "automatic-rollback";
  if (cause.startsWith("rollback")) return "manual-rollback";
  if (cause === "new secrets or configs") return "new-files";
  return cause === "new secrets or configs of an unfinished deploy" ? "undeployed" : undefined;
}

/** Reads the cause of a stack's version. */
export function stackOriginIn(cause: string): StackVersionOrigin {
  if (cause.startsWith("deploy")) return "deploy";
  if (cause.startsWith("rollback")) return "rollback";
  return cause === "changed by other commands" ? "other-commands" : "found";
}
