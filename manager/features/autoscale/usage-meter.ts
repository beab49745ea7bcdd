/**
 * Adds up the CPU and memory that demand causes in a service's tasks, without the work of their
 * starts. One task's usage can't tell the two apart, but the tasks share the demand. So the best
 * tasks of this table are the yardstick, and count fully. Another busy task counts as at most
 * their mean. Of serving tasks, only the oldest is the yardstick.
 *
 * | stage    | the task                                                               |
 * |----------|------------------------------------------------------------------------|
 * | proven   | has run for two minutes after a calm or quick start, or else for ten   |
 * | calm     | has been calm once; a start that pauses looks like this too            |
 * | serving  | has always been busy, but for longer than its start is likely to take  |
 * | starting | any other; it is never the yardstick                                   |
 */

import type { Task } from "../../../shared/domain/objects.ts";
import type { TaskUsage } from "../../../shared/features/autoscale/signals-topic.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { Policy } from "./policy.ts";
import type { Reading } from "./rule.ts";

/** An earlier sample may be from before the start's work. */
const FIRST_SAMPLE_MS = 3_000;
const START_MS = { short: 30_000, long: 120_000, longest: 600_000 };
/** A start that waits for a file or a server is calm for a moment too. */
const CALM_SECONDS = 3;
/** What counts as calm without a target for CPU. */
const CALM_CORES = 0.25;
/** A task has clients after this many more seconds with traffic than without. A scrape is none. */
const TRAFFIC_SECONDS = 10;
/** The weight of a new sample in a task's recent load, so that a health check makes no task busy. */
const RECENT_WEIGHT = 0.2;

const YARDSTICKS = ["proven", "calm", "serving"] as const;
type Stage = (typeof YARDSTICKS)[number] | "starting";

/** What a task has done so far. The meter is read once a second. */
interface Past {
  readonly wasCalm: boolean;
  /** Since its last busy second. */
  readonly calmSeconds: number;
  readonly trafficSeconds: number;
  /** Comparable only within the service. */
  readonly recentLoad: number;
}

interface Measured {
  readonly usage: TaskUsage;
  readonly ageMs: number;
  readonly stage: Stage;
  /** False if the task may be busy without having any share of the demand. */
  readonly hasShare: boolean;
  /** True if nothing has shown that the task's start is over. */
  readonly mayBeStarting: boolean;
}

export class UsageMeter {
  #past: ReadonlyMap<TaskId, Past> = new Map();
  /** The spec that last had a quick start. One quick start shows that a slow one was load. */
  #quickVersion: number | undefined;
  #maybeStarting = 0;

  /** How many tasks have been busy since their start, with either that start or a job. */
  get maybeStarting(): number {
    return this.#maybeStarting;
  }

  /** Undefined for a task that has sent no usage. */
  recentLoadOf(task: Task): number | undefined {
    return this.#past.get(task.id)?.recentLoad;
  }

  /** @param usageOf returns the task's fresh sample from its own node */
  read(
    policy: Policy,
    running: readonly Task[],
    usageOf: (task: Task) => TaskUsage | undefined,
    now: Instant,
  ): readonly Reading[] {
    const pasts = new Map<TaskId, Past>();
    const measured: Measured[] = [];
    let silent = 0;
    for (const task of running) {
      const usage = usageOf(task);
      // The task's node wrote the time, and its clock may be ahead.
      const ageMs = Math.abs(now - task.status.timestampMs);
      const before = this.#past.get(task.id);
      if (usage === undefined) {
        if (before !== undefined) pasts.set(task.id, before);
        if (before?.wasCalm || ageMs >= (policy.warmupMs ?? START_MS.short)) silent++;
        continue;
      }
      const past = pastAfter(before, usage, ageMs, policy);
      pasts.set(task.id, past);
      if (past.wasCalm && ageMs < START_MS.short) this.#quickVersion = task.specVersion;
      const isQuick = this.#quickVersion === task.specVersion;
      measured.push({ usage, ageMs, ...judge(policy, usage, past, ageMs, isQuick) });
    }
    this.#past = pasts;
    this.#maybeStarting = measured.filter(({ mayBeStarting }) => mayBeStarting).length;
    const problem = `${silent} of ${running.length} tasks have sent no usage`;
    return policy.usage.map(({ signal, target }) => {
      const { total, whole, discounted } = addUp(measured, signal === "cpu" ? 0 : 1, target);
      return {
        signal,
        target,
        ...(running.length > 0 && { total, discounted, uncounted: running.length - whole }),
        ...(silent > 0 && { problem }),
      };
    });
  }
}

function targetsOf({ usage }: Policy): { readonly cores: number; readonly bytes: number } {
  const of = (name: string) => usage.find(({ signal }) => signal === name)?.target;
  return { cores: of("cpu") ?? CALM_CORES, bytes: of("memory") ?? Infinity };
}

function pastAfter(
  before: Past | undefined,
  usage: TaskUsage,
  ageMs: number,
  policy: Policy,
): Past {
  const [cores, bytes, receivedBytes] = usage;
  const targets = targetsOf(policy);
  const load = cores / targets.cores + bytes / targets.bytes;
  const past = before ?? {
    // A new leader has not seen the task's start.
    wasCalm: ageMs >= START_MS.long,
    calmSeconds: 0,
    trafficSeconds: 0,
    recentLoad: load,
  };
  const calmSeconds = cores <= targets.cores ? past.calmSeconds + 1 : 0;
  const trafficSeconds = past.trafficSeconds + (receivedBytes > 0 ? 1 : -1);
  return {
    wasCalm: past.wasCalm || calmSeconds >= CALM_SECONDS,
    calmSeconds,
    trafficSeconds: Math.max(0, Math.min(trafficSeconds, 2 * TRAFFIC_SECONDS)),
    recentLoad: past.recentLoad + (load - past.recentLoad) * RECENT_WEIGHT,
  };
}

/** @param isQuick true if the task's spec is known to start quickly */
function judge(
  policy: Policy,
  [cores]: TaskUsage,
  { wasCalm, trafficSeconds }: Past,
  ageMs: number,
  isQuick: boolean,
): Omit<Measured, "usage" | "ageMs"> {
  const { warmupMs, checksReadiness } = policy;
  const provenMs = warmupMs ?? (wasCalm || isQuick ? START_MS.long : START_MS.longest);
  if (ageMs >= provenMs) return { stage: "proven", hasShare: true, mayBeStarting: false };
  const hasClients = trafficSeconds >= TRAFFIC_SECONDS;
  const mayBeStarting = !(wasCalm || isQuick || hasClients);
  if (warmupMs !== undefined) return { stage: "starting", hasShare: false, mayBeStarting };
  const isServing = ageMs >= (isQuick || hasClients ? START_MS.short : START_MS.long);
  const isReady = checksReadiness || cores <= targetsOf(policy).cores;
  return {
    stage: wasCalm ? "calm" : isServing ? "serving" : "starting",
    hasShare: isServing || (isReady && ageMs >= FIRST_SAMPLE_MS),
    mayBeStarting,
  };
}

/** @returns the tasks that count fully, and those that are measured against them */
function split(measured: readonly Measured[]) {
  const best = YARDSTICKS.find((stage) => measured.some((one) => one.stage === stage));
  const own = measured.filter(({ stage }) => stage === best);
  if (best === "proven" || best === "calm") {
    return { own, others: measured.filter(({ stage, hasShare }) => stage !== best && hasShare) };
  }
  // A serving task may still be starting, and its successors would each double that error. The
  // oldest is the least likely to be.
  own.sort((a, b) => b.ageMs - a.ageMs);
  return { own: own.slice(0, 1), others: own.slice(1) };
}

/** @returns the sum, how many tasks are in it with all of their usage, and what it leaves out */
function addUp(measured: readonly Measured[], field: 0 | 1, target: number) {
  const { own, others } = split(measured);
  let total = own.reduce((sum, { usage }) => sum + usage[field], 0);
  let whole = own.length;
  let discounted = 0;
  const mean = total / own.length;
  for (const { usage, stage } of others) {
    // Up to the target, a task asks for no other one whatever it does.
    const isWhole = usage[field] <= Math.max(mean, target);
    total += isWhole ? usage[field] : mean;
    if (isWhole) whole++;
    else if (stage !== "starting") discounted += usage[field] - mean;
  }
  return { total, whole, discounted };
}
