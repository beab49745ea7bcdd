/** Computes the period that the timeline shows, and the events and gaps in that period. */

import type { Problem, ProblemList } from "../../../shared/domain/verdict/problem.ts";
import type {
  Timeline,
  TimelineEvent,
  TimelineKind,
} from "../../../shared/features/live/protocol.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { HOUR_MS } from "../../../shared/util/time-units.ts";

export const RANGES = ["15 minutes", "hour", "day", "week"] as const;
export type Range = (typeof RANGES)[number];

type Size = Readonly<Record<"bucketMs" | "buckets" | "tickMs", number>>;
const SIZES: Readonly<Record<Range, Size>> = {
  "15 minutes": { bucketMs: 10_000, buckets: 90, tickMs: 120_000 },
  hour: { bucketMs: 30_000, buckets: 120, tickMs: HOUR_MS / 6 },
  day: { bucketMs: HOUR_MS / 6, buckets: 144, tickMs: 3 * HOUR_MS },
  week: { bucketMs: HOUR_MS, buckets: 168, tickMs: 24 * HOUR_MS },
};

export interface Window {
  readonly range: Range;
  readonly fromMs: Instant;
  readonly toMs: Instant;
  readonly buckets: number;
}

/**
 * Returns a window that ends at now, rounded up to a whole bucket so that the bars don't shift
 * under the pointer.
 * @param at a moment that the window must include; the range grows to reach it, up to a week
 */
export function windowOf(wanted: Range, now: Instant, at: Instant | undefined): Window {
  const reaches = (range: Range): boolean => {
    const { bucketMs, buckets } = SIZES[range];
    return at === undefined || now - at < bucketMs * (buckets - 1);
  };
  const range = RANGES.slice(RANGES.indexOf(wanted)).find(reaches) ?? "week";
  const { bucketMs, buckets } = SIZES[range];
  const toMs = Math.ceil(now / bucketMs) * bucketMs;
  return { range, fromMs: toMs - bucketMs * buckets, toMs, buckets };
}

/** The managers record changes within 200 ms as one group, under the time of the last change. */
const GROUPED_MS = 200;

/** Returns a moment at which the recorded state already includes the event's change. */
export function momentAfter({ atMs }: Pick<TimelineEvent, "atMs">): Instant {
  return atMs + GROUPED_MS;
}

/** Returns the events up to a moment. A merged one is its last part until then, and says nothing of later ones. */
export function eventsUntil(
  events: readonly TimelineEvent[],
  at: Instant,
): readonly TimelineEvent[] {
  return events.flatMap((event) => {
    const { id, kind, service, parts, atMs, lastMs = atMs } = event;
    if (lastMs <= at) return event;
    const part = parts?.findLast((one) => one.atMs <= at);
    return part === undefined ? [] : { ...part, id, kind, ...(service && { service }) };
  });
}

/** Returns the position of a moment, from 0 at the window's start to 1 at its end. */
export function positionOf({ fromMs, toMs }: Window, at: Instant): number {
  return Math.min(1, Math.max(0, (at - fromMs) / (toMs - fromMs)));
}

export function bucketOf(window: Window, at: Instant): number {
  return Math.min(window.buckets - 1, Math.floor(positionOf(window, at) * window.buckets));
}

/** Adds the events since the timeline was fetched. An event replaces one with the same id. */
export function withNewEvents(
  timeline: Timeline,
  window: Window,
  added: readonly TimelineEvent[],
): Timeline {
  const oldest = timeline.events[0]?.atMs ?? window.fromMs;
  const events = new Map(timeline.events.map((event) => [event.id, event]));
  const counts = Object.fromEntries(
    Object.entries(timeline.counts).map(([kind, count]) => [kind, [...count]]),
  ) as Record<TimelineKind, number[]>;
  for (const event of added) {
    const { id, kind, atMs, count = 1 } = event;
    // The fetched counts already include older events, even though the list omits them.
    if (atMs < oldest) continue;
    const bucket = bucketOf(window, atMs);
    const known = events.get(id);
    const added = count - (known === undefined ? 0 : (known.count ?? 1));
    counts[kind][bucket] = (counts[kind][bucket] ?? 0) + added;
    events.set(id, event);
  }
  return { ...timeline, counts, events: [...events.values()].sort((a, b) => a.atMs - b.atMs) };
}

/** Returns the parts of the window that were not recorded, as positions from 0 to 1. */
export function gapsIn(
  { recordedFromMs, gaps }: Timeline,
  window: Window,
): readonly (readonly [start: number, end: number])[] {
  return [[0, recordedFromMs] as const, ...gaps]
    .map(([from, to]) => [positionOf(window, from), positionOf(window, to)] as const)
    .filter(([start, end]) => end > start);
}

export function isRecorded({ recordedFromMs, gaps }: Timeline, at: Instant): boolean {
  return at >= recordedFromMs && !gaps.some(([from, to]) => from <= at && at < to);
}

export function percent(share: number): string {
  return `${(share * 100).toFixed(2)}%`;
}

/** Returns the style that places a bar over a period. The bar ends at the window's edges. */
export function spanStyle(
  window: Window,
  fromMs: Instant,
  toMs: Instant,
): { readonly right: string; readonly width: string } {
  const end = positionOf(window, toMs);
  return { right: percent(1 - end), width: percent(end - positionOf(window, fromMs)) };
}

/**
 * Brings the fetched problems up to date with the stream's list. A fetched problem that is no
 * longer in that list has ended, and the list's time stands in for its end until the next fetch.
 */
export function withLasting(
  fetched: readonly Problem[],
  list: ProblemList | undefined,
): readonly Problem[] {
  if (list === undefined) return fetched;
  const lasting = new Set(list.problems.map(({ id }) => id));
  const ended = fetched.filter(({ id, endedMs }) => endedMs !== undefined || !lasting.has(id));
  return [...ended.map((problem) => ({ endedMs: list.atMs, ...problem })), ...list.problems];
}

/**
 * Returns the round times in the window, except those whose labels would reach over its edges.
 * @param aheadMs how far the reader's time zone is ahead of UTC
 */
export function ticksOf(window: Window, aheadMs: number): readonly Instant[] {
  const { tickMs } = SIZES[window.range];
  const first = Math.ceil((window.fromMs + aheadMs) / tickMs) * tickMs - aheadMs;
  const count = Math.ceil((window.toMs - first) / tickMs);
  return Array.from({ length: count }, (_, i) => first + i * tickMs).filter(
    (at) => Math.abs(positionOf(window, at) - 0.5) < 0.48,
  );
}

/** An update that starts within this time of its spec needs no line of its own. */
const SAME_DEPLOY_MS = 5000;

/** Leaves out "web is updated" where it only repeats the event that brought the new spec. */
export function withoutEchoes(events: readonly TimelineEvent[]): readonly TimelineEvent[] {
  const specAt = new Map<string | undefined, Instant>();
  return events.filter(({ id, service, atMs, deploy }) => {
    if (deploy !== undefined) specAt.set(service, atMs);
    const sinceMs = atMs - (specAt.get(service) ?? Number.NEGATIVE_INFINITY);
    return deploy !== undefined || !id.startsWith("updating-") || sinceMs > SAME_DEPLOY_MS;
  });
}
