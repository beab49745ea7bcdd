/**
 * The timeline's events in memory. What happens many times in a short time becomes one event that
 * counts, so that a crash loop floods neither the timeline nor the disk.
 */

import {
  TIMELINE_KINDS,
  type TimelineEvent,
  type TimelineKind,
} from "../../../shared/features/live/protocol.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { Happening } from "./timeline-events.ts";

/** Groups begin at the same times on all managers, and so have the same ids. */
const GROUP_MS: Readonly<Record<TimelineKind, number>> = {
  deploy: 10_000,
  failure: 600_000,
  health: 600_000,
  node: 30_000,
  election: 1_000,
};
const MAX_EVENTS = 20_000;

interface Entry {
  event: TimelineEvent;
  sentMs: Instant;
}

/** A growing count is sent this often. */
export const REPEAT_MS: number = 10_000;

export class EventLog {
  /** Events before it are forgotten. */
  readonly #oldestMs: () => Instant;
  /** In the order of their first happening. */
  readonly #entries = new Map<string, Entry>();
  readonly #unsent = new Set<Entry>();

  constructor(oldestMs: () => Instant) {
    this.#oldestMs = oldestMs;
  }

  /** Replaces an event with the same id. */
  put(event: TimelineEvent): void {
    this.#entries.set(event.id, { event, sentMs: event.atMs });
    const oldestMs = this.#oldestMs();
    for (const [id, { event: first }] of this.#entries) {
      if (first.atMs >= oldestMs && this.#entries.size <= MAX_EVENTS) break;
      this.#entries.delete(id);
    }
  }

  has(id: string): boolean {
    return this.#entries.has(id);
  }

  /** Returns the event to send, if any. */
  add(happening: Happening): TimelineEvent | undefined {
    const { atMs, group, text, ...rest } = happening;
    const id = `${group}-${Math.floor(atMs / GROUP_MS[rest.kind])}`;
    const known = this.#entries.get(id);
    if (known === undefined) {
      const event = { id, atMs, ...rest, text };
      this.put(event);
      return event;
    }
    const count = (known.event.count ?? 1) + 1;
    const { atMs: firstMs } = known.event;
    const counted = `${text}, and ${count - 1} more`;
    known.event = { id, atMs: firstMs, ...rest, text: counted, count, lastMs: atMs };
    if (atMs - known.sentMs < REPEAT_MS) {
      this.#unsent.add(known);
      return undefined;
    }
    known.sentMs = atMs;
    this.#unsent.delete(known);
    return known.event;
  }

  /** Events that have been counting since they were sent. */
  takeUnsent(): readonly TimelineEvent[] {
    const events = [...this.#unsent].map(({ event }) => event);
    this.#unsent.clear();
    return events;
  }

  between(fromMs: Instant, toMs: Instant): readonly TimelineEvent[] {
    return [...this.#entries.values()]
      .map(({ event }) => event)
      .filter(({ atMs }) => atMs >= fromMs && atMs < toMs)
      .sort((a, b) => a.atMs - b.atMs);
  }
}

export function countEvents(
  events: readonly TimelineEvent[],
  fromMs: Instant,
  toMs: Instant,
  buckets: number,
): Readonly<Record<TimelineKind, readonly number[]>> {
  const counts = Object.fromEntries(
    TIMELINE_KINDS.map((kind) => [kind, new Array<number>(buckets).fill(0)]),
  ) as Record<TimelineKind, number[]>;
  const width = (toMs - fromMs) / buckets;
  for (const { kind, atMs, count = 1 } of events) {
    const bucket = Math.min(buckets - 1, Math.floor((atMs - fromMs) / width));
    counts[kind][bucket] = (counts[kind][bucket] ?? 0) + count;
  }
  return counts;
}
