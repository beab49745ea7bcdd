/**
 * Plans the tasks that an update stops without a successor in their own slot: a global service's
 * tasks on the nodes that its new constraints exclude, and the tasks of a job's earlier run. They run
 * on until tasks of the new spec are prepared in other slots. If those can't be, the update fails.
 */

import { mustStop } from "../../shared/domain/nodes/node-absence.ts";
import type { Service, Task } from "../../shared/domain/objects.ts";
import type { UpdateFailure } from "../../shared/domain/specs/update-reason.ts";
import type { DesiredState } from "../../shared/domain/task-state.ts";
import { isTerminal } from "../../shared/domain/task-state.ts";
import type { Plan } from "./context.ts";
import { desire, removals } from "./orchestrator-actions.ts";
import { isJob, isLost, isPaused, updateRulesOf } from "./policy.ts";
import { mayLeave } from "./slot-sick.ts";
import { maybeReject, REFUSAL_MS } from "./slot-successor.ts";
import { becauseOf, failUpdate } from "./update-status.ts";

export interface Outgoing {
  readonly tasks: readonly Task[];
  /** The desired state that stops them. */
  readonly end: Extract<DesiredState, "shutdown" | "remove">;
  /** The slots that the new spec would fill now. */
  readonly freeKeys: () => readonly string[];
  /** Why the update fails if there is no such slot. */
  readonly noPlace: string;
}

export function noNodeFor({ spec }: Service): string {
  const constraints = spec.TaskTemplate?.Placement?.Constraints ?? [];
  const meeting = constraints.length === 0 ? "" : ` and meets ${constraints.join(" and ")}`;
  return `there is no suitable node: none is ready and active${meeting}`;
}

export function allTasks({ view }: Plan): readonly Task[] {
  return [...view.slots.values()].flatMap(({ tasks }) => tasks);
}

/** True for a held task of the present spec that follows a task of another slot or an earlier run. */
export function isIncoming({ view, context }: Plan, task: Task): boolean {
  if (task.desiredState !== "ready" || task.replaces === undefined) return false;
  if (task.jobIteration !== view.service?.jobIteration || view.isDirty(task, context.nodes)) {
    return false;
  }
  const isPredecessor = ({ id, jobIteration }: Task): boolean =>
    id === task.replaces && jobIteration === task.jobIteration;
  return view.slots.get(view.slotKey(task))?.tasks.some(isPredecessor) !== true;
}

/** @returns true while no other rule may create or start a task of the new spec */
export function planOutgoing(plan: Plan, service: Service, outgoing: Outgoing): boolean {
  const all = allTasks(plan);
  const incoming = all.filter((task) => isIncoming(plan, task));
  if (incoming.length === 0) {
    if (outgoing.tasks.length > 0 && !isPaused(service)) prepare(plan, service, outgoing);
    return outgoing.tasks.length > 0;
  }
  const { nodes } = plan.context;
  const lost = incoming.filter(
    (task) =>
      (task.nodeId !== "" && isLost(nodes.get(task.nodeId))) || mayLeave(plan, service, task),
  );
  const failed = incoming.find(({ status }) => isTerminal(status.state));
  if (isPaused(service)) plan.act(...removals(incoming));
  else if (failed !== undefined) fail(plan, service, becauseOf(failed));
  else if (lost.length > 0) plan.act(...removals(lost));
  else if (incoming.some(({ status }) => status.state !== "ready")) {
    const waitMs = updateRulesOf(service).timeoutMs ?? REFUSAL_MS;
    for (const task of incoming) maybeReject(plan, task, [task.meta.createdMs], waitMs);
  } else takeOver(plan, service, outgoing, incoming, all);
  return true;
}

/** Gives each outgoing task one successor, which may use what that task holds. */
function prepare(plan: Plan, service: Service, { tasks, freeKeys, noPlace }: Outgoing): void {
  const { now, leadingSince } = plan.context;
  const free = new Set(freeKeys());
  if (free.size === 0) {
    const since = plan.waitingSince(service.meta.updatedMs, leadingSince);
    const failsAt = since + (updateRulesOf(service).timeoutMs ?? REFUSAL_MS);
    if (now < failsAt) plan.wake(failsAt);
    else fail(plan, service, { kind: "no-place", detail: noPlace });
    return;
  }
  const ownKeys = tasks.map((old) => plan.view.slotKey(old));
  const keys = ownKeys.map((key) => (free.delete(key) ? key : undefined));
  const others = free.values();
  const successors = tasks.flatMap((old, at) => {
    const key = keys[at] ?? others.next().value;
    return key === undefined
      ? []
      : { ...plan.newTask(service, key, "running", now), replaces: old.id };
  });
  plan.act(...successors.map((after) => ({ table: "task", kind: "create", after }) as const));
}

/** All incoming tasks are prepared. */
function takeOver(
  plan: Plan,
  service: Service,
  { tasks, end }: Outgoing,
  incoming: readonly Task[],
  all: readonly Task[],
): void {
  const { nodes } = plan.context;
  const goal = isJob(plan.view.mode) ? "complete" : "running";
  const replaced = new Set(incoming.map(({ replaces }) => replaces));
  const isClear = !all.some((task) => replaced.has(task.id) && mustStop(task, nodes));
  const startsFirst = goal === "running" && updateRulesOf(service, plan.context).startFirst;
  if (!startsFirst && tasks.length > 0) plan.act(...tasks.map((task) => desire(task, end)));
  else if (startsFirst || isClear) plan.act(...incoming.map((task) => desire(task, goal)));
}

/** A job's rollback would be another run, which stops the one that has just been spared. */
function fail(plan: Plan, service: Service, because: UpdateFailure): void {
  failUpdate(plan, service, because, isJob(plan.view.mode) ? "pause" : undefined);
}
