/**
 * Reads cron expressions. Over a change to summer time, a time that the clock skips is due at the
 * next time that exists, and a time that comes twice is due once. Expressions with `*` or a step in
 * their hours or minutes simply follow the clock.
 */
import { Cron } from "croner";
import type { Instant } from "../../shared/clock.ts";

export interface CronTimes {
  /** Undefined if there is none. */
  next(after: Instant): Instant | undefined;
  /** The last ones, `until` included, oldest first. */
  last(count: number, until: Instant): readonly Instant[];
}

/** Five fields, six with seconds first, seven with a year last; or a name like @daily. */
const SHAPE = /^(?:@\w+|\S+(?:\s+\S+){4,6})$/;

export function parseCron(expression: string, timezone = "UTC"): CronTimes | undefined {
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

export function isTimezone(name: string): boolean {
  try {
    return new Intl.DateTimeFormat("en", { timeZone: name }) !== undefined;
  } catch {
    return false;
  }
}
