/** Tells whether a wait has ended because the command's own version does not work. */

import { apiReason } from "../api/api-verdict.ts";
import type { Ending } from "./report.ts";
import { failedRequestsOf } from "./requests.ts";
import type { MarkedTask } from "./rollout.ts";
import type { ServiceProgress } from "./service-progress.ts";
import { hasCrashed, mustComplete, runs } from "./snapshot.ts";

/**
 * True if a new task of a service that the command has changed has failed or fails its requests,
 * or if none has become healthy in time. A lost node, a slow pull or a long update says nothing
 * against the version.
 */
export function isOwnFailure(ending: Ending): boolean {
  const { result, progress } = ending;
  if (progress.services.some(({ replacedBy }) => replacedBy === "command")) return false;
  const changed = result.Changes.filter(({ Action }) => Action !== "none").map(({ ID }) => ID);
  return progress.services.some((one) => changed.includes(one.id) && hasFailed(one, ending));
}

function hasFailed({ id, state, task, replacedBy }: ServiceProgress, ending: Ending): boolean {
  const { snapshot, progress } = ending;
  if (replacedBy === "rollback") return true;
  const service = snapshot.services.get(id);
  if (service !== undefined && failedRequestsOf(service) !== undefined) return true;
  if (service === undefined || task === undefined || !task.isUpToDate) return false;
  const isCrash = hasCrashed(task, service.Spec);
  // A server fails too by an exit with 0, or by listening at the wrong address.
  if (state === "failed")
    return isCrash || ["complete", "starting", "running"].includes(task.Status.State);
  if (state !== "waiting" || progress.outcome !== "waiting") return false;
  const works = service.tasks.some((one) => one.isUpToDate && runs(one, snapshot));
  return !works && (isCrash || (!mustComplete(service, snapshot) && isTooSlow(task, ending)));
}

/** A task whose turn came late, as after a long migration, has not had its chance. */
function isTooSlow(task: MarkedTask, { snapshot, watch, timeoutMs }: Ending): boolean {
  const { seenAt = 0, startingSince } = watch;
  const reason = apiReason(task);
  const neededMs = Math.max(timeoutMs / 2, reason?.kind === "start-period" ? reason.ms : 0);
  const isSeen = snapshot.nodes.get(task.NodeID ?? "")?.Status.State === "ready";
  return isSeen && seenAt - (startingSince?.get(task.ID) ?? seenAt) >= neededMs;
}
