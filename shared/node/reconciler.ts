/**
 * Runs passes one at a time. A `wake` during a pass causes one more, and a failed pass runs again.
 */
import type { Loop } from "../domain/nodes/failing-loop.ts";
import { type Clock, type Instant, type Timer, untilTick } from "../util/clock.ts";
import { clearFailures, noteAttempt, noteFailure } from "./loop-health.ts";

export interface ReconcilerOptions {
  /**
   * Describes the loop in `skep status` if its passes keep failing. A loop that services need is
   * also reported if a pass hangs. Null if the failures are reported in another way.
   */
  readonly loop: Loop | null;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /**
   * @param clockWentBack earlier due times may be too far ahead
   * @returns when the next pass is due without changes; null for never
   */
  readonly pass: (clockWentBack: boolean) => Promise<Instant | null>;
  readonly onFailure: (error: unknown) => void;
  readonly retryMs: number;
}

const LOOK_MS = 2_000;
/** Timers and the wall clock differ slightly. */
const CLOCK_SLACK_MS = 500;

export class Reconciler {
  readonly #options: ReconcilerOptions;
  #running = false;
  #awake = false;
  #clockWentBack = false;
  /** The last known time of the wall clock. */
  #seenAt: Instant = 0;
  #timer: Timer | undefined;

  constructor(options: ReconcilerOptions) {
    this.#options = options;
    const end = (): void => {
      this.#timer?.cancel();
      if (options.loop) clearFailures(options.loop);
    };
    options.signal.addEventListener("abort", end, { once: true });
  }

  wake(): void {
    this.#awake = true;
    if (this.#running || this.#options.signal.aborted) return;
    this.#running = true;
    queueMicrotask(() => void this.#run());
  }

  async #run(): Promise<void> {
    const { loop, clock, signal, pass, onFailure, retryMs } = this.#options;
    let due: Instant | null = null;
    while (this.#awake && !signal.aborted) {
      this.#awake = false;
      const now = clock.now();
      // A change may cause the pass before the timer notices.
      const wentBack = this.#clockWentBack || now < this.#seenAt - CLOCK_SLACK_MS;
      this.#seenAt = now;
      this.#clockWentBack = false;
      try {
        if (loop?.neededBy) noteAttempt(loop);
        due = await pass(wentBack);
        if (loop) clearFailures(loop);
      } catch (error) {
        if (signal.aborted) break;
        if (loop) noteFailure(loop, error, Number.POSITIVE_INFINITY);
        onFailure(error);
        due = clock.now() + retryMs;
        break; // a wake during the failed pass waits too
      }
    }
    this.#running = false;
    this.#wakeAt(due);
  }

  /** Checks every few seconds, because the wall clock may be set. */
  #wakeAt(due: Instant | null): void {
    this.#timer?.cancel();
    const { clock, signal } = this.#options;
    if (due === null || signal.aborted) return;
    const from = clock.now();
    this.#seenAt = from;
    const delayMs = Math.max(0, Math.min(due - from, untilTick(clock, LOOK_MS)));
    this.#timer = clock.after(delayMs, () => {
      const now = clock.now();
      this.#clockWentBack = now < from + delayMs - CLOCK_SLACK_MS;
      if (now >= due || this.#clockWentBack) this.wake();
      else if (!this.#running) this.#wakeAt(due);
    });
  }
}
