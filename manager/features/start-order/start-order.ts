/**
 * Orders first starts: a service with the label `skep.after` waits for others. Its tasks exist
 * while it waits, but the scheduler gives them no node.
 */

import { dependenciesOf } from "../../../shared/domain/labels/after-labels.ts";
import { failsCheck, serveOf } from "../../../shared/domain/labels/check-labels.ts";
import type { Dependency, StartCondition } from "../../../shared/domain/labels/start-condition.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { rangeOf, wantedReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { isStopped } from "../../../shared/domain/specs/stopped.ts";
import { isWanted, type TaskState } from "../../../shared/domain/task-state.ts";
import { participation } from "../../orchestrator/global.ts";
import { placeOf, type Wait, waitFor } from "../../orchestrator/hold.ts";
import { isSkipped } from "../../orchestrator/one-shot.ts";
import { isJob, modeOf, replicasOf } from "../../orchestrator/policy.ts";
import { isUpToDate } from "../../orchestrator/up-to-date.ts";
import { nameKey } from "../../store/schema.ts";
import { shown } from "../../store/shown.ts";
import type { ReadTx } from "../../store/types.ts";

/** A task with a health check is running only once it is healthy. */
const MET_BY: Readonly<Record<StartCondition, ReadonlySet<TaskState>>> = {
  started: new Set(["starting", "running", "complete"]),
  healthy: new Set(["running"]),
  completed: new Set(["complete"]),
};

/** Returns undefined if nothing keeps the service from starting. */
export function reasonToWait(tx: ReadTx, spec: ServiceSpec): Wait | undefined {
  const unmet = dependenciesOf(spec).filter((one) => !isMet(tx, one));
  return unmet.length === 0 ? undefined : waitFor(unmet);
}

export function isMet(tx: ReadTx, { service: name, condition }: Dependency): boolean {
  const [service] = tx.by("service", "name", name);
  if (service === undefined) return false;
  // The migration of an earlier spec has not done the work of this one.
  const counts = (task: Task): boolean =>
    condition !== "completed" || isUpToDate(tx, service, task);
  return isMetBy(tx, service, condition, counts);
}

/** @param counts says which of the service's tasks may meet the condition */
export function isMetBy(
  tx: ReadTx,
  service: Service,
  condition: StartCondition,
  counts: (task: Task) => boolean,
): boolean {
  if (isSkipped(service) || (isAsleep(service) && condition !== "completed")) return true;
  const tasks = tx
    .by("task", "service", service.id)
    .filter((task) => task.jobIteration === service.jobIteration && !task.runsAgain);
  const meeting = tasks.filter(
    (task) => meets(task, service, condition) && isStillSo(tx, task, condition) && counts(task),
  );
  const serve = condition === "healthy" ? serveOf(service.spec) : undefined;
  if (serve === "one" && meeting.every(failsCheck)) return false;
  const places = new Set(
    meeting.filter((task) => serve !== "all" || !failsCheck(task)).map(placeOf),
  );
  if (modeOf(service.spec) === "global" && condition !== "completed") {
    // No other task stands in for one on a node that is down or paused.
    const isOwed = (task: Task): boolean =>
      isWanted(task) && participation(tx.get("node", task.nodeId), service) === "full";
    return places.size > 0 && tasks.filter(isOwed).every((task) => places.has(placeOf(task)));
  }
  const current = new Set(tasks.filter(isWanted).map(placeOf));
  return places.size >= Math.max(1, neededOf(service, condition, current.size));
}

/** Nothing may wait for such a service's tasks, because only a client's work starts them. */
function isAsleep(service: Service): boolean {
  const isPinned = service.scale?.isPinned === true || isStopped(service);
  return wantedReplicas(service) === 0 && rangeOf(service.spec) !== undefined && !isPinned;
}

function meets({ status }: Task, { spec }: Service, condition: StartCondition): boolean {
  // A short job may be over before anyone looks.
  const isOver = isJob(modeOf(spec)) && status.state === "complete";
  return isOver || MET_BY[condition].has(status.state);
}

/** A task keeps the state `running` on a lost node, while it is unhealthy, and while it stops. */
function isStillSo(tx: ReadTx, task: Task, condition: StartCondition): boolean {
  if (condition !== "healthy" || task.status.state === "complete") return true;
  const isLost = tx.get("node", task.nodeId)?.status.state === "down";
  return isWanted(task) && !task.status.withdrawn && !isLost;
}

/** A job runs its tasks one after the other, so its first one shows that it has started. */
function neededOf(service: Service, condition: StartCondition, tasks: number): number {
  if (isJob(modeOf(service.spec)) && condition !== "completed") return 1;
  // Tasks that the load has added may still start, or find no room.
  return Math.min(replicasOf(service, tasks), rangeOf(service.spec)?.min ?? Infinity);
}

/** Names the services that would wait for each other if this spec were stored: `a → b → a`. */
export function findCircle(tx: ReadTx, spec: ServiceSpec): string | undefined {
  const start = nameKey(spec.Name);
  const seen = new Set<string>();
  const search = (path: readonly string[], from: ServiceSpec): string | undefined => {
    for (const { service: name } of dependenciesOf(from)) {
      const key = nameKey(name);
      if (key === start) return [...path, name].map((one) => shown(tx, "service", one)).join(" → ");
      if (seen.has(key)) continue;
      seen.add(key);
      const [next] = tx.by("service", "name", name);
      const found = next && search([...path, name], next.spec);
      if (found !== undefined) return found;
    }
    return undefined;
  };
  return search([spec.Name ?? ""], spec);
}
