/** A clock that jumps from timer to timer instead of waiting. */
import type { Clock, Instant, Timer } from "../../../shared/util/clock.ts";

interface Event {
  readonly at: Instant;
  readonly seq: number;
  readonly fire: () => void;
}

export class JumpingClock implements Clock {
  #now: Instant;
  #seq = 0;
  /** Latest first, since the next event is popped. */
  #events: Event[] = [];

  constructor(now: Instant = 0) {
    this.#now = now;
  }

  now(): Instant {
    return this.#now;
  }

  after(delayMs: number, fire: () => void): Timer {
    const event = { at: this.#now + Math.max(0, delayMs), seq: this.#seq++, fire };
    let low = 0;
    let high = this.#events.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = this.#events[middle];
      if (other !== undefined && isAfter(other, event)) low = middle + 1;
      else high = middle;
    }
    this.#events.splice(low, 0, event);
    return {
      cancel: () => {
        this.#events = this.#events.filter((one) => one !== event);
      },
    };
  }

  /** Fires the next timer. Returns false if none is due by `end`. */
  jump(end: Instant): boolean {
    const next = this.#events.at(-1);
    if (next === undefined || next.at > end) return false;
    this.#events.pop();
    this.#now = Math.max(this.#now, next.at);
    next.fire();
    return true;
  }

  protected set(now: Instant): void {
    this.#now = now;
  }
}

function isAfter(a: Event, b: Event): boolean {
  return a.at > b.at || (a.at === b.at && a.seq > b.seq);
}
