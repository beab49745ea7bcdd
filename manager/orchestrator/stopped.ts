/**
 * Ends the tasks of a stopped service, and gives their slots new ones after its start.
 *
 * INVARIANT: a task with `runsAgain` keeps its slot occupied. So the service comes back in the same
 * slots, with their volumes and specs, whatever its restart policy says.
 */

import type { Service, Task } from "../../shared/domain/objects.ts";
import { nodeMeets } from "../../shared/domain/specs/constraint.ts";
import { wantedReplicas } from "../../shared/domain/specs/replica-range.ts";
import { isHeld } from "../../shared/domain/specs/served-spec.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { localVolumesOf } from "../../shared/domain/volumes/local-volumes.ts";
import type { Change } from "../store/types.ts";
import { hasRun } from "../volumes/home.ts";
import { needsHome } from "../volumes/policy.ts";
import { serviceForTask } from "./canary-plan.ts";
import type { Goal, Plan } from "./context.ts";
import { changeTask, desire } from "./orchestrator-actions.ts";
import { endedByItself, isJob, isPaused, restartRulesOf, shouldRestart } from "./policy.ts";
import { planScale } from "./replicated.ts";
import { awaitsStart, type Slot, type Touched } from "./service-view.ts";
import { heldInStop } from "./stop-order.ts";

export function planStopped(plan: Plan, service: Service, { slots }: Touched): void {
  const { view } = plan;
  // An unfinished update goes on after the start, as it does under a new leader.
  view.update = undefined;
  if (view.mode === "replicated" && view.occupied > wantedReplicas(service))
    planScale(plan, service);
  const held = new Set(
    heldInStop(
      plan,
      service,
      slots.flatMap(({ tasks }) => tasks),
    ),
  );
  for (const { key, tasks } of slots) {
    if (plan.changed.has(key)) continue;
    const due = tasks.filter((task) => isWanted(task) && !held.has(task));
    plan.act(...due.flatMap((task) => stop(plan, service, task)));
  }
}

function stop({ view }: Plan, service: Service, task: Task): readonly Change[] {
  const isDone =
    task.status.state === "complete" && !shouldRestart(task, [], view.restartRules(service, task));
  // A job's completed task stays wanted: that is how it counts.
  if (isDone && isJob(view.mode)) return [];
  // The stop has ended a scheduled run, which must not start twice.
  if (isDone || service.schedule !== undefined) return [desire(task, "shutdown")];
  return [changeTask(task, { desiredState: "shutdown", runsAgain: true })];
}

/** Returns true if the slot needs nothing else in this plan. */
export function planResume(plan: Plan, service: Service, slot: Slot, goal: Goal): boolean {
  if (!slot.tasks.some(awaitsStart)) return false;
  if (isHeld(service) && service.hold?.isIdle) return true;
  const stopped = slot.tasks.filter(awaitsStart);
  // Attempts are counted from the slot's history, and a slot that has used them up gets all again.
  const isSpent = restartRulesOf(service.spec).maxAttempts > 0 && stopped.some(endedByItself);
  const spent = isSpent ? slot.tasks.filter((one) => !isWanted(one) && endedByItself(one)) : [];
  const changes = [...new Set([...stopped, ...spent])].map((before): Change => {
    const { runsAgain: _, ...rest } = before;
    const after: Task = spent.includes(before) ? { ...rest, desiredState: "remove" } : rest;
    return { table: "task", kind: "update", before, after };
  });
  if (!slot.tasks.some(isWanted)) {
    const { now, nodes } = plan.context;
    const old = stopped.findLast(hasRun) ?? stopped.at(-1);
    const seen = serviceAfter(plan, service, old);
    // The new task is held until the old one has ended, which may take its whole grace period.
    const task = plan.newTask(seen, slot.key, goal, now);
    const after = old && staysOnNode(plan, seen, old) ? { ...task, nodeId: old.nodeId } : task;
    const isUpdate = old && seen === service && plan.view.isDirty(old, nodes);
    if (isUpdate) plan.resumed.set(slot.key, task.id);
    changes.push({ table: "task", kind: "create", after });
  }
  plan.act(...changes);
  return true;
}

/** A start must not finish an update that a failure or a user has paused. */
function serviceAfter(plan: Plan, service: Service, old: Task | undefined): Service {
  const keeps = old && isPaused(service) && plan.view.isDirty(old, plan.context.nodes);
  const spec = keeps ? plan.view.specOf(old.specVersion) : undefined;
  if (old === undefined || spec === undefined) return serviceForTask(plan, service, old);
  return { ...service, spec, specVersion: old.specVersion };
}

/** Replicas that share a volume's name have no home, but each has its data on the node that it had. */
function staysOnNode({ context }: Plan, service: Service, old: Task): boolean {
  const { id, spec } = service;
  const node = context.nodes.get(old.nodeId);
  if (node?.status.state !== "ready" || (node.spec.Availability ?? "active") !== "active")
    return false;
  const volumes = localVolumesOf(spec, id, old.slot);
  const hasOwn =
    volumes.some(({ writes }) => writes) && !volumes.some((one) => needsHome(spec, one));
  return hasOwn && nodeMeets(spec.TaskTemplate?.Placement?.Constraints, node);
}
