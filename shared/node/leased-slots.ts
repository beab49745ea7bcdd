/**
 * Limits concurrent operations, because an engine slows down beyond about a dozen. An operation
 * that takes longer than `leaseMs` (a pull, a stop) is mostly waiting, so another may use its slot:
 * one slow registry must not block all tasks, nor one slow node the images of the others.
 */
import type { Clock } from "../util/clock.ts";
import { Slots } from "./slots.ts";

export class LeasedSlots {
  readonly #clock: Clock;
  readonly #slots: Slots;
  readonly #leaseMs: number;

  constructor(clock: Clock, limit: number, leaseMs: number) {
    this.#clock = clock;
    this.#slots = new Slots(limit);
    this.#leaseMs = leaseMs;
  }

  /** Rejects with the signal's reason if it aborts before the start. */
  run<T>(operation: () => Promise<T>, signal: AbortSignal): Promise<T> {
    return new Promise((resolve, reject) => {
      // Without sleep(): aborting a signal costs more than the rest of a task's step.
      const leased = (): Promise<void> =>
        new Promise((release) => {
          const running = operation();
          const lease = this.#clock.after(this.#leaseMs, release);
          const end = (): void => {
            lease.cancel();
            release();
          };
          running.finally(end).then(resolve, reject);
        });
      this.#slots.run(signal, leased).catch(reject);
    });
  }
}
