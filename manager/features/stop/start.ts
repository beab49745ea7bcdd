/** Starts stopped services, for `skep start` and for the deploy of a stack. */

import { dependenciesOf } from "../../../shared/domain/labels/after-labels.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import { isStopped } from "../../../shared/domain/specs/stopped.ts";
import { isTerminal, isWanted } from "../../../shared/domain/task-state.ts";
import { isOwnFailure, KILLED } from "../../../shared/domain/tasks/interrupted.ts";
import { awaitedBy } from "../../../shared/domain/verdict/facts.ts";
import { roleOf } from "../../../shared/domain/verdict/role.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { participation } from "../../orchestrator/global.ts";
import { type Wait, waiting } from "../../orchestrator/hold.ts";
import { isSkipped } from "../../orchestrator/one-shot.ts";
import {
  endedByItself,
  isJob,
  isPerNode,
  modeOf,
  replicasOf,
  restartRulesOf,
} from "../../orchestrator/policy.ts";
import { isUpToDate } from "../../orchestrator/up-to-date.ts";
import { nameKey } from "../../store/schema.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { scheduledFrom } from "../cron/schedule.ts";
import { failedForGood } from "../start-order/present-spec.ts";
import { findCircle, isMet, reasonToWait } from "../start-order/start-order.ts";
import { isSpareStep } from "../start-order/steps.ts";
import { settingsOf } from "../volume-backups/labels.ts";
import { endRun } from "../volume-backups/runs.ts";

/**
 * Returns the services that were stopped, or had a slot to revive.
 * @param revives gives a new task to each slot whose task has ended for good, unless that was a
 *   command which completed
 */
export function startInOrder(
  tx: WriteTx,
  ids: readonly ServiceId[],
  now: Instant,
  revives = true,
): readonly ServiceId[] {
  const started = ids.filter((id) => {
    const service = tx.get("service", id);
    return service !== undefined && start(tx, service, now, revives);
  });
  for (const id of started) {
    const service = tx.get("service", id);
    const wait = service && waitOf(tx, service, started);
    if (service && wait) tx.update("service", waiting(service, wait));
  }
  return started;
}

/** Starts the services that are stopped, or have used up their attempts. */
export function startDeployed(
  tx: WriteTx,
  ids: readonly ServiceId[],
  now: Instant,
): readonly ServiceId[] {
  const chosen = ids.filter((id) => {
    const service = tx.get("service", id);
    return service !== undefined && (isStopped(service) || isOutOfAttempts(tx, service));
  });
  return startInOrder(tx, chosen, now);
}

/** The deploy has other ways to try a job again, and an update replaces an outdated task. */
function isOutOfAttempts(tx: ReadTx, service: Service): boolean {
  const { condition, maxAttempts } = restartRulesOf(service.spec);
  if (condition === "none" || maxAttempts === 0 || isJob(modeOf(service.spec))) return false;
  return endedTasksOf(tx, service).some(
    (task) =>
      (condition === "any" ? endedByItself(task) : isOwnFailure(task.status)) &&
      isUpToDate(tx, service, task),
  );
}

function start(tx: WriteTx, service: Service, now: Instant, revives: boolean): boolean {
  const ended = revives ? revivedTasksOf(tx, service) : [];
  for (const task of ended) tx.update("task", { ...task, runsAgain: true });
  if (!isStopped(service)) return ended.length > 0;
  const { stoppedMs: _, hasUncheckedVolumes: __, ...running } = service;
  // The runs that were due meanwhile do not take place.
  const schedule = service.schedule && scheduledFrom(service.schedule, service.spec, now);
  tx.update("service", { ...running, ...(schedule && { schedule }) });
  cancelBackups(tx, service, now);
  return true;
}

/** Returns the tasks that a start replaces although no stop has ended them. */
export function revivedTasksOf(tx: ReadTx, service: Service): readonly Task[] {
  if (isSpareStep(tx, service)) return [];
  return endedTasksOf(tx, service).filter((task) => !isDone(tx, service, task));
}

/** Returns the last task of each slot that has no task to come. */
function endedTasksOf(tx: ReadTx, service: Service): readonly Task[] {
  if (service.schedule !== undefined || isSkipped(service)) return [];
  return slotsOf(tx, service).flatMap((tasks) => {
    const last = tasks.reduce((a, b) => (b.meta.createdMs >= a.meta.createdMs ? b : a));
    if (!isTerminal(last.status.state) || tasks.some((one) => isWanted(one) || one.runsAgain))
      return [];
    const node = tx.get("node", last.nodeId);
    return isPerNode(modeOf(service.spec)) && participation(node, service) !== "full" ? [] : last;
  });
}

export function slotsOf(
  tx: ReadTx,
  { id, spec, jobIteration }: Service,
): readonly (readonly Task[])[] {
  const tasks = tx
    .by("task", "service", id)
    .filter((task) => task.desiredState !== "remove" && task.jobIteration === jobIteration);
  const isByNode = isPerNode(modeOf(spec));
  return [...Map.groupBy(tasks, (task) => (isByNode ? task.nodeId : task.slot)).values()];
}

/** True if the task has done a command's work. A server that exits with 0 has only ended. */
export function isDone(tx: ReadTx, service: Service, { status }: Task): boolean {
  const { spec } = service;
  if (status.state !== "complete" || status.message === KILLED) return false;
  return roleOf(spec) === "command" || roleOf(spec, isAwaited(tx, service)) === "command";
}

/** True if another service waits for this one to complete. */
export function isAwaited(tx: ReadTx, { spec }: Service): boolean {
  return [...tx.all("service")].some((other) => awaitedBy(other.spec).includes(nameKey(spec.Name)));
}

/** True for a job or a one-off command whose present spec has nothing left to do. */
export function hasCompleted(tx: ReadTx, service: Service): boolean {
  if (service.schedule !== undefined) return false;
  if (isSkipped(service)) return true;
  const slots = slotsOf(tx, service);
  const counts = (task: Task): boolean =>
    isDone(tx, service, task) && isUpToDate(tx, service, task);
  const isOver = (tasks: readonly Task[]): boolean =>
    tasks.some(counts) && tasks.every((one) => isTerminal(one.status.state) && !one.runsAgain);
  return slots.length >= Math.max(1, replicasOf(service, 0)) && slots.every(isOver);
}

/**
 * The service waits as before its first start, but only if all that it lacks is on its way. It has
 * run before, so a dependency that was removed or scaled to zero must not keep it down for ever.
 */
function waitOf(tx: ReadTx, service: Service, started: readonly ServiceId[]): Wait | undefined {
  const { spec, hold, waitsFor, schedule } = service;
  // A hold has an order of its own.
  if (hold || waitsFor || schedule || findCircle(tx, spec) !== undefined) return undefined;
  if (hasCompleted(tx, service)) return undefined;
  const isOnItsWay = (other: Service): boolean =>
    started.includes(other.id) &&
    other.schedule === undefined &&
    replicasOf(other, 1) > 0 &&
    failedForGood(tx, other) === undefined;
  const mayWait = dependenciesOf(spec).every(
    (one) => isMet(tx, one) || tx.by("service", "name", one.service).some(isOnItsWay),
  );
  return mayWait ? reasonToWait(tx, spec) : undefined;
}

/** A stopped service's backup has left out its command, and counts on files that nobody writes. */
function cancelBackups(tx: WriteTx, { id, spec }: Service, now: Instant): void {
  if (settingsOf(spec)?.command === undefined) return;
  const own = [...tx.all("volumeBackup")].filter(({ serviceId }) => serviceId === id);
  for (const [runId, records] of Map.groupBy(own, ({ run }) => run?.id)) {
    const ending = { kind: "cancelled", error: `${spec.Name} was started` } as const;
    const names = records.map((record) => record.id);
    if (runId !== undefined) endRun(tx, runId, names, ending, now);
  }
}
