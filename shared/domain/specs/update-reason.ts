/** Why an update has stopped, waits or goes back, as a value and in words. */

export type UpdateFailure =
  /** A rejected task has no log, so `detail` has its error. */
  | { readonly kind: "task-failed"; readonly taskId: string; readonly detail?: string }
  /** `detail` says what the newest task waits for. */
  | { readonly kind: "timed-out"; readonly timeout: string; readonly detail: string }
  /** `detail` says why a new task can have no node, for example because its volume can't move. */
  | { readonly kind: "no-place"; readonly detail: string }
  /** A site's new version fails more requests than the old one. `detail` has both rates. */
  | { readonly kind: "more-errors"; readonly detail: string };

export type UpdateReason =
  | UpdateFailure
  | { readonly kind: "canary-waits" }
  /** The label `skep.after.updates` holds the update. */
  | { readonly kind: "awaits-services" }
  /** A rollback has given no tasks to a job that had completed with this spec. */
  | { readonly kind: "ran-before" };

/** What has made a service's spec, unless a client has simply sent it. */
export type RevisionOrigin =
  | "manual-rollback"
  | "automatic-rollback"
  | "new-files"
  /** The service has taken a deploy's new secrets or configs, without that deploy's settings. */
  | "undeployed";

export function isUpdateFailure(reason: UpdateReason | undefined): reason is UpdateFailure {
  return ["task-failed", "timed-out", "no-place", "more-errors"].includes(reason?.kind ?? "");
}

/** Continues "due to" for a task, in Swarm's words, and "because" otherwise. */
export function failureText(failure: UpdateFailure): string {
  const { kind, detail } = failure;
  if (kind === "no-place" || kind === "more-errors") return detail;
  if (kind === "timed-out") return `no new task began to run for ${failure.timeout}: ${detail}`;
  return `failure or early termination of task ${failure.taskId}${detail ? `: ${detail}` : ""}`;
}
