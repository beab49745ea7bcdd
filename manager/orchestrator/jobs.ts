/**
 * Plans jobs, whose tasks run until they complete. A new iteration starts with an update of the
 * service, or as its schedule says (../features/cron).
 */

import { nodeMeets } from "../../shared/domain/constraint.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import { servedSpec } from "../../shared/domain/served-spec.ts";
import { isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import { isScheduled } from "../features/cron/labels.ts";
import { currentRun, scheduleOf } from "../features/cron/schedule.ts";
import { isStopping, planSchedule } from "../features/cron/scheduled-job.ts";
import { serviceForTask } from "./canary-plan.ts";
import type { Plan } from "./context.ts";
import { desire, removals } from "./orchestrator-actions.ts";
import { restartRulesOf } from "./policy.ts";
import type { Touched } from "./service-view.ts";
import { planSlot } from "./slot-plan.ts";

/** Per plan; the next one does the rest. Many, because each plan looks at all slots. */
const MAX_FILLS = 4_000;

export function planJob(plan: Plan, service: Service, touched: Touched): void {
  // A manager of an older version may have written the service without its schedule.
  const schedule = isScheduled(service.spec)
    ? (service.schedule ?? scheduleOf(service, plan.context.now))
    : undefined;
  const isCurrent = (task: Task): boolean => task.jobIteration === service.jobIteration;
  for (const slot of touched.slots) {
    const earlier = slot.tasks.filter((task) => !isCurrent(task));
    // A schedule's earlier runs stay as its history.
    if (schedule === undefined) plan.act(...removals(earlier));
    else for (const task of earlier.filter(isAlive)) plan.act(desire(task, "shutdown"));
    planSlot(plan, service, { ...slot, tasks: slot.tasks.filter(isCurrent) }, "complete");
  }
  if (schedule === undefined || currentRun(schedule) !== undefined) {
    if (plan.view.mode === "replicated-job") planReplicatedJob(plan, service, isCurrent);
    else planGlobalJob(plan, service, touched);
  }
  if (schedule !== undefined) planSchedule(plan, service, schedule);
}

function isAlive(task: Task): boolean {
  return isWanted(task) && !isTerminal(task.status.state);
}

/** A task that gets no replacement must not hold up the job's other tasks for ever. */
function isLeftBehind(plan: Plan, service: Service, task: Task): boolean {
  const runsOnce =
    service.schedule !== undefined || restartRulesOf(service.spec).condition === "none";
  return runsOnce && plan.isGivenUp(service, task);
}

/** A task that failed its last attempt keeps its slot, so that the job ends. */
function planReplicatedJob(plan: Plan, service: Service, isCurrent: (task: Task) => boolean): void {
  const { slots, occupied } = plan.view;
  const { MaxConcurrent: concurrent = 1, TotalCompletions: total = concurrent } =
    service.spec.Mode?.ReplicatedJob ?? {};
  const all = [...slots.values()];
  if (all.some((slot) => isStopping(plan, service, slot))) return;
  const isRunning = (task: Task): boolean =>
    isAlive(task) && isCurrent(task) && !isLeftBehind(plan, service, task);
  const running = all.filter(({ tasks }) => tasks.some(isRunning)).length;
  let missing = Math.min(concurrent - running, total - occupied, MAX_FILLS);
  for (let slot = 0; slot < total && missing > 0; slot++) {
    if (slots.get(String(slot))?.occupied) continue;
    plan.fill(serviceForTask(plan, service), String(slot), "complete");
    missing -= 1;
  }
}

/** As in Swarm, ignores nodes that join later. */
function planGlobalJob(plan: Plan, service: Service, { whole, slots }: Touched): void {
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
