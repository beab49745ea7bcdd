import { type Clock, untilTick } from "../util/clock.ts";

/** Resolves after `ms`, or when `signal` aborts. Never rejects. */
export function sleep(clock: Clock, ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal?.aborted) return resolve();
    const done = (): void => {
      timer.cancel();
      signal?.removeEventListener("abort", done);
      resolve();
    };
    const timer = clock.after(ms, done);
    signal?.addEventListener("abort", done);
  });
}

/** Pauses between two rounds of periodic work. See `untilTick`. */
export function sleepUntilTick(
  clock: Clock,
  periodMs: number,
  signal?: AbortSignal,
): Promise<void> {
  return sleep(clock, untilTick(clock, periodMs), signal);
}
