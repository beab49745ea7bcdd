/** Decides whether one service of a deploy has arrived, is on its way, or has failed. */

import type { StackChange } from "../../shared/domain/api/stack.ts";
import { LABELS } from "../../shared/domain/gen/labels.ts";
import { rangeOf } from "../../shared/domain/specs/replica-range.ts";
import { mayKeepReserve } from "../../shared/domain/specs/reserve.ts";
import { isPerNode } from "../../shared/domain/specs/service-mode.ts";
import { writesLastingData } from "../../shared/domain/specs/update-order.ts";
import { isOnLoopback } from "../../shared/domain/task-reasons/listening.ts";
import type { ServiceFacts } from "../../shared/domain/verdict/facts.ts";
import { describeGap, type NodeOf } from "../../shared/domain/verdict/replicas.ts";
import { isConnectedTo } from "../../shared/domain/verdict/role.ts";
import { describeEnd, describeWait } from "../../shared/domain/verdict/task-words.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { serviceFacts, taskFacts, wasStopped } from "../api/api-verdict.ts";
import { isReplaced } from "./replaced.ts";
import { failedRequestsOf } from "./requests.ts";
import type { MarkedTask } from "./rollout.ts";
import { countArrived, type Obstacle, obstacleOf, type Rollout, rolloutOf } from "./rollout.ts";
import {
  hasCrashed,
  hasEnded,
  hostnameOf,
  isAlive,
  mayGiveUp,
  mustComplete,
  otherAddressOf,
  restartsAlways,
  runs,
  type Snapshot,
  type StackService,
  slotOf,
} from "./snapshot.ts";
import type { Crash, Watch } from "./watch.ts";

interface Judgement {
  /**
   * - `settling`: all tasks run, but some only for a moment yet.
   * - `held`: the service waits for others of its stack.
   * - `blocked`: the managers say that this wait can't end without a person.
   * - `canary`: the update waits for a person.
   */
  readonly state: "done" | "settling" | "waiting" | "held" | "blocked" | "canary" | "failed";
  readonly text: string;
  /** Who has given the service another spec, or has removed it. */
  readonly replacedBy?: "command" | "rollback";
  /** The task that the text is about. */
  readonly task?: MarkedTask | undefined;
  /** Set while all tasks run and are only watched: when that ends here. The managers may watch longer. */
  readonly watchedUntil?: Instant;
}

export interface ServiceProgress extends Judgement {
  readonly id: string;
  readonly name: string;
  /** Like `2/3`; empty for a service that needs no tasks. */
  readonly count: string;
  readonly obstacle?: Obstacle | undefined;
}

interface Input {
  readonly change: StackChange;
  readonly service: StackService;
  readonly rollout: Rollout;
  /** True for a job, and for a service whose completion another one waits for. */
  readonly isCommand: boolean;
  readonly nodeOf: NodeOf;
  readonly crashes: readonly Crash[];
  readonly watch: Watch;
  readonly snapshot: Snapshot;
  readonly now: Instant;
}

/** A task must run this long to count. An update watches its tasks as long by default. */
const SETTLE_MS = 5_000;
/** A task that follows a crash in its slot must run this long. */
const SETTLE_AFTER_CRASH_MS = 10_000;
/** The orchestrator has acted on a commit after this time. */
const REACTION_MS = 2_000;
/** A slot fails with this many crashes, once they span one of the times below. */
const MAX_CRASHES = 3;
const CRASHING_MS = 8_000;
/** A database without a health check counts as running while it still creates its files. */
const CRASHING_BESIDE_NEW_SERVICES_MS = 25_000;
/** An image may run a server on the loopback while it sets itself up. */
const ON_LOOPBACK_MS = 30_000;
/** An old task gets no new connections, and its `stop_grace_period` may be hours. */
const DRAIN_MS = 30_000;

export const WATCHING = "watching that it stays up";

export function judgeService(
  change: StackChange,
  watch: Watch,
  snapshot: Snapshot,
  nodeOf: NodeOf,
  now: Instant,
): ServiceProgress {
  const named = { id: change.ID, name: change.Name, count: "" };
  const service = snapshot.services.get(change.ID);
  const replaced = { ...named, state: "failed", replacedBy: "command" } as const;
  if (service === undefined) return { ...replaced, text: "somebody removed it" };
  const isCommand = mustComplete(service, snapshot);
  const facts = factsOf(service, isCommand);
  const rollout = rolloutOf(facts, service.tasks, nodeOf);
  const crashes = watch.crashes.get(change.ID) ?? [];
  const input = { change, service, rollout, isCommand, nodeOf, crashes, watch, snapshot, now };
  const count = `${countArrived(rollout, isCommand)}/${rollout.replicas.wanted}`;
  const first = change.Action === "update" ? watch.first?.services.get(change.ID) : undefined;
  if (isReplaced(watch.result, change, service.Spec, first?.PreviousSpec)) {
    // Only an automatic rollback drops the previous spec.
    const back = service.PreviousSpec === undefined && rolledBack(input);
    if (back) return { ...named, ...back, count, replacedBy: "rollback" };
    return { ...replaced, text: "another version has replaced it" };
  }
  // A deploy starts its services, and a rollback leaves them stopped.
  if (facts.role === "stopped" && watch.deployedAt !== undefined)
    return { ...named, state: "failed", text: "somebody stopped it" };
  if (facts.role === "stopped") return { ...named, state: "done", text: "stopped" };
  if (facts.role === "scheduled") {
    return { ...named, state: "done", text: service.UpdateStatus?.Message ?? "scheduled" };
  }
  if (facts.update?.reason?.kind === "ran-before") {
    return { ...named, state: "done", text: "has completed before" };
  }
  const judgement =
    rolledBack(input) ??
    held(input) ??
    abandoned(input) ??
    crashing(input) ??
    misbound(input) ??
    paused(input) ??
    suspected(input) ??
    underWay(input) ??
    asleep(input) ??
    arrived(input);
  return { ...named, ...judgement, count, obstacle: obstacleOf(rollout) };
}

/** A command that is restarted only a few times has done its work with the last of them. */
function factsOf(service: StackService, isAwaited: boolean): ServiceFacts {
  const facts = serviceFacts(service, service.tasks, isAwaited);
  const mayEnd = facts.role === "server" && mayGiveUp(service.Spec) && !isConnectedTo(service.Spec);
  return mayEnd && !wasStopped(service.tasks) ? { ...facts, role: "command" } : facts;
}

function endOf(task: MarkedTask): string {
  return describeEnd(taskFacts(task));
}

function taskOf({ service }: Input, id: string | undefined): MarkedTask | undefined {
  return service.tasks.find(({ ID }) => ID === id);
}

function isTooEarly({ watch, now }: Input): boolean {
  return now - (watch.steadySince ?? now) < REACTION_MS;
}

function lastCrash({ crashes, service }: Input): MarkedTask | undefined {
  return crashes.at(-1)?.task ?? service.tasks.findLast((task) => hasCrashed(task, service.Spec));
}

/** A rollback that came before the wait, or that the user asked for, is no failure. */
function rolledBack(input: Input): Judgement | undefined {
  const { change, service, watch } = input;
  const isBack = (one: StackService | undefined): boolean =>
    one?.UpdateStatus?.State?.startsWith("rollback_") === true;
  if (!isBack(service)) return undefined;
  // Only an automatic rollback drops the previous spec.
  const isAutomatic = change.Action === "update" && service.PreviousSpec === undefined;
  if (isBack(watch.first?.services.get(change.ID)) && !isAutomatic) return undefined;
  const rates = failedRequestsOf(service);
  if (rates !== undefined) return { state: "failed", text: `its update was rolled back: ${rates}` };
  const task = service.PreviousSpec === undefined ? lastCrash(input) : input.crashes.at(-1)?.task;
  const cause = task ? `a new task ${endOf(task)}` : service.UpdateStatus?.Message;
  return { state: "failed", text: `its update was rolled back: ${cause}`, task };
}

function held(input: Input): Judgement | undefined {
  const { heldBy, waitsFor, update } = input.rollout.facts;
  const text = heldBy ?? waitsFor;
  if (text === undefined) return undefined;
  const isBlocked = update?.state === "paused" && heldBy !== undefined && !isTooEarly(input);
  return { state: isBlocked ? "blocked" : "held", text };
}

function abandoned(input: Input): Judgement | undefined {
  const { Spec: spec } = input.service;
  const gap = input.rollout.replicas.gaps.find(({ kind, task }) => {
    if (kind !== "ended" && kind !== "abandoned") return false;
    const mayBeDone = kind === "ended" || task.reason?.kind === "no-container";
    return mayBeDone ? !restartsAlways(spec) : mayGiveUp(spec);
  });
  const task = taskOf(input, gap?.task.id);
  if (task === undefined || isTooEarly(input)) return undefined;
  return { state: "failed", text: `${endOf(task)}, and is not restarted`, task };
}

function crashing(input: Input): Judgement | undefined {
  const { service, rollout, isCommand, crashes, watch, change } = input;
  const counted = crashes.filter(({ task, isExcused }) => task.isUpToDate && !isExcused);
  const bySlot = Map.groupBy(counted, ({ task }) => slotOf(task, service.Spec));
  const hasCompany = watch.services.some((other) => other !== change && other.Action !== "none");
  for (const { slot } of rollout.replicas.gaps) {
    const own = bySlot.get(slot) ?? [];
    const [first, last] = [own[0], own.at(-1)];
    if (first === undefined || last === undefined || own.length < MAX_CRASHES) continue;
    const { task } = last;
    const isPatient = hasCompany && !isCommand && task.Status.State !== "rejected";
    const limitMs = isPatient ? CRASHING_BESIDE_NEW_SERVICES_MS : CRASHING_MS;
    if (last.seenAt - first.seenAt < limitMs) continue;
    const hint = task.Status.State === "complete" ? "; its restart policy starts it again" : "";
    return { state: "failed", text: `${endOf(task)}, again and again${hint}`, task };
  }
  return undefined;
}

function misbound({ service, watch, now }: Input): Judgement | undefined {
  const task = service.tasks.find((one) => {
    const isLocal = isOnLoopback(otherAddressOf(one) ?? "");
    return (
      now - (watch.misboundSince?.get(one.ID) ?? now) >= (isLocal ? ON_LOOPBACK_MS : REACTION_MS)
    );
  });
  return task && { state: "failed", text: task.Status.Err ?? "", task };
}

/** An update that paused with no old task left has nothing more to do, so its tasks decide. */
function paused(input: Input): Judgement | undefined {
  const { service, rollout } = input;
  const hasGaps = rollout.replicas.gaps.length > 0;
  const { state = "", message = "", reason } = rollout.facts.update ?? {};
  if (!state.endsWith("paused")) return undefined;
  if (reason?.kind === "canary-waits") {
    const goesOn = service.Spec.Labels?.[LABELS.updateCanaryWait.name] !== undefined;
    if (goesOn) return { state: "waiting", text: message };
    return !hasGaps && haveSettled(input)
      ? { state: "canary", text: message }
      : { state: "waiting", text: "canary runs" };
  }
  const isByTask = reason?.kind === "task-failed";
  const hasOldTasks = service.tasks.some(
    (task) => !task.isUpToDate && task.DesiredState === "running",
  );
  if (reason?.kind === "more-errors") {
    const task = rollout.running[0] ?? service.tasks.findLast(({ isUpToDate }) => isUpToDate);
    const back =
      hasOldTasks && !writesLastingData(service.Spec)
        ? ". The version before takes its requests back"
        : "";
    return { state: "failed", text: `its update is paused: ${reason.detail}${back}`, task };
  }
  const isStuck = hasOldTasks || rollout.outdated > 0;
  if (!isStuck && (isByTask || !hasGaps)) return undefined;
  const task = isByTask ? (taskOf(input, reason.taskId) ?? lastCrash(input)) : undefined;
  const text = task ? `its update is paused: a new task ${endOf(task)}` : message;
  return { state: "failed", text, task };
}

function suspected({ service }: Input): Judgement | undefined {
  if (service.UpdateStatus?.SkepRequests?.verdict !== "suspected") return undefined;
  return { state: "waiting", text: "fails some requests; comparing it with the version before" };
}

function underWay(input: Input): Judgement | undefined {
  const { service, rollout, isCommand, nodeOf, crashes, snapshot } = input;
  const { gaps, ready, idle, wanted } = rollout.replicas;
  const gap = gaps.find(({ task }) => task.message !== undefined) ?? gaps[0];
  const [atWork] = isCommand ? rollout.running : [];
  const task = taskOf(input, gap?.task.id) ?? atWork;
  if (task !== undefined) {
    const text = gap ? describeGap(gap, nodeOf) : `runs on ${hostnameOf(task, snapshot)}`;
    const crashed = crashes.findLast((crash) => crash.task.isUpToDate)?.task;
    const hasOwnReason = Boolean(task.Status.Err) && !hasEnded(task);
    if (crashed === undefined || hasOwnReason)
      return { state: "waiting", text: withMissingReplica(input, task, text), task };
    return { state: "waiting", text: `${endOf(crashed)}; tries again`, task: crashed };
  }
  const silent = rollout.running.find((one) => !runs(one, snapshot));
  if (silent !== undefined) {
    return { state: "waiting", text: `waits for news from ${hostnameOf(silent, snapshot)}` };
  }
  if (rollout.outdated > 0) return { state: "waiting", text: "replaces its tasks" };
  const isFull = ready + idle.length >= wanted;
  // A global service has as many slots as the orchestrator has made so far.
  const isKnown = input.change.Action === "none" && ready > 0 && haveSettled(input);
  if (isFull && (!isPerNode(service.Spec) || isKnown || !isTooEarly(input))) return undefined;
  return { state: "waiting", text: "waits for its tasks" };
}

/** An update passes a replica that has no node, so the text says how far the others are. */
function withMissingReplica(input: Input, task: MarkedTask, text: string): string {
  const { change, service, rollout, snapshot } = input;
  const running = service.tasks.filter((one) => runs(one, snapshot));
  const isMissing = !task.NodeID && !running.some(({ Slot }) => Slot === task.Slot);
  if (change.Action !== "update" || !isMissing || !task.Status.Err || running.length === 0)
    return text;
  const old = running.length - rollout.running.length;
  const others =
    old === 0
      ? "Every running replica has the new version"
      : `${old === 1 ? "1 replica still runs" : `${old} replicas still run`} the version before`;
  return `replica ${task.Slot} is missing: ${text}. ${others}`;
}

/** An idle service goes to zero whether its tasks work or not, so zero alone proves nothing. */
function asleep(input: Input): Judgement | undefined {
  const { change, service, rollout, crashes, watch, snapshot } = input;
  if (rangeOf(service.Spec) === undefined || rollout.replicas.wanted > 0) return undefined;
  const last = watch.notRunning.get(change.ID);
  if (last === undefined) return { state: "done", text: "has no replicas until there is load" };
  const crashed = crashes.findLast(({ task }) => task.isUpToDate)?.task;
  const why = crashed
    ? `its task ${endOf(crashed)}`
    : describeWait(taskFacts(last), hostnameOf(last, snapshot));
  return { state: "failed", text: `went to 0 replicas before it was up: ${why}` };
}

function settledAt({ service, rollout, crashes, watch, now }: Input): Instant {
  const own = crashes.filter(({ task }) => task.isUpToDate);
  const crashedSlots = new Set(own.map(({ task }) => slotOf(task, service.Spec)));
  return rollout.running.reduce((latest, task) => {
    const followsCrash = crashedSlots.has(slotOf(task, service.Spec));
    const since = watch.runningSince.get(task.ID) ?? now;
    return Math.max(latest, since + (followsCrash ? SETTLE_AFTER_CRASH_MS : SETTLE_MS));
  }, Number.NEGATIVE_INFINITY);
}

function haveSettled(input: Input): boolean {
  return settledAt(input) <= input.now;
}

function arrived(input: Input): Judgement {
  const { service, rollout, snapshot, now } = input;
  if (rollout.replicas.wanted === 0) {
    return {
      state: "done",
      text: isPerNode(service.Spec) ? "no node takes it" : "has no replicas",
    };
  }
  const isRunning = rollout.running.length > 0;
  const text = isRunning ? `started; ${WATCHING}` : "completed";
  const watched = { text, ...(isRunning && { watchedUntil: settledAt(input) }) };
  if (!haveSettled(input)) return { state: "settling", ...watched };
  // The managers still watch the new tasks, and may yet roll them back.
  const isMonitored = ["updating", "rollback_started"].includes(service.UpdateStatus?.State ?? "");
  if (isMonitored) return { state: "waiting", ...watched };
  const old = service.tasks.filter((task) => !task.isUpToDate && isAlive(task, snapshot));
  // A site's reserve has had no requests since the watch began, and was told to stop at its end.
  const reserves = Number(
    service.UpdateStatus?.SkepRequests !== undefined && mayKeepReserve(service.Spec),
  );
  if (old.length > reserves && now < settledAt(input) + DRAIN_MS)
    return { state: "settling", text: "runs; waits for the end of its old tasks" };
  return { state: "done", text: isRunning ? "running" : text };
}
