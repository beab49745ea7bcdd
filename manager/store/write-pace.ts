/**
 * Gathers a flood of small writes, as when many nodes join. Each comes alone, after a handshake,
 * and an entry of its own would cost every manager messages and a sync of the disk.
 */

import { sleep } from "../../shared/node/sleep.ts";
import { Allowance } from "../../shared/util/allowance.ts";
import type { Clock } from "../../shared/util/clock.ts";

/** So many writes wait for nothing. */
export const UNPACED_WRITES = 20;
/** After those, a write waits for a tenth of a second at most. */
const TURNS_PER_SECOND = 10;

export class WritePace {
  readonly #clock: Clock;
  readonly #turns = new Allowance(UNPACED_WRITES, TURNS_PER_SECOND);
  #next: Promise<void> | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Resolves when the caller may write. Callers that wait go on together, and so share an entry. */
  async turn(): Promise<void> {
    if (this.#next === undefined) {
      const waitMs = this.#turns.spend(1, this.#clock.now());
      if (waitMs === 0) return;
      // A clock that is set back earns no turns.
      this.#next = sleep(this.#clock, Math.min(waitMs, 1_000 / TURNS_PER_SECOND)).then(() => {
        this.#next = undefined;
      });
    }
    await this.#next;
  }
}
