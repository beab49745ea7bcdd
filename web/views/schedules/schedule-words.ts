/** Words a schedule and the results of its runs. */

import type { ScheduledRun } from "../../../shared/domain/api/service-report.ts";
import type { RunResult } from "../../../shared/domain/objects.ts";
import { formatDuration } from "../../../shared/util/duration.ts";
import type { Tone } from "../../service-state.ts";

const NAMED: ReadonlyMap<string, string> = new Map([
  ["@hourly", "0 * * * *"],
  ["@daily", "0 0 * * *"],
  ["@midnight", "0 0 * * *"],
  ["@weekly", "0 0 * * 0"],
  ["@monthly", "0 0 1 * *"],
]);
const DAYS = [
  "Sunday",
  "Monday",
  "Tuesday",
  "Wednesday",
  "Thursday",
  "Friday",
  "Saturday",
  "Sunday",
];

/** Words the common cron expressions, and returns any other as it is. */
export function scheduleText(cron: string): string {
  const [minute = "", hour = "", day = "", month, weekday = "", ...rest] = (
    NAMED.get(cron) ?? cron
  ).split(/\s+/);
  if (month !== "*" || weekday === "" || rest.length > 0) return cron;
  const isNumber = (field: string): boolean => /^\d+$/.test(field);
  if (isNumber(minute) && isNumber(hour)) {
    const days = daysText(day, weekday);
    return days === undefined
      ? cron
      : `${days} at ${hour.padStart(2, "0")}:${minute.padStart(2, "0")}`;
  }
  if (day !== "*" || weekday !== "*") return cron;
  if (hour === "*" && !isNumber(minute)) return everyText(minute, 60, "minute") ?? cron;
  const hours = isNumber(minute) ? everyText(hour, 24, "hour") : undefined;
  if (hours === undefined) return cron;
  return Number(minute) === 0 ? hours : `${hours} at minute ${Number(minute)}`;
}

function daysText(day: string, weekday: string): string | undefined {
  if (day !== "*")
    return weekday === "*" && /^\d+$/.test(day) ? `Monthly on day ${Number(day)}` : undefined;
  if (weekday === "*") return "Every day";
  if (weekday === "1-5") return "Monday to Friday";
  return /^[0-7]$/.test(weekday) ? `Every ${DAYS[Number(weekday)]}` : undefined;
}

/** A step that does not divide the hour or the day is uneven, so it gets no words. */
function everyText(field: string, whole: number, unit: string): string | undefined {
  const step = field === "*" ? 1 : Number(/^\*\/(\d+)$/.exec(field)?.[1]);
  if (whole % step !== 0) return undefined;
  return step === 1 ? `Every ${unit}` : `Every ${step} ${unit}s`;
}

type Result = readonly [word: string, tone: Tone, why?: string];

const RESULTS: Readonly<Record<RunResult, Result>> = {
  running: ["Running", "busy"],
  complete: ["Succeeded", "good"],
  failed: ["Failed", "critical"],
  lost: ["Lost", "critical", "Its node went away"],
  "timed-out": ["Timed out", "critical", "It took longer than its limit"],
  replaced: ["Replaced", "warning", "The next run began before it had ended"],
  stopped: ["Stopped", "idle", "Somebody stopped the job"],
  skipped: ["Skipped", "idle", "The run before it had not ended"],
  missed: ["Missed", "warning", "It could not start in time"],
};

export function resultOf({ Result: result }: ScheduledRun): Result {
  return RESULTS[result as RunResult] ?? [result, "idle"];
}

/** Empty for a run that did not start or has not ended. */
export function tookOf({ StartedAt: start, EndedAt: end }: ScheduledRun): string {
  if (start === undefined || end === undefined) return "";
  const ms = Date.parse(end) - Date.parse(start);
  return ms < 1000 ? "under 1 s" : formatDuration(ms);
}

/** Returns when the run started, or when it was due if it did not start. */
export function timeOf({ StartedAt, DueAt }: ScheduledRun): number {
  return Date.parse(StartedAt ?? DueAt ?? "") || 0;
}
