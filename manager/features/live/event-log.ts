/**
 * The timeline's events in memory. What happens many times in a short time becomes one event with
 * parts, so that a crash loop floods neither the timeline nor the disk.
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
  deploy: 1,
  failure: 600_000,
  health: 600_000,
  node: 30_000,
  election: 1_000,
};
const MAX_EVENTS = 20_000;
const MAX_PARTS = 20;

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

  /** Returns the event to send, if any. */
  add(happening: Happening): TimelineEvent | undefined {
    const { group, ...own } = happening;
    const { atMs, kind, owner } = own;
    // A team must not read the parts from before a hand-over.
    const id = [group, ...(owner ? [owner] : []), Math.floor(atMs / GROUP_MS[kind])].join("-");
    const known = this.#entries.get(id);
    if (known === undefined) {
      const event = { id, ...own };
      this.put(event);
      return event;
    }
    known.event = withPart(known.event, own);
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
      .filter(({ atMs, lastMs = atMs }) => lastMs >= fromMs && atMs < toMs)
      .sort((a, b) => a.atMs - b.atMs);
  }
}

/** The event keeps the time and the words of its first part. */
function withPart(event: TimelineEvent, { atMs, text }: Omit<Happening, "group">): TimelineEvent {
  const { count = 1, parts = [{ atMs: event.atMs, text: event.text }] } = event;
  return {
    ...event,
    text: `${parts[0]?.text}, and ${count} more`,
    count: count + 1,
    lastMs: atMs,
    parts: [...parts.slice(0, MAX_PARTS - 1), { atMs, text }],
  };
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
  for (const { kind, atMs, count = 1, parts = [{ atMs }] } of events) {
    for (const part of parts.filter((one) => one.atMs >= fromMs && one.atMs < toMs)) {
      const bucket = Math.min(buckets - 1, Math.floor((part.atMs - fromMs) / width));
      // The last part stands for those that were left out.
      const times = part === parts.at(-1) ? count - parts.length + 1 : 1;
      counts[kind][bucket] = (counts[kind][bucket] ?? 0) + times;
    }
  }
  return counts;
}
