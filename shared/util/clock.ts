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
}

/** Calls `run` until it is cancelled, with `periodMs` between one call's end and the next. */
export function every(clock: Clock, periodMs: number, run: () => void): Timer {
  let timer: Timer | undefined;
  const fire = (): void => {
    run();
    if (timer !== undefined) timer = clock.after(periodMs, fire);
  };
  timer = clock.after(periodMs, fire);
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
