/** Sends events to readers, and disconnects slow readers. */

import { withTimeout } from "../../shared/node/with-timeout.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { ItemQueue } from "../../shared/util/item-queue.ts";
import type { SwarmEvent } from "../api/event.ts";
import type { EventRange } from "./telemetry-store.ts";

const MAX_BEHIND = 20_000;

export class LiveEvents {
  readonly #readers = new Set<ItemQueue<SwarmEvent>>();

  publish(events: readonly SwarmEvent[]): void {
    for (const reader of this.#readers) {
      for (const event of events) reader.push(event);
      if (!reader.full) continue;
      reader.finish(new ClusterError("RESOURCE_EXHAUSTED", "the reader of events is too slow"));
    }
  }

  /** Yields past events from `sinceMs`, then live ones until `untilMs`, each once. */
  async *read(
    history: (sinceMs: number) => Promise<readonly SwarmEvent[]>,
    { sinceMs, untilMs }: EventRange,
    now: number,
    signal: AbortSignal,
  ): AsyncIterable<SwarmEvent> {
    // Node's timers are limited to 2^31 ms.
    const leftMs = Math.min(Math.max(0, (untilMs ?? now) - now), 2 ** 31 - 1);
    const ends = untilMs === undefined ? signal : withTimeout(signal, leftMs);
    const isDue = ({ timeMs }: SwarmEvent): boolean => untilMs === undefined || timeMs <= untilMs;
    const queue = new ItemQueue<SwarmEvent>(MAX_BEHIND);
    const stop = (): void => queue.finish();
    ends.addEventListener("abort", stop, { once: true });
    // First, so that no event is lost between history and the present.
    this.#readers.add(queue);
    try {
      const past = sinceMs === undefined ? [] : await history(sinceMs);
      if (ends.aborted || (untilMs !== undefined && leftMs === 0)) stop();
      const told = new Set(past.map(eventKey));
      for (const event of past) {
        if (signal.aborted) return;
        if (isDue(event)) yield event;
      }
      for await (const event of queue.read()) {
        if (signal.aborted) return;
        if (isDue(event) && !told.has(eventKey(event))) yield event;
      }
    } finally {
      ends.removeEventListener("abort", stop);
      this.#readers.delete(queue);
    }
  }
}

/**
 * Identifies duplicates between history and live events. Without the time, because another
 * manager's clock may have written history.
 */
function eventKey(event: SwarmEvent): string {
  return `${event.timeNanos} ${event.type} ${event.action} ${event.id}`;
}
