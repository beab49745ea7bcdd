/**
 * Reads cron expressions. Over a change to summer time, a time that the clock skips is due at the
 * next time that exists, and a time that comes twice is due once. Expressions with `*` or a step in
 * their hours or minutes simply follow the clock.
 */
import { Cron } from "croner";
import type { Instant } from "../../../shared/util/clock.ts";

export interface CronTimes {
  /** Returns the first due time after `after`, or undefined if there is none. */
  next(after: Instant): Instant | undefined;
  /** Returns the last `count` due times up to and including `until`, oldest first. */
  last(count: number, until: Instant): readonly Instant[];
}

/**
 * An expression has five fields, six (seconds first) or seven (also a year at the end), or it is a
 * name like @daily.
 */
const SHAPE = /^(?:@\w+|\S+(?:\s+\S+){4,6})$/;

/** Parsing takes much of a deploy's time, and many services have the same schedule. */
const parsed = new Map<string, CronTimes>();
const MAX_PARSED = 1_000;

export function parseCron(expression: string, timezone = "UTC"): CronTimes | undefined {
  const key = JSON.stringify([expression, timezone]);
  const times = parsed.get(key) ?? timesOf(expression, timezone);
  if (parsed.size >= MAX_PARSED) parsed.clear();
  if (times !== undefined) parsed.set(key, times);
  return times;
}

function timesOf(expression: string, timezone: string): CronTimes | undefined {
  if (!SHAPE.test(expression.trim()) || !isTimezone(timezone)) return undefined;
  try {
    const cron = new Cron(expression, { timezone, fixedTimeRule: "no-wildcard" });
    return {
      next: (after) => cron.nextRun(new Date(after))?.getTime(),
      last: (count, until) =>
        cron
          .previousRuns(count, new Date(until + 1))
          .map((date) => date.getTime())
          .reverse(),
    };
  } catch {
    return undefined;
  }
}

/** In lower case. Making a format takes a tenth of a millisecond, and much memory outside the heap. */
const knownZones = new Set<string>();

export function isTimezone(name: string): boolean {
  if (knownZones.has(name.toLowerCase())) return true;
  try {
    new Intl.DateTimeFormat("en", { timeZone: name });
    knownZones.add(name.toLowerCase());
    return true;
  } catch {
    return false;
  }
}
