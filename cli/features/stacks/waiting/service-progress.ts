/** Decides whether one service of a deploy has arrived, is on its way, or has failed. */

import { LABELS } from "../../../../shared/domain/gen/labels.ts";
import { rangeOf } from "../../../../shared/domain/replica-range.ts";
import { isPerNode } from "../../../../shared/domain/service-mode.ts";
import type { StackChange } from "../../../../shared/domain/stack.ts";
import { NOT_RUN_AGAIN } from "../../../../shared/domain/start-condition.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { groupBy } from "../../../../shared/util/group-by.ts";
import { type SlotState, slotsOf, wantedOf } from "./slots.ts";
import {
  hasCrashed,
  hasEnded,
  isJob,
  mustComplete,
  type Snapshot,
  type StackService,
  type StackTask,
  slotOf,
} from "./snapshot.ts";
import { describeEnd, describeWait } from "./task-words.ts";
import type { Crash, Watch } from "./watch.ts";

interface Verdict {
  /**
   * - `settling`: all tasks run, but some only for a moment yet.
   * - `held`: the service waits for others of its stack.
   * - `blocked`: the managers say that this wait can't end without a person.
   * - `canary`: the update waits for a person.
   */
  readonly state: "done" | "settling" | "waiting" | "held" | "blocked" | "canary" | "failed";
  readonly text: string;
  /** The task that the text is about. */
  readonly task?: StackTask | undefined;
}

export interface ServiceProgress extends Verdict {
  readonly id: string;
  readonly name: string;
  /** Like `2/3`; empty for a service that needs no tasks. */
  readonly count: string;
}

interface Input {
  readonly change: StackChange;
  readonly service: StackService;
  readonly slots: readonly SlotState[];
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

export function judgeService(
  change: StackChange,
  watch: Watch,
  snapshot: Snapshot,
  now: Instant,
): ServiceProgress {
  const named = { id: change.ID, name: change.Name, count: "" };
  const service = snapshot.services.get(change.ID);
  if (service === undefined) return { ...named, state: "failed", text: "somebody removed it" };
  if (isJob(service.Spec) && service.Spec.Labels?.[LABELS.cron.name] !== undefined) {
    return { ...named, state: "done", text: service.UpdateStatus?.Message ?? "scheduled" };
  }
  if (service.UpdateStatus?.Message === NOT_RUN_AGAIN) {
    return { ...named, state: "done", text: "has completed before" };
  }
  const slots = slotsOf(service, snapshot);
  const crashes = watch.crashes.get(change.ID) ?? [];
  const input = { change, service, slots, crashes, watch, snapshot, now };
  const verdict =
    rolledBack(input) ??
    held(input) ??
    abandoned(input) ??
    crashing(input) ??
    paused(input) ??
    underWay(input) ??
    asleep(input) ??
    arrived(input);
  const wanted = wantedOf(service, slots);
  const count = `${Math.min(slots.filter(hasArrived).length, wanted)}/${wanted}`;
  return { ...named, ...verdict, count };
}

function hasArrived({ kind }: SlotState): boolean {
  return kind === "running" || kind === "completed";
}

function isTooEarly({ watch, now }: Input): boolean {
  return now - (watch.steadySince ?? now) < REACTION_MS;
}

function lastCrash({ crashes, service }: Input): StackTask | undefined {
  return crashes.at(-1)?.task ?? service.tasks.findLast((task) => hasCrashed(task, service.Spec));
}

/** A rollback that came before the wait, or that the user asked for, is no failure. */
function rolledBack(input: Input): Verdict | undefined {
  const { change, service, watch } = input;
  const isBack = (one: StackService | undefined): boolean =>
    one?.UpdateStatus?.State?.startsWith("rollback_") === true;
  if (!isBack(service)) return undefined;
  // Only an automatic rollback drops the previous spec.
  const isAutomatic = change.Action === "update" && service.PreviousSpec === undefined;
  if (isBack(watch.first?.services.get(change.ID)) && !isAutomatic) return undefined;
  const task = service.PreviousSpec === undefined ? lastCrash(input) : input.crashes.at(-1)?.task;
  const cause = task ? `a new task ${describeEnd(task)}` : service.UpdateStatus?.Message;
  return { state: "failed", text: `its update was rolled back: ${cause}`, task };
}

/** A held update shows its reason as its status, and a first start as its tasks' error. */
function held(input: Input): Verdict | undefined {
  const { State: state, Message: message } = input.service.UpdateStatus ?? {};
  const errors = input.slots.map(({ task }) => task.Status.Err);
  const text = [message, ...errors].find((reason) => /^waits for \S+: /.test(reason ?? ""));
  if (text === undefined) return undefined;
  const isBlocked = state === "paused" && text === message && !isTooEarly(input);
  return { state: isBlocked ? "blocked" : "held", text };
}

function abandoned(input: Input): Verdict | undefined {
  const task = input.slots.find(({ kind }) => kind === "abandoned")?.task;
  if (task === undefined || isTooEarly(input)) return undefined;
  return { state: "failed", text: `${describeEnd(task)}, and is not restarted`, task };
}

function crashing({
  service,
  slots,
  crashes,
  watch,
  change,
  snapshot,
}: Input): Verdict | undefined {
  const counted = crashes.filter(({ task, isExcused }) => task.isUpToDate && !isExcused);
  const bySlot = groupBy(counted, ({ task }) => slotOf(task, service.Spec));
  const hasCompany = watch.services.some((other) => other !== change && other.Action !== "none");
  for (const slot of slots.filter((one) => !hasArrived(one))) {
    const own = bySlot.get(slotOf(slot.task, service.Spec)) ?? [];
    const [first, last] = [own[0], own.at(-1)];
    if (first === undefined || last === undefined || own.length < MAX_CRASHES) continue;
    const { task } = last;
    const isPatient =
      hasCompany && !mustComplete(service, snapshot) && task.Status.State !== "rejected";
    const limitMs = isPatient ? CRASHING_BESIDE_NEW_SERVICES_MS : CRASHING_MS;
    if (last.seenAt - first.seenAt < limitMs) continue;
    const hint = task.Status.State === "complete" ? "; its restart policy starts it again" : "";
    return { state: "failed", text: `${describeEnd(task)}, again and again${hint}`, task };
  }
  return undefined;
}

/** An update that paused with no old task left has nothing more to do, so its tasks decide. */
function paused(input: Input): Verdict | undefined {
  const { service, slots } = input;
  const { State: state = "", Message: message = "" } = service.UpdateStatus ?? {};
  if (!state.endsWith("paused")) return undefined;
  if (message.startsWith("the canary waits")) {
    const goesOn = service.Spec.Labels?.[LABELS.updateCanaryWait.name] !== undefined;
    if (goesOn) return { state: "waiting", text: message };
    const isProven = slots.every((slot) => slot.kind === "outdated" || hasSettled(slot, input));
    return isProven
      ? { state: "canary", text: message }
      : { state: "waiting", text: "canary runs" };
  }
  const isByTask = message.includes("termination of task");
  const hasOldTasks = service.tasks.some(
    (task) => !task.isUpToDate && task.DesiredState === "running",
  );
  const isStuck = hasOldTasks || slots.some(({ kind }) => kind === "outdated");
  if (!isStuck && (isByTask || slots.every(hasArrived))) return undefined;
  const named = service.tasks.find(({ ID }) => message.includes(`termination of task ${ID}`));
  const task = isByTask ? (named ?? lastCrash(input)) : undefined;
  const text = task ? `its update is paused: a new task ${describeEnd(task)}` : message;
  return { state: "failed", text, task };
}

function underWay(input: Input): Verdict | undefined {
  const { service, slots, crashes, snapshot } = input;
  const starting = slots.filter(({ kind }) => kind === "starting" || kind === "abandoned");
  const task = (starting.find((slot) => slot.task.Status.Err) ?? starting[0])?.task;
  if (task !== undefined) {
    const text = describeWait(task, snapshot);
    const crashed = crashes.findLast((crash) => crash.task.isUpToDate)?.task;
    const hasOwnReason = Boolean(task.Status.Err) && !hasEnded(task);
    if (crashed === undefined || hasOwnReason) return { state: "waiting", text, task };
    return { state: "waiting", text: `${describeEnd(crashed)}; tries again`, task: crashed };
  }
  if (slots.some(({ kind }) => kind === "outdated")) {
    return { state: "waiting", text: "replaces its tasks" };
  }
  const isFull = slots.length >= wantedOf(service, slots);
  // A global service has as many slots as the orchestrator has made so far.
  if (isFull && !(isPerNode(service.Spec) && isTooEarly(input))) return undefined;
  return { state: "waiting", text: "waits for its tasks" };
}

/** An idle service goes to zero whether its tasks work or not, so zero alone proves nothing. */
function asleep({ change, service, slots, crashes, watch, snapshot }: Input): Verdict | undefined {
  if (rangeOf(service.Spec) === undefined || wantedOf(service, slots) > 0) return undefined;
  const last = watch.notRunning.get(change.ID);
  if (last === undefined) return { state: "done", text: "has no replicas until there is load" };
  const crashed = crashes.findLast(({ task }) => task.isUpToDate)?.task;
  const why = crashed ? `its task ${describeEnd(crashed)}` : describeWait(last, snapshot);
  return { state: "failed", text: `went to 0 replicas before it was up: ${why}` };
}

function hasSettled({ kind, task }: SlotState, input: Input): boolean {
  const { service, crashes, watch, now } = input;
  if (kind !== "running") return kind === "completed";
  const slot = slotOf(task, service.Spec);
  const followsCrash = crashes.some(
    (crash) => crash.task.isUpToDate && slotOf(crash.task, service.Spec) === slot,
  );
  const ranMs = now - (watch.runningSince.get(task.ID) ?? now);
  return ranMs >= (followsCrash ? SETTLE_AFTER_CRASH_MS : SETTLE_MS);
}

function arrived(input: Input): Verdict {
  const { service, slots } = input;
  if (wantedOf(service, slots) === 0) {
    return {
      state: "done",
      text: isPerNode(service.Spec) ? "no node takes it" : "has no replicas",
    };
  }
  const runs = slots.some(({ kind }) => kind === "running");
  const text = runs ? "started; watching that it stays up" : "completed";
  if (!slots.every((slot) => hasSettled(slot, input))) return { state: "settling", text };
  // The managers still watch the new tasks, and may yet roll them back.
  const isMonitored = ["updating", "rollback_started"].includes(service.UpdateStatus?.State ?? "");
  if (isMonitored) return { state: "waiting", text };
  return { state: "done", text: runs ? "running" : text };
}
