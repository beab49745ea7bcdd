/**
 * Three ways to limit a wait:
 *
 * | | time | after the limit |
 * |---|---|---|
 * | `withTimeout` | real; for streams that outlive a call | the signal aborts |
 * | `bounded` | a `Clock`, so that simulations control it | the work's signal aborts |
 * | `waitInBackground` | a `Clock` | the caller gets an error, and the work continues |
 *
 * With the clock of patient-clock.ts, the last two wait as long as the work advances.
 */

import { setMaxListeners } from "node:events";
import type { Clock } from "../util/clock.ts";
import { messageOf } from "../util/errors.ts";
import type { Logger } from "../util/logger.ts";
import { abortWith } from "./abort-with.ts";

/** Returns a signal that aborts with `signal`, or after `ms`. */
export function withTimeout(signal: AbortSignal, ms: number): AbortSignal {
  const bound = new AbortController();
  abortWith(bound, [signal, AbortSignal.timeout(ms)]);
  return bound.signal;
}

/** Runs `work` with a signal that aborts after `ms` on the clock, or with `signal`. */
export async function bounded<T>(
  clock: Clock,
  ms: number,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const bound = new AbortController();
  const forward = (): void => bound.abort(signal.reason);
  if (signal.aborted) forward();
  setMaxListeners(0, signal);
  signal.addEventListener("abort", forward, { once: true });
  const timer = clock.after(ms, () => bound.abort(new Error(`no answer within ${ms} ms`)));
  try {
    return await work(bound.signal);
  } finally {
    timer.cancel();
    signal.removeEventListener("abort", forward);
  }
}

export interface BackgroundWait {
  readonly clock: Clock;
  readonly ms: number;
  readonly late: () => Error;
  /** Gets a failure that comes after the caller has given up. */
  readonly log: Logger;
}

export function waitInBackground<T>(
  work: Promise<T>,
  { clock, ms, late, log }: BackgroundWait,
): Promise<T> {
  return new Promise((resolve, reject) => {
    let fail = reject;
    const timer = clock.after(ms, () => {
      fail = (error) =>
        log.warn({ error: messageOf(error) }, "the background attempt to join ended");
      reject(late());
    });
    void work.then(resolve, (error: unknown) => fail(error)).finally(() => timer.cancel());
  });
}
