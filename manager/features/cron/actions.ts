/** The writes of `skep cron run`, `pause` and `resume`. */

import type { JobSchedule, Service } from "../../../shared/domain/objects.ts";
import { isStopped, stoppedText } from "../../../shared/domain/specs/stopped.ts";
import { object, refuse } from "../../../shared/util/document.ts";
import { type ActionContext, type ServiceAction, serviceAction } from "../../api/action.ts";
import type { WriteTx } from "../../store/types.ts";
import { CRON_LABEL } from "./labels.ts";
import { currentRun, scheduledFrom, scheduleRulesOf, startedJob } from "./schedule.ts";

export const SCHEDULE_ACTIONS: Readonly<Record<string, ServiceAction>> = {
  run: serviceAction(object({}), runNow),
  "pause-schedule": serviceAction(object({}), pause),
  "resume-schedule": serviceAction(object({}), resume),
};

/** Starts a run outside the schedule, also while the schedule is paused. */
function runNow(tx: WriteTx, service: Service, { now }: ActionContext): void {
  const schedule = scheduleIn(service);
  if (isStopped(service)) refuse("", stoppedText(service.spec.Name), "FAILED_PRECONDITION");
  const isBusy = currentRun(schedule) !== undefined;
  if (isBusy && scheduleRulesOf(service.spec)?.overlap !== "replace") {
    refuse("", `${service.spec.Name}: the last run is still in progress`, "FAILED_PRECONDITION");
  }
  tx.update("service", startedJob(service, schedule, now));
}

function pause(tx: WriteTx, service: Service): void {
  tx.update("service", { ...service, schedule: { ...scheduleIn(service), paused: true } });
}

/** The runs that were due during the pause do not take place. */
function resume(tx: WriteTx, service: Service, { now }: ActionContext): void {
  const schedule = scheduleIn(service);
  if (!schedule.paused) return;
  const next = scheduledFrom({ ...schedule, paused: false }, service.spec, now);
  tx.update("service", { ...service, schedule: next });
}

function scheduleIn({ spec, schedule }: Service): JobSchedule {
  const why = `${spec.Name} has no schedule: expected a job with the label ${CRON_LABEL.name}`;
  return schedule ?? refuse("", why, "FAILED_PRECONDITION");
}
