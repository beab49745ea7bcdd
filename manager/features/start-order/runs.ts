/** Decides when an awaited job runs again, and when a rollback leaves it alone. */

import {
  awaitsCompletion,
  updateDependenciesOf,
} from "../../../shared/domain/labels/after-labels.ts";
import { ownerOfStep } from "../../../shared/domain/labels/step-label.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { specRevisionId } from "../../../shared/util/ids.ts";
import type { ServiceWrite } from "../../api/feature.ts";
import { compareSpecs } from "../../orchestrator/dirty.ts";
import { chainOf, holdOfNew, withHold } from "../../orchestrator/hold.ts";
import { isSkipped, runsToAnEnd, skipped } from "../../orchestrator/one-shot.ts";
import { isJob, modeOf, replicasOf } from "../../orchestrator/policy.ts";
import { withStatus } from "../../orchestrator/update-status.ts";
import type { ReadTx } from "../../store/types.ts";
import { failedForGood, meetsNow, rollbackTo } from "./present-spec.ts";

/** As many as a service's history has. */
const MAX_COMPLETED = 10;

/**
 * Remembers that the stored spec has completed, because the tasks that show it will be removed. A
 * rollback to such a spec runs nothing. An update that needs no new run gets its status at once,
 * because Docker's CLI would wait for a running task.
 */
export function withCompletions(tx: ReadTx, write: ServiceWrite): Service {
  const { service, stored, now } = write;
  if (stored === undefined || !runsToAnEnd(stored.spec)) return service;
  // A rollback may take the label away from the services that wait.
  if (stored.completed === undefined && !isAwaited(tx, write)) return service;
  const isDone = meetsNow(tx, stored, "completed");
  const isBack = write.isRollback || write.stack === "rollback";
  if (!isBack && !needsRun(stored.spec, service.spec)) {
    // A skipped service has no task of its spec, so only its status says that it is done.
    if (isSkipped(service)) return service;
    if (isDone) return withStatus(service, "completed", "its tasks have completed", now);
    return failedForGood(tx, stored) === undefined ? service : retried(service, stored, now);
  }
  const all = [...(stored.completed ?? []), ...(isDone ? [stored.specVersion] : [])];
  const next = all.length === 0 ? service : { ...service, completed: all.slice(-MAX_COMPLETED) };
  const hasRun = (version: number): boolean => {
    const spec = tx.get("specRevision", specRevisionId(service.id, version))?.spec;
    return spec !== undefined && compareSpecs(unforced(spec), unforced(service.spec)) !== "task";
  };
  if (isBack) return all.some(hasRun) ? skipped(next, now) : next;
  // During a hold, a slot that is free must not run the old migration.
  return isDone && next.hold ? { ...next, hold: { ...next.hold, isIdle: true } } : next;
}

/** Any update runs a job again. It does the same for a service that has failed for good. */
function retried(service: Service, stored: Service, now: Instant): Service {
  const next = { ...service, spentVersion: stored.specVersion };
  const hold = holdOfNew(service.spec, now);
  return hold === undefined ? next : withHold(next, { ...hold, isIdle: true });
}

function isAwaited(tx: ReadTx, { service }: ServiceWrite): boolean {
  let found = false;
  tx.each("service", ({ spec }) => {
    found ||= awaitsCompletion(updateDependenciesOf(spec), service.spec.Name);
  });
  return found;
}

function needsRun(stored: ServiceSpec, next: ServiceSpec): boolean {
  if (isJob(modeOf(next)) || compareSpecs(stored, next) === "task") return true;
  return replicasOf({ spec: stored }, 0) !== replicasOf({ spec: next }, 0);
}

function unforced(spec: ServiceSpec): ServiceSpec {
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ForceUpdate: 0 } };
}

/**
 * Returns the jobs that a deploy of these services runs again, though their specs stay: those that
 * have failed for good, and those that have completed before a service that is about to get tasks.
 */
export function jobsToRunAgain(
  tx: ReadTx,
  deployed: readonly Service[],
  now: Instant,
): readonly Service[] {
  const jobs = new Map<string, Service>();
  for (const waiter of deployed) {
    for (const { service: name, condition } of chainOf(tx, waiter.spec)) {
      const [job] = condition === "completed" ? tx.by("service", "name", name) : [];
      if (job === undefined || !runsToAnEnd(job.spec)) continue;
      const hasFailed = failedForGood(tx, job) !== undefined || rollbackTo(tx, job)?.isAutomatic;
      const isDone = isSkipped(job) || meetsNow(tx, job, "completed");
      // A step of `pre_start` prepares the tasks of its own service, and of no other that waits.
      const isConcerned = (ownerOfStep(job.spec) ?? waiter.spec.Name) === waiter.spec.Name;
      if (hasFailed || (isDone && isConcerned && waiter.hold?.sinceMs === now))
        jobs.set(job.id, job);
    }
  }
  return [...jobs.values()];
}
