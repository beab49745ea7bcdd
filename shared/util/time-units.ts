/** The lengths of time's units. Docker's API counts in nanoseconds, and Skep in milliseconds. */
export const NS_PER_MS = 1_000_000;
export const SECOND_NS = 1_000_000_000;
export const MINUTE_MS = 60_000;
export const HOUR_MS = 3_600_000;
export const DAY_MS = 86_400_000;
export const DAY_SECONDS = 86_400;
