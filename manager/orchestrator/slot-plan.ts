/**
 * Restarts, starts and removes the tasks of one slot, for any kind of service. It uses only stored
 * tasks, so that a new leader decides alike.
 */

import { isUnpinnedWriter } from "../../shared/domain/images/unpinned-writer.ts";
import { isUnreachable, mustStop } from "../../shared/domain/nodes/node-absence.ts";
import type { Service, Task } from "../../shared/domain/objects.ts";
import { pinnedNodeOf } from "../../shared/domain/specs/migration-stage.ts";
import { reasonOf } from "../../shared/domain/task-reasons/reason-of.ts";
import {
  compareTaskStates,
  isOnNode,
  isTerminal,
  isWanted,
} from "../../shared/domain/task-state.ts";
import { INTERRUPTED } from "../../shared/domain/tasks/interrupted.ts";
import { hasRun } from "../../shared/domain/tasks/milestones.ts";
import { succeeds } from "../../shared/domain/tasks/successor.ts";
import { PORT_WAIT_MS, takenPortOf } from "../../shared/domain/tasks/taken-port.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { isLostRun } from "../features/cron/scheduled-job.ts";
import { hasLeftRoom, keepsRoom } from "../scheduler/places.ts";
import { serviceForTask } from "./canary-plan.ts";
import type { Goal, Plan } from "./context.ts";
import { AT_ONCE, NEVER } from "./failover.ts";
import { fallbackFor, lastProven, lastWorking } from "./fallback.ts";
import { desire } from "./orchestrator-actions.ts";
import {
  historyLimitOf,
  isJob,
  isLost,
  isPerNode,
  type RestartRules,
  shouldRestart,
} from "./policy.ts";
import { heldForOrder, maybeExcuse, releaseInOrder } from "./restart-order.ts";
import type { Slot } from "./service-view.ts";
import { endStandIns, hasDoneTheWork, lastKeptUntil } from "./slot-done.ts";
import { hasSuccessor, planHandover, planSurplus, runsUntilReplaced } from "./slot-drain.ts";
import { outlastsDrain, planEviction } from "./slot-evict.ts";
import { planGap } from "./slot-gap.ts";
import { planMove } from "./slot-move.ts";
import { needsRescue, planRescue, runsOnFailingDisk } from "./slot-rescue.ts";
import { maybeLeave, standsInFor, wouldRunTwice } from "./slot-sick.ts";
import { excludesPredecessor, holderFor, maybeRefuse, planTakeover } from "./slot-successor.ts";
import { isHeldInDrain } from "./stop-order.ts";
import { planResume } from "./stopped.ts";
import { takeTurn } from "./turns.ts";

const MAX_STOP_WAIT_MS = 60_000;

export function planSlot(plan: Plan, service: Service, slot: Slot, goal: Goal): void {
  if (planResume(plan, service, slot, goal) || planMove(plan, service, slot)) return;
  const { nodes } = plan.context;
  // The next plan sees what is left.
  if (planSurplus(plan, service, slot, goal) || planEviction(plan, service, slot)) return;
  for (const task of slot.tasks) {
    if (!isWanted(task) || (goal === "complete" && task.status.state === "complete")) continue;
    const node = nodes.get(task.nodeId);
    const drains = node?.spec.Availability === "drain";
    const runsOn = drains && isOnNode(task) && outlastsDrain(plan, service, node);
    const isUnassigned = !isOnNode(task) && !isTerminal(task.status.state);
    // A migration would give its replacement the same node, which would be replaced at once, for ever.
    const awaitsNode = isUnassigned && task.nodeId === pinnedNodeOf(service, task.slot);
    const isStranded =
      task.nodeId !== "" && !awaitsNode && (runsOn ? isUnreachable(node) : isLost(node));
    // A drain asks for the task's end, also on a node that is down.
    const isDrained = drains && !runsOn && service.schedule === undefined;
    if (plan.isOutOfTouch(task) && !isDrained) {
      planGap(plan, service, slot, task, goal);
    } else if (isStranded && runsUntilReplaced(plan, service, task)) {
      planHandover(plan, service, slot, task);
    } else if (isTerminal(task.status.state) || isStranded) {
      if (isHeldInDrain(plan, service, task)) continue;
      if (takeTurn(plan, [task])) planRestart(plan, service, slot, task, isStranded, goal);
    } else if (runsOnFailingDisk(plan, task)) {
      planRescue(plan, service, slot, task);
    } else planStart(plan, service, slot, task, goal);
  }
}

/** For a task that has not ended, and whose node may keep it. */
export function planStart(plan: Plan, service: Service, slot: Slot, task: Task, goal: Goal): void {
  if (wouldRunTwice(plan, service, slot, task)) {
    plan.act(desire(task, "remove"));
    return;
  }
  if (maybeLeave(plan, service, slot, task, goal) || maybeRefuse(plan, service, slot, task)) return;
  if (task.desiredState !== "ready") return;
  const { now } = plan.context;
  const holder = holderFor(task, slot.tasks);
  const startsAt =
    holder === undefined ? startOf(plan, service, task, slot) : endOfDelay(task, now);
  if (startsAt > now) plan.wake(startsAt, slot.key);
  else if (holder === undefined) releaseInOrder(plan, service, slot, task, goal);
  else planTakeover(plan, service, task, holder);
}

/** Writes the stop and the replacement together. */
function planRestart(
  plan: Plan,
  service: Service,
  slot: Slot,
  task: Task,
  isStranded: boolean,
  goal: Goal,
): void {
  const { nodes, now } = plan.context;
  const heldUntil = endOfDelay(task, now);
  // It ended while it was held, e.g. because its image does not exist. Replacing it at once would
  // loop without delay.
  if (task.desiredState === "ready" && isTerminal(task.status.state) && now < heldUntil) {
    plan.wake(heldUntil, slot.key);
    return;
  }
  const stop = desire(task, "shutdown");
  const rules = plan.view.restartRules(service, task);
  if (maybeExcuse(plan, service, task, rules)) return;
  if (hasDoneTheWork(task, rules)) {
    const endsAt = lastKeptUntil(plan, slot);
    if (now < endsAt) plan.wake(endsAt, slot.key);
    else plan.act(stop, ...endStandIns(plan, slot, task));
    return;
  }
  // A global job's replacement would have the same node, and so be replaced at once, for ever.
  const mustWaitForNode = isStranded && isPerNode(plan.view.mode);
  // The old task still has the slot. If that one is lost too, it gets the replacement.
  const isSuccessor = slot.tasks.some((old) => succeeds(task, old));
  const isReplaced = mustWaitForNode || isSuccessor || hasSuccessor(plan, service, slot, task);
  const old = fallbackFor(plan, service, task) ?? task;
  const restarts = shouldRestart(old, slot.tasks, plan.view.restartRules(service, old));
  if (isReplaced || isLostRun(plan, service, task) || !restarts) {
    plan.act(stop);
    return;
  }
  const delayMs = isStranded ? 0 : restartDelayMs(task, rules, now);
  const isHeld = delayMs > 0 || mustStop(task, nodes);
  const startAfterMs = isHeld ? now + delayMs : heldForOrder(plan, service);
  const seen = serviceForTask(plan, service, task);
  const after = plan.newTask(seen, slot.key, goal, startAfterMs);
  plan.act(stop, { table: "task", kind: "create", after });
}

/**
 * The delay is against crash loops, which a drained or lost node does not cause. It counts from an
 * interrupted task's creation, so that a machine that keeps interrupting is slowed too.
 */
function restartDelayMs(task: Task, { delayMs }: RestartRules, now: Instant): number {
  if (takenPortOf(reasonOf(task.status)) !== undefined) {
    // Its wait for the port counts, so that some task is always waiting for it.
    const waitedMs = Math.max(0, now - (task.startAfterMs ?? task.meta.createdMs));
    return Math.max(0, delayMs - Math.min(waitedMs, PORT_WAIT_MS));
  }
  if (task.status.message !== INTERRUPTED) return delayMs;
  return Math.max(0, delayMs - Math.max(0, now - task.meta.createdMs));
}

/**
 * A creation time in the future means that a leader's clock was wrong. The delay is unknown then,
 * so the task may start.
 */
function endOfDelay(task: Task, now: Instant): Instant {
  return now < task.meta.createdMs ? now : (task.startAfterMs ?? 0);
}

/** When a held task may start: after its delay, and once the slot's other tasks have stopped. */
function startOf(plan: Plan, service: Service, task: Task, slot: Slot): Instant {
  const { nodes, now } = plan.context;
  const startAfter = endOfDelay(task, now);
  if (now < startAfter) return startAfter;
  const blockedUntil = plan.blockedUntil(slot.key);
  if (now < blockedUntil) return blockedUntil;
  const stopping = slot.tasks.filter((other) => !isWanted(other) && mustStop(other, nodes));
  const isStopping = stopping.length > 0;
  if (!isStopping && blockedUntil === AT_ONCE) return now;
  // It may yet land beside the earlier task. Its placement leads to another plan.
  if (!isOnNode(task)) return NEVER;
  if (!isStopping) return now;
  if (stopping.some((old) => standsInFor(task, old))) return NEVER;
  if (excludesPredecessor(plan, service, task, slot)) return NEVER;
  // An engine whose disk hangs stops no container.
  if (stopping.every((old) => needsRescue(plan, old))) return now;
  return Math.max(startAfter, plan.waitingSince(task.meta.updatedMs)) + MAX_STOP_WAIT_MS;
}

/** Removes what a slot no longer needs: unwanted tasks, and those beyond the history limit. */
export function planReaping(plan: Plan, slot: Slot): void {
  const { service, mode } = plan.view;
  const remove = (task: Task): void => plan.act({ table: "task", kind: "remove", before: task });
  for (const task of slot.tasks) if (isReapable(task, service)) remove(task);
  if (service === undefined || slot.tasks.length < 2) return;
  if (isJob(mode) && service.schedule === undefined) return;
  const kept = slot.tasks.filter((task) => task.desiredState !== "remove");
  const isPast = (task: Task): boolean =>
    task.desiredState === "shutdown" || task.jobIteration !== service.jobIteration;
  // The last one tells that it must not be restarted.
  const past = kept.slice(0, -1).filter((task) => isPast(task) && isOver(task));
  const working = past.length === 0 ? undefined : lastWorking(plan, slot.key);
  const proof = working && lastProven(plan, service, slot.tasks);
  // It tells the scheduler which room the slot keeps, and on which node it may always start again.
  const isBetween = past.length > 0 && !isJob(mode) && !kept.some(isOnNode);
  const left = isBetween ? past.findLast(hasLeftRoom) : undefined;
  // It tells which image fits the data, however many successors fail to start.
  const last = past.length === 0 ? undefined : kept.findLast(hasRun);
  const writer = last && past.includes(last) && isUnpinnedWriter(last, service.spec) && last;
  const needed = [working, proof, keepsRoom(service.spec) && left, writer];
  const ended = past.filter((task) => !needed.includes(task) && !task.runsAgain);
  const limit = historyLimitOf(service.spec, plan.context.historyLimit);
  const surplus = ended.slice(0, Math.max(0, ended.length + 1 - limit));
  for (const task of surplus) if (task !== left) remove(task);
}

function isOver(task: Task): boolean {
  const { state } = task.status;
  return isTerminal(state) || compareTaskStates(state, "assigned") < 0;
}

function isReapable(task: Task, service: Service | undefined): boolean {
  if (task.desiredState === "remove") return isOver(task);
  return service === undefined && task.status.state === "orphaned";
}
