/** Plans rolling updates: which slots to replace now, and whether the update failed or finished. */

import { isInStack } from "../../shared/domain/labels/service-labels.ts";
import { isUnreachable, mustStop } from "../../shared/domain/nodes/node-absence.ts";
import type { Service, Task } from "../../shared/domain/objects.ts";
import { nodeMeets } from "../../shared/domain/specs/constraint.ts";
import { isHeld } from "../../shared/domain/specs/served-spec.ts";
import { reasonOf } from "../../shared/domain/task-reasons/reason-of.ts";
import {
  compareTaskStates,
  isOnNode,
  isTerminal,
  isWanted,
} from "../../shared/domain/task-state.ts";
import { slotName } from "../../shared/domain/tasks/task-name.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { Change } from "../store/types.ts";
import { isHeldBack } from "./canary.ts";
import { chooseCanary, hasNewSpec, planWaitingCanary } from "./canary-plan.ts";
import type { Plan } from "./context.ts";
import { lastWorking } from "./fallback.ts";
import { jointStartsOf } from "./joint-starts.ts";
import { UPDATE_TIMEOUT_LABEL } from "./labels.ts";
import { desire } from "./orchestrator-actions.ts";
import {
  endedByItself,
  furthest,
  isPaused,
  monitorMs,
  restartRulesOf,
  type UpdateRules,
  updateRulesOf,
} from "./policy.ts";
import { planRecovery } from "./recovery.ts";
import { isSuspected, planRequestVerdict } from "./request-verdict.ts";
import { keepsOldTask } from "./reserve.ts";
import { planRetreat } from "./retreat.ts";
import type { Slot } from "./service-view.ts";
import { standInOf } from "./slot-sick.ts";
import { hasNoRoom, isAtWork, REFUSAL_MS } from "./slot-successor.ts";
import { awaitedBy, hasArrived, rankOf, takeTurn, waitsForTurnOf } from "./turns.ts";
import { countUnplaced, hasNode, servesAlone } from "./unplaced.ts";
import { lastArrivalOf, newUpdateRun, type UpdateRun } from "./update-run.ts";
import { becauseOf, complete, failUpdate, setStatus } from "./update-status.ts";

interface Input {
  readonly plan: Plan;
  readonly service: Service;
  readonly rules: UpdateRules;
  readonly run: UpdateRun;
}

/** Per plan; the next one does the rest. */
const MAX_STARTS = 1_000;
const ONGOING: ReadonlySet<string> = new Set(["updating", "rollback_started"]);

/** @param mayUpdate false for slots to ignore, on paused nodes */
export function planUpdate(
  plan: Plan,
  service: Service,
  touched: readonly string[],
  mayUpdate: (key: string) => boolean,
): void {
  const { view } = plan;
  if (isHeld(service)) {
    view.update = undefined;
    return;
  }
  const state = service.updateStatus?.state ?? "";
  const isWaiting = service.canary?.phase === "waiting";
  if (isWaiting || isPaused(service) || view.update?.specVersion !== service.specVersion) {
    view.update = undefined;
  }
  // Only when a run starts or ends, because there may be very many.
  const staleKeys = (): readonly string[] => {
    const stale = [...view.stale].filter(mayUpdate).sort(byKey);
    // The new spec may give these a node, and they have nothing to lose.
    stale.sort((a, b) => Number(hasNode(plan, a)) - Number(hasNode(plan, b)));
    if (view.serve) stale.sort((a, b) => rankOf(plan, a) - rankOf(plan, b));
    return isHeldBack(service) ? chooseCanary(plan, service, stale) : stale;
  };
  if (planRequestVerdict(plan, service)) {
    for (const key of touched) plan.wake(plan.context.now, key);
    return;
  }
  if (isWaiting) planWaitingCanary(plan, service, touched, staleKeys);
  else if (isPaused(service)) planRecovery(plan, service);
  planRetreat(plan, service, mayUpdate);
  if (isWaiting || isPaused(service)) return;
  if (view.update === undefined && view.stale.size === 0 && !ONGOING.has(state)) {
    complete(plan, service);
    return;
  }
  if (view.update === undefined) {
    const stale = staleKeys();
    const starting = startingTasks(plan, service);
    // A client that polls must see why its update went back, also if no task has to change.
    const hasFailed = state === "rollback_started" && service.previousSpec === undefined;
    if (stale.length === 0 && starting.size === 0 && !isHeldBack(service) && !hasFailed) {
      complete(plan, service);
      return;
    }
    view.update = newUpdateRun(service.specVersion, stale, starting);
  }
  const rules = updateRulesOf(service, plan.context);
  const input: Input = { plan, service, rules, run: view.update };
  followStandIns(input, touched);
  if (maybeFail(input, touched)) return;
  settleInFlight(input, touched);
  for (const [key, id] of plan.resumed) {
    input.run.inFlight.set(key, id);
    input.run.made.set(id, null);
  }
  if (maybeTimeOut(input, touched)) return;
  if (isSuspected(plan, service)) return;
  startSlots(input, staleKeys, mayUpdate);
  if (maybeGiveUp(input) || maybeFailMove(input)) return;
  if (service.updateStatus === undefined) {
    setStatus(plan, service, "updating", "update in progress");
  } else if (isHeldBack(service)) {
    const { queue, inFlight, resting } = input.run;
    const isDone = queue.length === 0 && [...inFlight.keys()].every((key) => resting.has(key));
    if (isDone) planWaitingCanary(plan, service, touched, staleKeys);
    return;
  }
  maybeComplete(input);
}

/** An earlier leader's workers wait for them. */
function startingTasks(plan: Plan, service: Service): ReadonlyMap<string, TaskId> {
  const { view, context } = plan;
  const starting = new Map<string, TaskId>();
  for (const slot of view.slots.values()) {
    const task = slot.tasks.find(
      (one) =>
        isWanted(one) &&
        isOnItsWay(service, one) &&
        !isAway(plan, one) &&
        !view.isDirty(one, context.nodes),
    );
    if (task !== undefined) starting.set(slot.key, task.id);
  }
  return starting;
}

function isOnItsWay(service: Service, task: Task): boolean {
  const isEarly = compareTaskStates(task.status.state, "running") <= 0;
  return isEarly && !hasArrived(service, task) && !hasNoRoom(task);
}

/** Whether the task is bound to a node that is down. */
function isAway({ context }: Plan, { nodeId }: Task): boolean {
  return nodeId !== "" && isUnreachable(context.nodes.get(nodeId));
}

function byKey(a: string, b: string): number {
  return Number(a) - Number(b) || (a < b ? -1 : a > b ? 1 : 0);
}

/**
 * In a stack, a command may exit with 0 during its update. That is an early termination only where
 * the task before it was running, as when a server's new version prints its usage. A command whose
 * completion another service awaits may always exit so.
 */
function hasEndedWell({ context }: Plan, service: Service, run: UpdateRun, task: Task): boolean {
  const { spec } = service;
  if (task.status.state !== "complete" || restartRulesOf(spec).condition === "any") return false;
  return (isInStack(spec) && !run.relieving.has(task.id)) || context.isAwaited?.(service) === true;
}

/** The update waits for the stand-in of a task that has left a sick node, and judges only that one. */
function followStandIns({ plan, run }: Input, touched: readonly string[]): void {
  for (const key of touched) {
    const slot = plan.view.slots.get(key);
    const task = slot?.tasks.find(({ id }) => id === run.inFlight.get(key));
    const standIn = slot && task && standInOf(plan, slot, task);
    if (task === undefined || standIn === undefined || run.failed.has(task.id)) continue;
    run.inFlight.set(key, standIn.id);
    if (run.made.delete(task.id)) run.made.set(standIn.id, null);
    if (run.relieving.delete(task.id)) run.relieving.add(standIn.id);
  }
}

/** Returns whether failures end the update. */
function maybeFail({ plan, service, run, rules }: Input, touched: readonly string[]): boolean {
  const { view, context } = plan;
  for (const task of touched.flatMap((key) => view.slots.get(key)?.tasks ?? [])) {
    const startedAt = run.made.get(task.id);
    if (startedAt === undefined || run.failed.has(task.id)) continue;
    if (hasEndedWell(plan, service, run, task)) continue;
    if (!endedByItself(task)) {
      if (startedAt === null && hasArrived(service, task)) {
        run.made.set(task.id, context.now);
      }
      continue;
    }
    if (startedAt !== null && context.now - plan.waitingSince(startedAt) > monitorMs(rules))
      continue;
    run.failed.add(task.id);
    noteRejection(plan, run, task);
    const tolerated = isHeldBack(service) ? 0 : rules.maxFailureRatio;
    if (run.failed.size / run.total <= tolerated || rules.failureAction === "continue") continue;
    failUpdate(plan, service, becauseOf(task));
    return true;
  }
  return false;
}

/** A registry may be away for a moment. A task that the managers rejected has waited already. */
function noteRejection(plan: Plan, run: UpdateRun, task: Task): void {
  const key = plan.view.slotKey(task);
  if (task.status.state !== "rejected" || lastWorking(plan, key) === undefined) return;
  const isFinal = run.retried.has(key) || reasonOf(task.status)?.kind === "cannot-take-over";
  if (isFinal) run.refused.set(key, becauseOf(task));
  else run.retried.add(key);
}

/**
 * Pauses an update that tolerates failures, once only the slots are left whose new tasks could not
 * be prepared. Their old tasks run on, so the update could never complete.
 */
function maybeGiveUp({ plan, service, run }: Input): boolean {
  if (run.queue.length > 0 || run.inFlight.size > run.resting.size) return false;
  const [, because] = [...run.refused].find(([key]) => plan.view.stale.has(key)) ?? [];
  if (because !== undefined) failUpdate(plan, service, because, "pause");
  return because !== undefined;
}

/** Fails an update that waits for a move which can't happen, like one whose task gets no node. */
function maybeFailMove(input: Input): boolean {
  const { plan, service, rules, run } = input;
  const { now, leadingSince, stuckHomeOf } = plan.context;
  const home = stuckHomeOf?.(service);
  if (home === undefined || !run.queue.some((key) => awaitsMove(input, key))) return false;
  const since = plan.waitingSince(service.meta.updatedMs, home.meta.updatedMs, leadingSince);
  const failsAt = since + (rules.timeoutMs ?? REFUSAL_MS);
  if (now < failsAt) plan.wake(failsAt);
  else failUpdate(plan, service, { kind: "no-place", detail: home.staysBecause ?? "" });
  return now >= failsAt;
}

/**
 * Fails an update whose tasks don't get to run, for example because no node has room. It also ends
 * updates that ignore failures, because they would replace the tasks that still run.
 */
function maybeTimeOut({ plan, service, rules, run }: Input, touched: readonly string[]): boolean {
  if (rules.timeoutMs === undefined || service.waitsFor !== undefined) return false;
  const { view, context } = plan;
  const slotTasks = (key: string): readonly Task[] => view.slots.get(key)?.tasks ?? [];
  for (const task of touched.flatMap(slotTasks)) {
    if (!hasArrived(service, task) || !hasNewSpec(plan, service, task)) continue;
    run.progressMs = plan.waitingSince(run.progressMs, task.meta.updatedMs);
  }
  const waiting = [...run.inFlight].flatMap(([key, id]) =>
    run.resting.has(key) ? [] : slotTasks(key).filter((task) => task.id === id),
  );
  // The watch of a task beside its reserve may be longer than the timeout.
  if (rules.keepsReserve && waiting.every((task) => hasArrived(service, task))) return false;
  waiting.sort((a, b) => a.meta.createdMs - b.meta.createdMs);
  const [oldest, newest] = [waiting[0], waiting.at(-1)];
  if (oldest === undefined || newest === undefined) return false;
  // The service has changed when the update started or was resumed, or its first start was released.
  const since = plan.waitingSince(run.progressMs, service.meta.updatedMs, oldest.meta.createdMs);
  // A new leader's clock may be ahead, and no task could report while there was no leader.
  const earliest = context.leadingSince + Math.min(rules.timeoutMs, REFUSAL_MS);
  const failsAt = Math.max(since + rules.timeoutMs, earliest);
  if (context.now < failsAt) {
    plan.wake(failsAt);
    return false;
  }
  const timeout = service.spec.Labels?.[UPDATE_TIMEOUT_LABEL.name] ?? "";
  failUpdate(plan, service, { kind: "timed-out", timeout, detail: whyLate(plan, newest) });
  return true;
}

function whyLate(plan: Plan, task: Task): string {
  const { state, err, message, check } = task.status;
  const { tasks = [] } = plan.view.slots.get(plan.view.slotKey(task)) ?? {};
  const awaitsTurn = plan.view.serve === "one" && (state === "ready" || state === "running");
  const awaited = awaitsTurn && awaitedBy(plan, tasks);
  if (awaited) return `${slotName(task)} ${waitsForTurnOf(slotName(awaited))}`;
  return check?.passes === false ? `its task fails its check (${check.detail})` : err || message;
}

function settleInFlight(input: Input, touched: readonly string[]): void {
  const { plan, run, rules } = input;
  for (const key of touched) {
    const taskId = run.inFlight.get(key);
    if (taskId === undefined) continue;
    const slot = plan.view.slots.get(key);
    const task = slot?.tasks.find(({ id }) => id === taskId);
    if (slot !== undefined && task !== undefined) settle(input, slot, task);
    // Scaled down, or never written.
    else free(run, key);
  }
  for (const [key, since] of run.resting) {
    const until = plan.waitingSince(since) + rules.delayMs;
    if (until <= plan.context.now) free(run, key);
    else plan.wake(until);
  }
}

function free(run: UpdateRun, key: string): void {
  run.inFlight.delete(key);
  run.resting.delete(key);
}

function settle(input: Input, slot: Slot, task: Task): void {
  const { plan, service, rules, run } = input;
  // The update began as start-first, and now its task waits for the end of the old one.
  const isUnheld = task.status.state === "pending" && task.desiredState === "running";
  if (!rules.startFirst && isUnheld && slot.stale && slot.tasks.some(isAtWork)) {
    // The slot's next turn makes a successor.
    plan.act(desire(task, "remove"));
    return;
  }
  // The old task runs on meanwhile. Taking the slot up again would only find this task again.
  if (slot.stale && plan.isOutOfTouch(task) && !plan.isGivenUp(task)) {
    plan.wake(plan.givesUpAt(task), slot.key);
    return;
  }
  const gone = (!isWanted(task) || isAway(plan, task)) && !isTerminal(task.status.state);
  if (!gone && isOnItsWay(service, task)) return;
  const isIdle = (one: Task): boolean => !isAtWork(one) || plan.isGivenUp(one);
  if (hasNoRoom(task) && !(slot.tasks.every(isIdle) && stopOutdated(plan, slot))) return;
  // Start-first: the old tasks may stop now.
  const relieves = task.status.state === "running" || hasEndedWell(plan, service, run, task);
  if (relieves && !gone && (keepsOldTask(plan, input, slot, task) || !stopOutdated(plan, slot)))
    return;
  if (!run.resting.has(slot.key)) run.resting.set(slot.key, plan.context.now);
}

/**
 * Other tasks of the new spec stand in for each other after a lost node: see planSurplus.
 * @returns false if the tasks wait for their turn
 */
function stopOutdated(
  plan: Plan,
  slot: Slot,
  mayStop: (task: Task) => boolean = () => true,
): boolean {
  const { view, context } = plan;
  const outdated = slot.tasks.filter(
    (task) => isWanted(task) && view.isDirty(task, context.nodes) && mayStop(task),
  );
  if (!takeTurn(plan, outdated)) return false;
  plan.act(...outdated.map((task) => desire(task, "shutdown")));
  return true;
}

/** A task on a node that is down may be healthy, so `planGap` decides when it ends. */
function stopOthers(plan: Plan, slot: Slot, kept: Task | undefined): readonly Change[] {
  const mayStop = (task: Task): boolean => !isAtWork(task) || !plan.isOutOfTouch(task);
  const others = slot.tasks.filter((task) => task.id !== kept?.id && isWanted(task));
  return others.filter(mayStop).map((task) => desire(task, "shutdown"));
}

function startSlots(
  input: Input,
  staleKeys: () => readonly string[],
  mayUpdate: (key: string) => boolean,
): void {
  const { plan, service, run } = input;
  const { view } = plan;
  if (run.queue.length === 0 && view.stale.size > 0) {
    run.queue = staleKeys().filter((key) => !run.inFlight.has(key) && !run.refused.has(key));
    run.queue.reverse();
  }
  const limit = limitOf(input);
  let started = 0;
  const later: string[] = [];
  const takesTurns = view.serve === "one";
  // Another task may serve by now.
  if (takesTurns) run.queue.sort((a, b) => rankOf(plan, b) - rankOf(plan, a));
  const workers = limit + (run.queue.length > 0 ? countUnplaced(plan, run) : 0);
  while (
    (takesTurns ? isNextInTurn(input, limit) : run.inFlight.size < workers) &&
    started < MAX_STARTS
  ) {
    const key = run.queue.pop();
    if (key === undefined) break;
    // Its node was paused since the slot was queued.
    if (!mayUpdate(key)) continue;
    // A replica lacks a node, so even a start-first task would need the place of its old one.
    const isLast =
      !takesTurns && run.inFlight.size >= limit && servesAlone(plan, service, run, key);
    if (isLast || plan.changed.has(key) || awaitsMove(input, key)) {
      later.push(key);
      continue;
    }
    const slot = view.slots.get(key);
    if (slot === undefined || !slot.stale || run.inFlight.has(key)) continue;
    startSlot(input, slot);
    started += 1;
  }
  run.queue.unshift(...later);
}

/** After a tolerated failure, the remaining slots go one at a time. */
function limitOf({ plan, service, rules, run }: Input): number {
  if (rules.mayStartJointly && run.queue.length > 0 && run.failed.size === 0)
    return jointStartsOf(plan, service, run.total);
  return rules.parallelism === 0 ? Number.POSITIVE_INFINITY : rules.parallelism;
}

/**
 * Where one task serves, healthy slots start one at a time. A slot may overtake one that must stop
 * after it, or they would wait for each other.
 */
function isNextInTurn({ plan, run }: Input, limit: number): boolean {
  const rank = rankOf(plan, run.queue.at(-1) ?? "");
  const ahead = [...run.inFlight.keys()].filter(
    (key) => run.resting.has(key) || rankOf(plan, key) <= rank,
  );
  return ahead.length < (rank === 0 ? limit : 1);
}

/** True if the slot's task must leave its node, and runs on until its data move. */
function awaitsMove({ plan: { view, context }, service }: Input, key: string): boolean {
  const constraints = service.spec.TaskTemplate?.Placement?.Constraints;
  const mustLeave = (task: Task): boolean => {
    const node = isWanted(task) && isOnNode(task) ? context.nodes.get(task.nodeId) : undefined;
    if (node === undefined) return false;
    return (
      (node.spec.Availability === "drain" && !isUnreachable(node)) || !nodeMeets(constraints, node)
    );
  };
  const slot = view.slots.get(key);
  if (slot?.stale !== true || !slot.tasks.some(mustLeave)) return false;
  return context.leavesByMove?.(service) === true;
}

function startSlot({ plan, service, rules, run }: Input, slot: Slot): void {
  const { nodes, now } = plan.context;
  const live = slot.tasks.filter((task) => isWanted(task) && !isTerminal(task.status.state));
  const clean = live.filter((task) => !plan.view.isDirty(task, nodes) && !plan.isGivenUp(task));
  const present = (tasks: readonly Task[]): Task | undefined =>
    furthest(tasks.filter((task) => !isAway(plan, task)));
  const kept = present(clean) ?? clean[0];
  if (kept !== undefined) {
    const runs = hasArrived(service, kept) && !isAway(plan, kept);
    if (runs && !rules.keepsReserve) stopOutdated(plan, slot);
    else if (!rules.startFirst) stopOutdated(plan, slot, (task) => !isAtWork(task));
    run.inFlight.set(slot.key, kept.id);
    plan.wake(now, slot.key);
    return;
  }
  // One old task stays: until the new one runs, or with stop-first until that is prepared.
  const candidates = rules.startFirst ? live : live.filter(isAtWork);
  const old = present(candidates) ?? furthest(candidates);
  // An old task that fits the spec has only lost its node, so it stays until the new one runs.
  const isSuccessor = !rules.startFirst && old !== undefined && plan.view.isDirty(old, nodes);
  const waits = isSuccessor || (!rules.startFirst && live.some((task) => mustStop(task, nodes)));
  const task = plan.newTask(service, slot.key, "running", waits ? now : undefined);
  const after = isSuccessor ? { ...task, replaces: old.id } : task;
  plan.act(...stopOthers(plan, slot, old), { table: "task", kind: "create", after });
  run.inFlight.set(slot.key, after.id);
  run.made.set(after.id, null);
  if (live.some((task) => task.status.state === "running")) run.relieving.add(after.id);
}

/** Monitors the last tasks for a while first. */
function maybeComplete({ plan, service, rules, run }: Input): void {
  if (run.queue.length > 0 || run.inFlight.size > 0) {
    run.idleSince = null;
    return;
  }
  run.idleSince ??= rules.keepsReserve ? lastArrivalOf(run, plan.context.now) : plan.context.now;
  const doneAt = plan.waitingSince(run.idleSince) + monitorMs(rules);
  if (plan.context.now < doneAt) {
    plan.wake(doneAt);
    return;
  }
  // The update has passed over these while their nodes were down.
  const returned = [...startingTasks(plan, service)].filter(([, id]) => run.made.has(id));
  for (const [key, id] of returned) run.inFlight.set(key, id);
  if (returned.length > 0) return;
  plan.view.update = undefined;
  complete(plan, service);
}
