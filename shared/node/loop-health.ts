/**
 * Remembers which loops of this process keep failing, so that `skep status` can report them.
 * `Reconciler` calls this for its passes, and a loop that retries in another way calls it itself.
 *
 * Like a registry of metrics, the record belongs to the process, and no loop's behaviour depends on
 * it. So it reads the monotonic clock, which nobody can set.
 */
import type { FailingLoop, Loop } from "../domain/nodes/failing-loop.ts";
import { messageOf } from "../util/errors.ts";
import { MINUTE_MS } from "../util/time-units.ts";

/** An attempt that takes longer than this hangs. */
const ATTEMPT_MS = 2 * MINUTE_MS;

interface Streak {
  readonly failing: FailingLoop;
  readonly firstAt: number;
  readonly isReported: boolean;
  /** Without another failure by this time, the loop has nothing left to retry. */
  readonly endsAt: number;
}

const streaks = new Map<string, Streak>();
const attempts = new Map<string, { readonly failing: FailingLoop; readonly startedAt: number }>();

/** For a loop whose attempts are short: it is also reported if this attempt does not end. */
export function noteAttempt(loop: Loop): void {
  const failing = failingOf(loop, "an attempt has not ended for over two minutes");
  attempts.set(loop.name, { failing, startedAt: performance.now() });
}

/**
 * The loop is reported once its failures in a row span a minute.
 * @param withinMs the time within which it will fail again, if the fault lasts
 */
export function noteFailure(loop: Loop, error: unknown, withinMs: number = ATTEMPT_MS): void {
  const now = performance.now();
  const before = streaks.get(loop.name);
  const firstAt = before !== undefined && now < before.endsAt ? before.firstAt : now;
  attempts.delete(loop.name);
  streaks.set(loop.name, {
    failing: failingOf(loop, messageOf(error)),
    firstAt,
    isReported: now - firstAt >= MINUTE_MS,
    endsAt: now + withinMs,
  });
}

/** Reports at once, and until `clearFailures`, something that the loop will not try again. */
export function noteLeftOut(loop: Loop, error: unknown): void {
  streaks.set(loop.name, {
    failing: failingOf(loop, messageOf(error)),
    firstAt: performance.now(),
    isReported: true,
    endsAt: Number.POSITIVE_INFINITY,
  });
}

/** Call this when the loop has succeeded, and when it ends. */
export function clearFailures({ name }: Loop): void {
  attempts.delete(name);
  streaks.delete(name);
}

export function failingLoops(): readonly FailingLoop[] {
  const now = performance.now();
  for (const [name, { endsAt }] of streaks) if (now >= endsAt) streaks.delete(name);
  return [
    ...[...attempts.values()].filter(({ startedAt }) => now - startedAt >= ATTEMPT_MS),
    ...[...streaks.values()].filter(({ isReported }) => isReported),
  ].map(({ failing }) => failing);
}

function failingOf({ name, neededBy }: Loop, error: string): FailingLoop {
  return { name, neededBy, error };
}
