/**
 * Decides how many replicas a service gets. The rule is that of Kubernetes' Horizontal Pod
 * Autoscaler: the largest wish of all signals wins, upwards soon and downwards after a window.
 */
import {
  type Range,
  type SignalName,
  withinRange,
} from "../../../shared/domain/specs/replica-range.ts";
import type { Instant } from "../../../shared/util/clock.ts";

/** A load within this part of its target changes nothing. */
export const TOLERANCE = 0.1;
/** A higher wish must last this long, so that one sample of a spike starts no task. */
export const CONFIRM_MS = 2_000;
/**
 * The window remembers the mean load of this time. With single samples, a health check's burst of
 * CPU would keep the count up for ever.
 */
const MEAN_MS = 15_000;

export interface Reading {
  readonly signal: SignalName;
  /** This is the load that one task should have. It is infinite for a signal that only wakes. */
  readonly target: number;
  /** This is the known load of all tasks together. It is absent if nothing is known. */
  readonly total?: number;
  /** So many running tasks are not wholly in `total`, because they start or have sent no sample. */
  readonly uncounted?: number;
  /** The load of tasks whose start should be over that is not in `total`. It only keeps replicas. */
  readonly discounted?: number;
  /** True if there is work that `total` does not show, such as a request between two samples. */
  readonly isActive?: boolean;
  /** Says why the load is unknown, or may be higher than `total`. */
  readonly problem?: string;
}

export interface Situation {
  readonly now: Instant;
  readonly range: Range;
  readonly windowMs: number;
  readonly replicas: number;
  readonly running: number;
  readonly readings: readonly Reading[];
  readonly isPinned: boolean;
  readonly isUpdating: boolean;
  /** True if the service has tasks, and none of them has run or failed yet. */
  readonly isStarting: boolean;
  /** So many running tasks are busy, and nothing tells whether with their start or with a job. */
  readonly maybeStarting: number;
  /** Says why no node takes one of the service's tasks. */
  readonly noRoom: string | undefined;
}

interface Wish {
  readonly atMs: Instant;
  readonly replicas: number;
}

/** What the rule remembers of one service between two decisions. */
export interface Memory {
  /**
   * Each wish of the window that no later one has reached.
   * INVARIANT: times rise and counts fall, so the first entry is the window's highest wish.
   */
  readonly peaks: readonly Wish[];
  /** Since when all wishes have been above the count, and the lowest of them after the first. */
  readonly rise?: Wish;
  /** The readings that make the mean. */
  readonly recent: readonly { readonly atMs: Instant; readonly readings: readonly Reading[] }[];
}

/** What keeps the count from following the load. */
export type Obstacle =
  | { readonly kind: "pinned" | "update" | "no-task" | "maximum" | "minimum" | "confirming" }
  | { readonly kind: "starting" | "maybe-starting" }
  | { readonly kind: "signal"; readonly text: string }
  | { readonly kind: "no-room"; readonly text: string }
  | { readonly kind: "window"; readonly untilMs: Instant };

export interface Decision {
  readonly replicas: number;
  /** This is the largest wish, regardless of the range. It is absent if no signal has one. */
  readonly wish?: number;
  /** The reading that has the largest wish. */
  readonly decisive?: Reading;
  readonly obstacle?: Obstacle;
  readonly memory: Memory;
}

/** A new leader knows nothing of the past, so it takes the present count for the last wish. */
export function freshMemory(now: Instant, replicas: number): Memory {
  return { peaks: [{ atMs: now, replicas }], recent: [] };
}

/** An uncounted task is taken as idle on the way up, and as fully used on the way down. */
export function wishOf(reading: Reading, replicas: number): number | undefined {
  const { signal, target, total, uncounted = 0, discounted = 0, isActive = false } = reading;
  if (total === undefined) return undefined;
  const least = total / target;
  const most = least + Math.max(uncounted, discounted / target);
  if (least > replicas * (1 + TOLERANCE)) return roundedUp(least);
  if (most >= replicas * (1 - TOLERANCE) && most > 0) return replicas;
  // An idle task uses CPU and memory too, so these two never keep the last task.
  if (signal === "cpu" || signal === "memory") return most < 1 ? 0 : roundedUp(most);
  return Math.max(roundedUp(most), total > 0 || isActive ? 1 : 0);
}

/** 2.1 cores are 3.0000000000000004 times 0.7 cores, which must not ask for a fourth task. */
function roundedUp(tasks: number): number {
  return Math.ceil(tasks * (1 - 1e-9));
}

function largestWish(readings: readonly Reading[], replicas: number) {
  const wishes = readings.flatMap((decisive) => {
    const wish = wishOf(decisive, replicas);
    return wish === undefined ? [] : [{ wish, decisive }];
  });
  return wishes.sort((a, b) => b.wish - a.wish)[0];
}

function meanOf(reading: Reading, recent: Memory["recent"]): Reading {
  const totals = recent.flatMap(
    ({ readings }) => readings.find(({ signal }) => signal === reading.signal)?.total ?? [],
  );
  if (reading.total === undefined) return reading;
  return { ...reading, total: totals.reduce((sum, total) => sum + total) / totals.length };
}

export function decide(situation: Situation, memory: Memory): Decision {
  const { now, range, windowMs, replicas, readings, isPinned } = situation;
  const largest = largestWish(readings, replicas);
  if (isPinned) {
    const obstacle = { kind: "pinned" } as const;
    return { ...largest, replicas, obstacle, memory: freshMemory(now, replicas) };
  }
  const meanMs = Math.min(MEAN_MS, windowMs / 4);
  const recent = [
    ...memory.recent.filter(({ atMs }) => now - atMs < meanMs),
    { atMs: now, readings },
  ];
  const means = readings.map((reading) => meanOf(reading, recent));
  const wish = largest?.wish ?? replicas;
  const wanted = withinRange(range, wish);
  const usual = withinRange(range, largestWish(means, replicas)?.wish ?? replicas);
  const doubt = reasonToKeep(situation);
  // Otherwise a slow pull would end with the window, and nobody would learn whether the task works.
  const least = situation.isStarting ? 1 : 0;
  const kept = doubt === undefined ? Math.min(Math.max(usual, least), replicas) : replicas;
  const peaks = withPeak(memory.peaks, { atMs: now, replicas: kept }, windowMs);
  const step =
    wanted > replicas
      ? stepUp(situation, memory.rise, wanted)
      : stepDown(situation, peaks, wanted, doubt);
  const limit = wish === wanted ? undefined : wish > wanted ? "maximum" : "minimum";
  const obstacle = step.obstacle ?? (limit && { kind: limit });
  const next = withinRange(range, step.replicas);
  return {
    ...largest,
    replicas: next,
    ...(obstacle && { obstacle }),
    memory: {
      peaks: next > replicas ? [{ atMs: now, replicas: next }] : peaks,
      ...(step.rise && { rise: step.rise }),
      recent,
    },
  };
}

function withPeak(peaks: readonly Wish[], last: Wish, windowMs: number): readonly Wish[] {
  const stays = ({ atMs, replicas }: Wish): boolean =>
    replicas > last.replicas && last.atMs - atMs < windowMs;
  return [...peaks.filter(stays), last];
}

/** While there is such a reason, the window does not begin. */
function reasonToKeep({ readings, isUpdating }: Situation): Obstacle | undefined {
  const blind = readings.find(({ problem }) => problem !== undefined);
  if (blind?.problem !== undefined) {
    return { kind: "signal", text: `${blind.signal}: ${blind.problem}` };
  }
  return isUpdating ? { kind: "update" } : undefined;
}

interface Step {
  readonly replicas: number;
  readonly rise?: Wish;
  readonly obstacle?: Obstacle;
}

function stepUp(situation: Situation, before: Wish | undefined, wanted: number): Step {
  const { now, replicas, running, noRoom } = situation;
  // A client waits for the first task. What has piled up until it runs says little of the load.
  if (replicas === 0) return { replicas: 1 };
  if (noRoom !== undefined) return { replicas, obstacle: { kind: "no-room", text: noRoom } };
  if (running === 0) return { replicas, obstacle: { kind: "no-task" } };
  // The load may have come in the middle of the first sample, so that sample limits no step.
  const rise =
    before === undefined
      ? { atMs: now, replicas: situation.range.max }
      : { atMs: before.atMs, replicas: Math.max(replicas, Math.min(before.replicas, wanted)) };
  if (now - rise.atMs < CONFIRM_MS) return { replicas, rise, obstacle: { kind: "confirming" } };
  return { replicas: rise.replicas };
}

function stepDown(
  { windowMs, replicas, noRoom, isStarting, maybeStarting }: Situation,
  peaks: readonly Wish[],
  wanted: number,
  doubt: Obstacle | undefined,
): Step {
  if (doubt?.kind === "signal") return { replicas, obstacle: doubt };
  if (wanted === replicas) {
    return { replicas, ...(noRoom && { obstacle: { kind: "no-room", text: noRoom } }) };
  }
  if (doubt !== undefined) return { replicas, obstacle: doubt };
  if (isStarting && replicas === 1) return { replicas, obstacle: { kind: "starting" } };
  const next = Math.min(replicas, Math.max(wanted, peaks[0]?.replicas ?? 0));
  // To stop such a task may end a job, and to stop all others may leave none that serves.
  if (maybeStarting > 0 && next <= maybeStarting && next < replicas) {
    const obstacle = { kind: "maybe-starting" } as const;
    return { replicas: Math.min(replicas, maybeStarting + 1), obstacle };
  }
  const holding = peaks.findLast((peak) => peak.replicas >= next);
  if (next === wanted || holding === undefined) return { replicas: next };
  return { replicas: next, obstacle: { kind: "window", untilMs: holding.atMs + windowMs } };
}
