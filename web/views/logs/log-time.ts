/** Formats the time of a log line to the millisecond, in the browser's time zone or in UTC. */
import type { Instant } from "../../../shared/util/clock.ts";

export interface LogTime {
  /** The month and day, such as "12-24". */
  readonly day: string;
  /** The time of day, such as "03:12:00". */
  readonly time: string;
  /** The milliseconds with their dot, such as ".123". */
  readonly millis: string;
}

export function formatLogTime(atMs: Instant, isUtc: boolean): LogTime {
  const date = new Date(atMs);
  const shiftMs = isUtc ? 0 : date.getTimezoneOffset() * 60_000;
  const text = new Date(date.getTime() - shiftMs).toISOString();
  return { day: text.slice(5, 10), time: text.slice(11, 19), millis: text.slice(19, 23) };
}
