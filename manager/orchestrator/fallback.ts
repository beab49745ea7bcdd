/**
 * Keeps a spec that can't start out of a slot whose old task crashes. The slot goes back to the spec
 * that worked, whether the crash comes before or after the update's failure.
 */
import type { Service, Task } from "../../shared/domain/objects.ts";
import { isOnNode, isTerminal } from "../../shared/domain/task-state.ts";
import { hasRun } from "../volumes/home.ts";
import type { Plan } from "./context.ts";
import { hasUpdateEnded } from "./history.ts";
import { hasFailedByRequests, isJob, isPaused, shouldRestart, updateRulesOf } from "./policy.ts";

/**
 * True if the task's update is start-first, and the task has neither worked nor taken the place
 * of another. The spec before it still has the slot then, and may run beside it.
 */
export function isOnTrial(plan: Plan, service: Service, task: Task): boolean {
  if (task.replaces !== undefined || task.status.state === "complete") return false;
  return !plan.hasWorked(task) && updateRulesOf(service, plan.context).startFirst;
}

/** True if `next` may never get ready, so that the spec of `old` comes back beside it. */
export function isUnsureSuccessor(plan: Plan, service: Service, next: Task, old: Task): boolean {
  const isOld = (task: Task): boolean => plan.view.isDirty(task, plan.context.nodes);
  if (!isOld(old) || isOld(next) || !isOnNode(next)) return false;
  return isOnTrial(plan, service, next) && fallbackFor(plan, service, old) !== undefined;
}

/** Of a slot's tasks, returns the one that shows which spec has the slot. */
export function lastProven(plan: Plan, service: Service, tasks: readonly Task[]): Task | undefined {
  return tasks.findLast((task) => hasRun(task) && !isOnTrial(plan, service, task));
}

/**
 * Returns the slot's last task that has started, if an unfinished update has yet to replace it. A
 * task that had ended before the update does not count: the update may be the repair. Nor does a
 * spec that was only on trial.
 */
export function lastWorking(plan: Plan, slotKey: string): Task | undefined {
  const { view, context } = plan;
  const { service } = view;
  if (service === undefined || isJob(view.mode) || hasUpdateEnded(service)) return undefined;
  const started = view.slots.get(slotKey)?.tasks.filter(hasRun) ?? [];
  const holder = lastProven(plan, service, started) ?? started.at(-1);
  const task = started.findLast(({ specVersion }) => specVersion === holder?.specVersion);
  if (task === undefined || task.desiredState === "remove") return undefined;
  if (!view.isDirty(task, context.nodes)) return undefined;
  if (!isTerminal(task.status.state)) return task;
  const updateIndex = view.revisions.get(service.specVersion)?.meta.versionIndex ?? 0;
  const isDone =
    task.status.state === "complete" && !shouldRestart(task, [], view.restartRules(service, task));
  return task.meta.versionIndex > updateIndex && !isDone ? task : undefined;
}

/** Returns the task whose spec the replacement of `ended` gets, if that is not the service's. */
export function fallbackFor(plan: Plan, service: Service, ended: Task): Task | undefined {
  const { view, context } = plan;
  const key = view.slotKey(ended);
  const isOld = (task: Task): boolean => view.isDirty(task, context.nodes);
  const working = lastWorking(plan, key);
  const task = working ?? (isPaused(service) && isOld(ended) ? ended : undefined);
  if (task === undefined || task.specVersion <= (service.spentVersion ?? 0)) return undefined;
  // The spec may run on other nodes, and lack a path or a device on this one.
  const wasRejected = view.slots
    .get(key)
    ?.tasks.some(
      (one) => one.status.state === "rejected" && one.specVersion === service.specVersion,
    );
  return wasRejected === true || hasFailedByRequests(service) || plan.isUnproven ? task : undefined;
}
