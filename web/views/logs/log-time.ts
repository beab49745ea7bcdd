/** Times of lines, to the millisecond, in the reader's time zone or in UTC. */
import type { Instant } from "../../../shared/clock.ts";

export interface LogTime {
  /** "12-24" */
  readonly day: string;
  /** "03:12:00" */
  readonly time: string;
  /** ".123" */
  readonly millis: string;
}

export function formatLogTime(atMs: Instant, isUtc: boolean): LogTime {
  const date = new Date(atMs);
  const shiftMs = isUtc ? 0 : date.getTimezoneOffset() * 60_000;
  const text = new Date(date.getTime() - shiftMs).toISOString();
  return { day: text.slice(5, 10), time: text.slice(11, 19), millis: text.slice(19, 23) };
}
