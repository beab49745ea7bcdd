/** Milliseconds since the epoch. */
export type Instant = number;

export interface Timer {
  cancel(): void;
}

/** A clock that simulations can replace. */
export interface Clock {
  now(): Instant;
  /** Fires after at least `delayMs`, never synchronously. */
  after(delayMs: number, fire: () => void): Timer;
  /** The time since the machine's start, which gives its ticks. A clock without it has no ticks. */
  readonly uptimeMs?: () => number;
}

/** The longest tick that divides a period is that period's tick. */
const TICKS_MS = [1_000, 250];
/** A timer may fire this long before its tick, and must not wait for the same tick again. */
const EARLY_MS = 2;

/**
 * Returns the pause before the next round of periodic work: the period, shortened so that it ends
 * on a tick. Waking a process costs more than most checks do, so all loops share their wake-ups.
 * Machines start at different times, which keeps their heartbeats apart at the leader.
 *
 * The pause may be up to a second short. So don't use it for a timeout or a grace period.
 */
export function untilTick(clock: Pick<Clock, "uptimeMs">, periodMs: number): number {
  const tickMs = TICKS_MS.find((ms) => periodMs % ms === 0);
  if (tickMs === undefined || periodMs === 0 || clock.uptimeMs === undefined) return periodMs;
  return periodMs + EARLY_MS - ((clock.uptimeMs() + EARLY_MS) % tickMs);
}

/** Returns the time of the next round, for a loop that asks for instants. See `untilTick`. */
export function nextTick(clock: Clock, periodMs: number): Instant {
  return clock.now() + untilTick(clock, periodMs);
}

/** Calls `run` once a period, on the clock's ticks, until it is cancelled. */
export function every(clock: Clock, periodMs: number, run: () => void): Timer {
  let timer: Timer | undefined;
  const fire = (): void => {
    run();
    if (timer !== undefined) timer = clock.after(untilTick(clock, periodMs), fire);
  };
  timer = clock.after(untilTick(clock, periodMs), fire);
  return {
    cancel: () => {
      timer?.cancel();
      timer = undefined;
    },
  };
}

/** Like "2026-03-01 04:00 UTC". */
export function formatMinute(atMs: Instant): string {
  return formatSecond(atMs).replace(/:\d\d UTC$/, " UTC");
}

/** Like `2026-03-01 04:00:31 UTC`. */
export function formatSecond(atMs: Instant): string {
  const date = new Date(atMs);
  if (Number.isNaN(date.getTime())) return "an unknown time";
  return `${date.toISOString().slice(0, 19).replace("T", " ")} UTC`;
}
