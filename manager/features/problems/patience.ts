/** Measures how long conditions have held, by this manager's own observation. */
import type { Instant } from "../../../shared/util/clock.ts";

/** Passes are never further apart, unless the clock was set ahead. */
const MAX_STEP_MS = 10_000;

export class Patience {
  #before = new Map<string, number>();
  #asked = new Map<string, number>();
  #stepMs = 0;
  #now: Instant | undefined;

  /** Forgets the conditions that the last pass did not ask about. A clock set back adds no time. */
  beginPass(now: Instant): void {
    this.#stepMs = Math.min(Math.max(0, now - (this.#now ?? now)), MAX_STEP_MS);
    this.#now = now;
    this.#before = this.#asked;
    this.#asked = new Map();
  }

  /** Says that the condition holds in this pass, and returns for how long it has. */
  heldMs(key: string): number {
    const before = this.#before.get(key);
    const ms = before === undefined ? 0 : before + this.#stepMs;
    this.#asked.set(key, ms);
    return ms;
  }
}
