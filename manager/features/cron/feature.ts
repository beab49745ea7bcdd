/** Runs jobs by a schedule. The orchestrator's plan for a job decides the runs (README.md). */

import type { Service } from "../../../shared/domain/objects.ts";
import { refuse, show } from "../../../shared/util/document.ts";
import type { EventAttributes } from "../../api/event.ts";
import type { ManagerFeature, ServiceWrite } from "../../api/feature.ts";
import { SCHEDULE_ACTIONS } from "./actions.ts";
import {
  CRON_LABEL,
  OVERLAP_LABEL,
  TIMEOUT_LABEL,
  TIMEZONE_LABEL,
  WINDOW_LABEL,
} from "./labels.ts";
import { ScheduleMetrics } from "./metrics.ts";
import { SCHEDULE_ROUTES } from "./routes.ts";
import { changedRuns, hasSameTimes } from "./schedule.ts";
import { scheduleWarnings } from "./schedule-warnings.ts";

export const CRON: ManagerFeature = {
  labels: [CRON_LABEL, TIMEZONE_LABEL, OVERLAP_LABEL, WINDOW_LABEL, TIMEOUT_LABEL],
  check: (_tx, spec, stored, now) => scheduleWarnings(spec, stored, now),
  admit: (_tx, write) => requireNextRun(write),
  routes: SCHEDULE_ROUTES,
  serviceActions: SCHEDULE_ACTIONS,
  serviceEvent: describeChange,
  metrics: () => new ScheduleMetrics(),
};

/** Refuses new times that never come. A job that has had its last run can still be changed. */
function requireNextRun({ service, stored, isRollback }: ServiceWrite): Service {
  const { spec, schedule } = service;
  const neverRuns = schedule !== undefined && schedule.nextMs === undefined;
  if (!neverRuns || isRollback || hasSameTimes(spec, stored?.spec ?? {})) return service;
  const { name } = CRON_LABEL;
  refuse(`Labels[${show(name)}]`, `${show(spec.Labels?.[name])}: expected a run in the future`);
}

/** Describes a pause, and the start or the end of a run. */
function describeChange(before: Service, after: Service): EventAttributes {
  const isPaused = after.schedule?.paused ?? false;
  const wasPaused = before.schedule?.paused ?? false;
  const run = changedRuns(before, after).at(-1);
  return {
    ...(isPaused !== wasPaused && { schedule: isPaused ? "paused" : "resumed" }),
    ...(run !== undefined && { run: run.result }),
    ...(run?.tickMs !== undefined && { "run.due": new Date(run.tickMs).toISOString() }),
  };
}
