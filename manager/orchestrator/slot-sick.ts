/**
 * Gives a task that has not started on a sick node a stand-in, if a well node can take that. The
 * stand-in of an outdated task gets the spec that any other replacement would get.
 *
 * | the task | its stand-in |
 * |---|---|
 * | is held, so its node may not start it | is held in the same way |
 * | was told to run, and may run twice for a moment | starts at once |
 * | is starting in an engine that hangs, and may run twice | starts at once |
 * | was told to run, and is a job's, runs once, or has data or a fixed address | waits until the node reports the task's end |
 *
 * The last row is needed because the engine may wake up and start the task before its node hears of
 * the stop. The node needs no engine to report the end of a task that it has not started.
 */

import { hasFixedAddress } from "../../shared/domain/network/fixed-addresses.ts";
import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import { isUnreachable } from "../../shared/domain/nodes/node-absence.ts";
import { SICKNESSES, sicknessOf } from "../../shared/domain/nodes/node-sickness.ts";
import type { Service, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { pinnedNodeOf } from "../../shared/domain/specs/migration-stage.ts";
import { isHeld as isUpdateHeld } from "../../shared/domain/specs/served-spec.ts";
import { writesData } from "../../shared/domain/specs/writes-data.ts";
import { otherError, type TaskError } from "../../shared/domain/task-reasons/words.ts";
import { isOnNode, isWanted } from "../../shared/domain/task-state.ts";
import { hasRun } from "../volumes/home.ts";
import { isHeldBack } from "./canary.ts";
import { serviceForTask } from "./canary-plan.ts";
import type { Goal, Plan } from "./context.ts";
import { neverFailsOver } from "./failover.ts";
import { desire } from "./orchestrator-actions.ts";
import { isPerNode, restartRulesOf, shouldRestart } from "./policy.ts";
import type { Slot } from "./service-view.ts";
import { hasSuccessor } from "./slot-drain.ts";

/** No change of the slot tells that another node has got room. */
const LOOK_AGAIN_MS = 5_000;
/** A node with a full disk still starts tasks. A task that changed within this time may be starting. */
const STANDSTILL_MS = 5_000;

export function waitsOnSickNode(plan: Plan, task: Task): boolean {
  return isOnNode(task) && isHeldUp(plan, task);
}

/** The container of a starting task may run already, and only an engine that hangs holds it up. */
function isHeldUp({ context, view }: Plan, task: Task): boolean {
  const sickness = sicknessOf(context.nodes.get(task.nodeId));
  if (sickness === undefined) return false;
  if (task.status.state !== "starting") return !hasRun(task);
  const spec = view.specOf(task.specVersion);
  const mayHang = sickness === "engine" || sickness === "processes" || sickness === "engine-disk";
  return mayHang && spec !== undefined && !mustRunAlone(spec);
}

/** True if the task waits on a sick node, may leave it, and has a place on a well one. */
export function mayLeave(plan: Plan, service: Service, task: Task): boolean {
  if (!waitsOnSickNode(plan, task) || isPerNode(plan.view.mode)) return false;
  if (neverFailsOver(service.spec) || pinnedNodeOf(service, task.slot) !== undefined) return false;
  if (plan.context.hasRefuge?.(task) === true) return true;
  plan.wake(plan.context.now + LOOK_AGAIN_MS, plan.view.slotKey(task));
  return false;
}

/** @returns whether the task gets a stand-in */
export function maybeLeave(
  plan: Plan,
  service: Service,
  slot: Slot,
  task: Task,
  goal: Goal,
): boolean {
  if (!waitsOnSickNode(plan, task)) return false;
  const isOutdated = plan.view.isDirty(task, plan.context.nodes);
  // The update ends it when the slot's turn comes.
  if (isOutdated && hasSuccessor(plan, service, slot, task)) return false;
  const { specVersion, startAfterMs, replaces } = task;
  const { now } = plan.context;
  const spec = plan.view.specOf(specVersion);
  if (spec === undefined) return false;
  const { key } = slot;
  const isHeld = task.desiredState === "ready";
  const awaitsEnd = !isHeld && mustRunAlone(spec);
  const { updatedMs } = task.meta;
  // The stop would end a run that may not be repeated.
  if (awaitsEnd && updatedMs <= now && now < updatedMs + STANDSTILL_MS) {
    plan.wake(updatedMs + STANDSTILL_MS, key);
    return false;
  }
  if (!mayLeave(plan, service, task)) return false;
  // An update's own task must not fall back to the spec that it is to replace.
  const isKeptApart = isUpdateHeld(service) || isHeldBack(service);
  const own = isKeptApart ? { ...service, spec, specVersion } : service;
  const seen = isOutdated ? serviceForTask(plan, service, task) : own;
  const standIn = plan.newTask(seen, key, goal, isHeld || awaitsEnd ? now : undefined);
  const { startAfterMs: _, ...untimed } = standIn;
  const timed = startAfterMs === undefined ? untimed : { ...untimed, startAfterMs };
  let after: Task = standIn;
  if (isHeld) after = { ...timed, ...(replaces && { replaces }) };
  else if (awaitsEnd) after = { ...untimed, replaces: task.id };
  // With REMOVE, the task is no part of the slot's history, and uses up no restart.
  const stop = desire(task, awaitsEnd ? "shutdown" : "remove");
  plan.act(stop, { table: "task", kind: "create", after });
  return true;
}

function mustRunAlone(spec: ServiceSpec): boolean {
  // A job's condition is never "any".
  return restartRulesOf(spec).condition !== "any" || writesData(spec) || hasFixedAddress(spec);
}

/**
 * True if `next` is to do the very work of `old`, which it names. An update's task is not. Nor is the
 * task after a volume's move, which must run although `old` has: only a stand-in has no time to start.
 */
export function standsInFor(next: Task, old: Task): boolean {
  return (
    next.replaces === old.id &&
    next.startAfterMs === undefined &&
    next.jobIteration === old.jobIteration &&
    old.desiredState === "shutdown"
  );
}

/** True for a held stand-in whose work may not be repeated, and may have begun on the sick node. */
export function wouldRunTwice(plan: Plan, service: Service, slot: Slot, next: Task): boolean {
  if (next.desiredState !== "ready" || next.replaces === undefined) return false;
  const old = slot.tasks.find((task) => standsInFor(next, task));
  if (old === undefined) return false;
  const isUnknown = isOnNode(old) && isUnreachable(plan.context.nodes.get(old.nodeId));
  if (!hasRun(old) && !isUnknown) return false;
  const rules = plan.view.restartRules(service, old);
  return service.schedule !== undefined || !shouldRestart(old, slot.tasks, rules);
}

/** Returns the task that has taken the place of one that has just left a sick node. */
export function standInOf(plan: Plan, slot: Slot, task: Task): Task | undefined {
  if (isWanted(task) || !isHeldUp(plan, task)) return undefined;
  return slot.tasks.findLast((other) => isWanted(other) && other.specVersion >= task.specVersion);
}

/** Says why `old` must not stop for its successor. Nodes with the same sickness are no worse off. */
export function sickObstacle({ context }: Plan, next: Task, old: Task): TaskError | undefined {
  const node = context.nodes.get(next.nodeId);
  const sickness = sicknessOf(node);
  if (node === undefined || sickness === undefined) return undefined;
  if (sickness === sicknessOf(context.nodes.get(old.nodeId))) return undefined;
  return otherError(
    `${hostnameOf(node)} may be unable to run the task, because ${SICKNESSES[sickness]}`,
  );
}
