/** Tells whoever sets a schedule how Skep reads it. Both CLIs print these lines as warnings. */

import { NEXT_RUNS } from "../../../shared/domain/api/next-runs.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { show } from "../../../shared/util/document.ts";
import { type CronTimes, parseCron } from "./cron-times.ts";
import { CRON_LABEL, TIMEZONE_LABEL } from "./labels.ts";
import { hasSameTimes, scheduleRulesOf } from "./schedule.ts";
import { respellZone, zoneWarning } from "./time-zones.ts";

const SHOWN_RUNS = 3;

export function scheduleWarnings(
  spec: ServiceSpec,
  stored: Service | undefined,
  now: Instant,
): readonly string[] {
  const rules = scheduleRulesOf(spec);
  const times = rules && parseCron(rules.expression, rules.timezone);
  if (rules === undefined || times === undefined) return [];
  const { expression, timezone } = rules;
  const ofZone = about(TIMEZONE_LABEL.name, [zoneWarning(timezone)]);
  if (hasSameTimes(spec, stored?.spec ?? {})) {
    // An earlier release stored a name that a request may not set, so each update warns of it.
    return typeof respellZone(timezone) === "string" ? [] : ofZone;
  }
  const paused = stored?.schedule?.paused ? ", once the schedule is resumed" : "";
  return [
    ...about(CRON_LABEL.name, expressionWarnings(expression.trim().split(/\s+/))),
    ...ofZone,
    `${NEXT_RUNS}${nextRuns(times, timezone, now).join(", ")} (${timezone})${paused}`,
  ];
}

function about(label: string, warnings: readonly (string | undefined)[]): readonly string[] {
  return warnings.flatMap((warning) => (warning ? [`Labels[${show(label)}]: ${warning}`] : []));
}

function expressionWarnings(parts: readonly string[]): readonly (string | undefined)[] {
  const [, , , day = "*", , weekday = "*"] = parts.length === 5 ? ["0", ...parts] : parts;
  const restricts = (field: string): boolean => !/^[*?](?:,|$)/.test(field);
  const isEither = restricts(day) && restricts(weekday) && !weekday.startsWith("+");
  const isQuartz = parts.length > 5 && day === "?" && /^\d/.test(weekday);
  return [
    parts.length === 6 ? secondsWarning(parts) : undefined,
    isEither
      ? `the job runs on each day that matches ${day} (day of the month) or ${weekday} (day of ` +
        `the week). For the days that match both, write +${weekday}`
      : undefined,
    isQuartz ? "Sunday is 0 and Monday is 1, unlike in Quartz. Names like MON are safe" : undefined,
  ];
}

/** `@every 5s` is stored as six fields too, so its warning speaks of no field. */
function secondsWarning(parts: readonly string[]): string {
  const [, minute, hour] = parts;
  const interval = /^\*(?:\/(\d+))?(?: \*){5}$/.exec(parts.join(" "));
  if (interval !== null) return `the job runs every ${interval[1] ?? 1} s`;
  return (
    `six fields begin with the second, so ${minute} is the minute and ${hour} the hour. ` +
    "Five fields begin with the minute"
  );
}

/** Formats each time like `Sun 2026-12-27 03:00`. */
function nextRuns(times: CronTimes, timeZone: string, now: Instant): readonly string[] {
  const runs: Instant[] = [];
  let at = times.next(now);
  for (; at !== undefined && runs.length < SHOWN_RUNS; at = times.next(at)) runs.push(at);
  const timeStyle = runs.every((run) => run % 60_000 === 0) ? "short" : "medium";
  const day = new Intl.DateTimeFormat("en", { timeZone, weekday: "short" });
  const time = new Intl.DateTimeFormat("sv-SE", { timeZone, dateStyle: "short", timeStyle });
  return runs.length === 0 ? ["none"] : runs.map((run) => `${day.format(run)} ${time.format(run)}`);
}
