/** A clock that tests move by hand. */
import type { Clock, Instant, Timer } from "../../shared/util/clock.ts";

interface Entry {
  readonly at: Instant;
  readonly seq: number;
  readonly fire: () => void;
}

export class HandClock implements Clock {
  readonly #waiting = new Set<Entry>();
  #now: Instant;
  #offMs = 0;
  #seq = 0;

  constructor(now: Instant = 1_000_000) {
    this.#now = now;
  }

  now(): Instant {
    return this.#now + this.#offMs;
  }

  /** Timers are unaffected. */
  set(byMs: number): void {
    this.#offMs += byMs;
  }

  after(delayMs: number, fire: () => void): Timer {
    const entry = { at: this.#now + Math.max(0, delayMs), seq: this.#seq++, fire };
    const waiting = this.#waiting.add(entry);
    return { cancel: () => void waiting.delete(entry) };
  }

  async advance(ms: number): Promise<void> {
    const end = this.#now + ms;
    await settle();
    for (let next = this.#due(end); next !== undefined; next = this.#due(end)) {
      this.#now = Math.max(this.#now, next.at);
      this.#waiting.delete(next);
      next.fire();
      await settle();
    }
    this.#now = end;
  }

  /** Runs no timers, as if the process was suspended. */
  freeze(ms: number): void {
    this.#now += ms;
  }

  #due(end: Instant): Entry | undefined {
    let first: Entry | undefined;
    for (const entry of this.#waiting) {
      if (entry.at > end) continue;
      const sooner =
        first === undefined ||
        entry.at < first.at ||
        (entry.at === first.at && entry.seq < first.seq);
      if (sooner) first = entry;
    }
    return first;
  }
}

/** Lets resolved promises continue. */
export function settle(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
