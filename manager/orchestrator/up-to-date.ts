/**
 * Whether a task matches its service's current spec, for the CLI's progress bars. Tasks from before
 * a scaling still match.
 */

import type { Service, Task } from "../../shared/domain/objects.ts";
import { wantedReplicas } from "../../shared/domain/specs/replica-range.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { specRevisionId } from "../../shared/util/ids.ts";
import type { FrozenTx, ReadTx } from "../store/types.ts";
import { isDirty } from "./dirty.ts";
import { hasFailedByRequests } from "./policy.ts";

export function isUpToDate(tx: FrozenTx, service: Service, task: Task): boolean {
  const specOf = (version: number) =>
    tx.get("specRevision", specRevisionId(service.id, version))?.spec;
  return (
    task.jobIteration === service.jobIteration &&
    !isDirty(service, task, specOf, tx.get("node", task.nodeId))
  );
}

/** An update watches its new tasks as long by default. */
const STEADY_MS = 5_000;

/**
 * True if every task runs the present spec, and has done so for a moment. An update stays paused
 * after a task's failure, also when the next task works and nothing is left to replace.
 */
export function hasRecovered(tx: ReadTx, service: Service, now: Instant): boolean {
  // The tasks of such a version run well, and only its answers can tell.
  if (hasFailedByRequests(service)) return false;
  const wanted = tx.by("task", "service", service.id).filter(isWanted);
  const isSteady = (task: Task): boolean =>
    task.status.state === "running" &&
    now - task.meta.updatedMs >= STEADY_MS &&
    isUpToDate(tx, service, task);
  const least = service.spec.Mode?.Replicated ? wantedReplicas(service) : 1;
  return wanted.length >= Math.max(1, least) && wanted.every(isSteady);
}
