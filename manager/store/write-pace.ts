/**
 * Gathers the writes of a crowd of nodes. They arrive one TLS handshake apart, so each would get an
 * entry of its own, and an entry costs the leader half as much as a handshake.
 */
import { Allowance } from "../../shared/allowance.ts";
import type { Clock } from "../../shared/clock.ts";
import { sleep } from "../../shared/node/sleep.ts";

/** A small cluster never waits. */
export const WRITES_AT_ONCE = 20;
export const GATHER_MS = 50;
const WRITES_PER_SECOND = 1_000 / GATHER_MS;

export class WritePace {
  readonly #clock: Clock;
  readonly #allowance = new Allowance(WRITES_AT_ONCE, WRITES_PER_SECOND);
  #gathering: Promise<void> | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Resolves at once while writes are rare. Otherwise all who wait go on in the same turn. */
  turn(): Promise<void> {
    if (this.#gathering !== undefined) return this.#gathering;
    const debtMs = this.#allowance.spend(1, this.#clock.now());
    if (debtMs === 0) return Promise.resolve();
    this.#gathering = sleep(this.#clock, Math.min(debtMs, GATHER_MS)).then(() => {
      this.#gathering = undefined;
    });
    return this.#gathering;
  }
}
