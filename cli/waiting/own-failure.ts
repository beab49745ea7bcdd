/** Tells whether a wait has ended because the command's own version does not work. */

import type { Ending } from "./report.ts";
import type { ServiceProgress } from "./service-progress.ts";
import { hasCrashed, mustComplete, runs, type Snapshot } from "./snapshot.ts";

/**
 * True if a new task of a service that the command has changed has failed, or if none has become
 * healthy in time. A lost node, a slow pull or a long update says nothing against the version.
 */
export function isOwnFailure({ result, progress, snapshot }: Ending): boolean {
  if (progress.services.some(({ replacedBy }) => replacedBy === "command")) return false;
  const changed = result.Changes.filter(({ Action }) => Action !== "none").map(({ ID }) => ID);
  return progress.services.some(
    (one) => changed.includes(one.id) && hasFailed(one, snapshot, progress.outcome === "waiting"),
  );
}

function hasFailed(
  { id, state, task, replacedBy }: ServiceProgress,
  snapshot: Snapshot,
  isTimeUp: boolean,
): boolean {
  if (replacedBy === "rollback") return true;
  const service = snapshot.services.get(id);
  if (service === undefined || task === undefined || !task.isUpToDate) return false;
  const { State } = task.Status;
  const isCrash = hasCrashed(task, service.Spec);
  // A server fails too by an exit with 0, or by listening at the wrong address.
  if (state === "failed") return isCrash || ["complete", "starting", "running"].includes(State);
  if (state !== "waiting" || !isTimeUp) return false;
  const isOnReadyNode = snapshot.nodes.get(task.NodeID ?? "")?.Status.State === "ready";
  const isSlow = State === "starting" && isOnReadyNode && !mustComplete(service, snapshot);
  const works = service.tasks.some((one) => one.isUpToDate && runs(one, snapshot));
  return !works && (isCrash || isSlow);
}
