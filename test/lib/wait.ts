/** Polls a condition, with a timeout. */
import { setTimeout as pause } from "node:timers/promises";

const MIN_PAUSE_MS = 50;
const MAX_PAUSE_MS = 750;
/** Timeouts only prevent hangs, so allow for slow machines. */
const SLOWNESS = 4;

/**
 * Resolves with the first value that is neither undefined nor false. Errors count as "not yet".
 * @param timeoutMs enough for an idle machine
 */
export async function eventually<T>(
  what: string,
  timeoutMs: number,
  check: () => Promise<T | undefined | false> | T | undefined | false,
): Promise<T> {
  const boundMs = SLOWNESS * timeoutMs;
  const since = performance.now();
  let last: unknown = "nothing";
  for (;;) {
    const askedAt = performance.now();
    try {
      const value = await check();
      if (value !== undefined && value !== false) return value;
      last = value;
    } catch (error) {
      last = error;
    }
    const now = performance.now();
    if (now - since > boundMs) {
      throw new Error(`waited ${boundMs} ms until ${what}, in vain; last: ${last}`, {
        cause: last,
      });
    }
    await pause(pauseAfter(now - askedAt, now - since));
  }
}

/**
 * Leaves the processor to the tested program: a check that starts the docker CLI costs a tenth of a
 * second. Checks take a quarter of a long wait, and half of a short one, whose end they would delay.
 */
function pauseAfter(checkMs: number, waitedMs: number): number {
  const wantedMs = Math.max(MIN_PAUSE_MS, checkMs, Math.min(3 * checkMs, waitedMs / 3));
  return Math.min(wantedMs, MAX_PAUSE_MS);
}
