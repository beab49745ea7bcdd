/** Renders a job's schedule. */

import type { Schedule, ScheduledRun } from "../../../shared/domain/api/service-report.ts";
import type { JobRun, JobSchedule, Service } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { isStopped } from "../../../shared/domain/specs/stopped.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { timestamp } from "../../api/json.ts";
import { scheduleRulesOf } from "./schedule.ts";

export function renderSchedule(service: Service): Schedule | undefined {
  const { id, spec, schedule } = service;
  const rules = scheduleRulesOf(spec);
  if (schedule === undefined || rules === undefined) return undefined;
  const { nextMs, lastSuccessMs, runs } = schedule;
  const paused = schedule.paused || isStopped(service);
  return {
    ID: id,
    Name: spec.Name ?? "",
    Cron: rules.expression,
    Timezone: rules.timezone,
    Overlap: rules.overlap,
    Paused: paused,
    ...(!paused && time("NextRun", nextMs)),
    ...time("LastSuccess", lastSuccessMs),
    Runs: runs.map(renderRun),
  };
}

function renderRun({ tickMs, startedMs, endedMs, result }: JobRun): ScheduledRun {
  return {
    Result: result,
    ...time("DueAt", tickMs),
    ...time("StartedAt", startedMs),
    ...time("EndedAt", endedMs),
  };
}

function time(name: string, at: Instant | undefined): object {
  return at === undefined ? {} : { [name]: timestamp(at) };
}

/** The docker CLI shows this text as the service's update status. */
export function describeSchedule({ paused, nextMs }: JobSchedule, spec: ServiceSpec): string {
  if (paused) return "schedule paused";
  if (nextMs === undefined) return "no further run";
  const timeZone = scheduleRulesOf(spec)?.timezone ?? "UTC";
  const format = new Intl.DateTimeFormat("sv-SE", {
    timeZone,
    dateStyle: "short",
    timeStyle: nextMs % 60_000 === 0 ? "short" : "medium",
  });
  return `next run at ${format.format(nextMs)} ${timeZone}`;
}
