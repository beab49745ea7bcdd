/**
 * Plans jobs, whose tasks run until they complete. A new iteration starts with an update of the
 * service, or as its schedule says (../features/cron).
 */

import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import { nodeMeets } from "../../shared/domain/specs/constraint.ts";
import { isHeld, servedSpec } from "../../shared/domain/specs/served-spec.ts";
import { isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import { isScheduled } from "../features/cron/labels.ts";
import { currentRun, hasTimedOut, scheduleOf } from "../features/cron/schedule.ts";
import { isStopping, planSchedule } from "../features/cron/scheduled-job.ts";
import { serviceForTask } from "./canary-plan.ts";
import type { Plan } from "./context.ts";
import { desire, removals } from "./orchestrator-actions.ts";
import { allTasks, noNodeFor, planOutgoing } from "./outgoing.ts";
import { isLost, isPaused, restartRulesOf } from "./policy.ts";
import { awaitsStart, type Slot, type Touched } from "./service-view.ts";
import { planSlot } from "./slot-plan.ts";
import { isAtWork } from "./slot-successor.ts";
import { putService } from "./update-status.ts";

/** Per plan; the next one does the rest. Many, because each plan looks at all slots. */
const MAX_FILLS = 4_000;

export function planJob(plan: Plan, service: Service, touched: Touched): void {
  // A manager of an older version may have written the service without its schedule.
  const schedule = isScheduled(service.spec)
    ? (service.schedule ?? scheduleOf(service, plan.context.now))
    : undefined;
  const isOver = hasTimedOut(schedule);
  const isCurrent = (task: Task): boolean => !isOver && task.jobIteration === service.jobIteration;
  const { view } = plan;
  const isDeferred = schedule === undefined && planEarlierRun(plan, service);
  const slots = view.awaitsTasks ? [...view.slots.values()] : touched.slots;
  const whole = touched.whole || view.awaitsTasks;
  view.awaitsTasks = isDeferred;
  if (isDeferred) return;
  for (const slot of slots) {
    const earlier = slot.tasks.filter((task) => !isCurrent(task));
    // A schedule's earlier runs stay as its history.
    if (schedule === undefined) plan.act(...removals(earlier));
    else for (const task of earlier.filter(isAlive)) plan.act(desire(task, "shutdown"));
    planSlot(plan, service, { ...slot, tasks: slot.tasks.filter(isCurrent) }, "complete");
  }
  if (schedule === undefined || currentRun(schedule) !== undefined) {
    if (plan.view.mode === "replicated-job") planReplicatedJob(plan, service, isCurrent);
    else planGlobalJob(plan, service, whole, slots);
  }
  if (schedule !== undefined) planSchedule(plan, service, schedule);
}

/**
 * The earlier run goes on until the first tasks of the new one are prepared.
 * @returns true while the new run may not begin
 */
function planEarlierRun(plan: Plan, service: Service): boolean {
  const { view, context } = plan;
  if (service.updateStatus?.state === "updating" && service.hold === undefined) {
    // A user has resumed the update. No rolling update would end that status.
    const { updateStatus: _, ...resumed } = service;
    putService(plan, service, resumed);
    return true;
  }
  const earlier = allTasks(plan).filter((task) => task.jobIteration !== service.jobIteration);
  const { MaxConcurrent = 1, TotalCompletions = MaxConcurrent } =
    service.spec.Mode?.ReplicatedJob ?? {};
  const first = Math.min(MaxConcurrent, TotalCompletions, MAX_FILLS);
  const goesOn = (task: Task): boolean =>
    first > 0 && isAtWork(task) && !isLost(context.nodes.get(task.nodeId));
  const tasks = earlier.filter(goesOn);
  const freeKeys = (): readonly string[] =>
    view.mode === "global-job"
      ? [...context.nodes.values()].filter((node) => takesJobs(node, service)).map(({ id }) => id)
      : Array.from({ length: first }, (_, slot) => String(slot));
  const isDeferred = isHeld(service)
    ? tasks.length > 0
    : planOutgoing(plan, service, {
        tasks,
        end: "remove",
        freeKeys,
        noPlace: noNodeFor(service),
      }) || isPaused(service);
  // The tasks that have ended stay as the earlier run's record.
  if (isDeferred) plan.act(...removals(earlier.filter((task) => isAlive(task) && !goesOn(task))));
  return isDeferred;
}

function isAlive(task: Task): boolean {
  return isWanted(task) && !isTerminal(task.status.state);
}

/** A task that gets no replacement must not hold up the job's other tasks for ever. */
function isLeftBehind(plan: Plan, service: Service, task: Task): boolean {
  const runsOnce =
    service.schedule !== undefined || restartRulesOf(service.spec).condition === "none";
  return runsOnce && plan.isGivenUp(task);
}

/** A task that failed its last attempt keeps its slot, so that the job ends. */
function planReplicatedJob(plan: Plan, service: Service, isCurrent: (task: Task) => boolean): void {
  const { slots, occupied } = plan.view;
  const { MaxConcurrent: concurrent = 1, TotalCompletions: total = concurrent } =
    service.spec.Mode?.ReplicatedJob ?? {};
  const all = [...slots.values()];
  if (all.some((slot) => isStopping(plan, service, slot))) return;
  const isRunning = (task: Task): boolean =>
    isCurrent(task) && (awaitsStart(task) || (isAlive(task) && !isLeftBehind(plan, service, task)));
  const running = all.filter(({ tasks }) => tasks.some(isRunning)).length;
  let missing = Math.min(concurrent - running, total - occupied, MAX_FILLS);
  for (let slot = 0; slot < total && missing > 0; slot++) {
    if (slots.get(String(slot))?.occupied) continue;
    plan.fill(serviceForTask(plan, service), String(slot), "complete");
    missing -= 1;
  }
}

/** As in Swarm, ignores nodes that join later. */
function planGlobalJob(plan: Plan, service: Service, whole: boolean, slots: readonly Slot[]): void {
  const { nodes } = plan.context;
  // These may be back after they were drained or down.
  const known = slots.flatMap(({ key }) => nodes.get(key) ?? []);
  for (const node of whole ? nodes.values() : known) {
    const slot = plan.view.slots.get(node.id);
    if (!takesJobs(node, service) || slot?.occupied) continue;
    if (slot === undefined || !isStopping(plan, service, slot)) {
      plan.fill(serviceForTask(plan, service), node.id, "complete");
    }
  }
}

function takesJobs(node: Node, service: Service): boolean {
  return (
    node.status.state === "ready" &&
    (node.spec.Availability ?? "active") === "active" &&
    nodeMeets(servedSpec(service).TaskTemplate?.Placement?.Constraints, node)
  );
}
