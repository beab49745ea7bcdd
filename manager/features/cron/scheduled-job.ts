/**
 * Ends the runs of a scheduled job, and starts the next ones. The orchestrator calls this in its
 * plan for the job, so that a run that has just ended never makes the next tick be skipped.
 */

import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import { isUnreachable, mustStop } from "../../../shared/domain/nodes/node-absence.ts";
import type { JobRun, JobSchedule, Service, Task } from "../../../shared/domain/objects.ts";
import { isOnNode, isWanted } from "../../../shared/domain/task-state.ts";
import { INTERRUPTED } from "../../../shared/domain/tasks/interrupted.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { Plan } from "../../orchestrator/context.ts";
import type { Slot } from "../../orchestrator/service-view.ts";
import { TIMEOUT_LABEL } from "./labels.ts";
import { currentRun, endedRun, planTick } from "./schedule.ts";

export function planSchedule(plan: Plan, service: Service, schedule: JobSchedule): void {
  const change = (after: Service): void =>
    plan.act({ table: "service", kind: "update", before: service, after });
  if (schedule !== service.schedule) {
    change({ ...service, schedule });
    return;
  }
  // If this plan still changes the run's tasks, those changes cause another plan.
  const run = currentRun(schedule);
  if (run !== undefined && plan.groups.length === 0) {
    const end = endOfRun(plan, service) ?? timeOut(plan, service, run);
    if (end !== undefined) {
      change({ ...service, schedule: endedRun(schedule, end.result, end.atMs) });
      return;
    }
  }
  const found = foundRun(plan, service, schedule);
  if (found !== undefined) {
    change({ ...service, schedule: found });
    return;
  }
  const next = planTick(service, schedule, plan.context.now);
  if (next.kind === "write") change(next.service);
  else if (next.until !== undefined) plan.wake(next.until);
}

/**
 * True if the task of a scheduled run may have done its work when its machine was lost. It gets no
 * replacement, because a run must not start twice.
 */
export function isLostRun({ context }: Plan, service: Service, task: Task): boolean {
  if (service.schedule === undefined || task.desiredState === "ready") return false;
  const { state, message } = task.status;
  if (state === "orphaned" || message === INTERRUPTED) return true;
  return isOnNode(task) && isUnreachable(context.nodes.get(task.nodeId));
}

/** A lost run goes on, or has its real result, if its node returns before the next run. */
function foundRun(plan: Plan, service: Service, schedule: JobSchedule): JobSchedule | undefined {
  const last = schedule.runs.findLast(({ startedMs }) => startedMs !== undefined);
  if (last?.result !== "lost") return undefined;
  const isCurrent = (task: Task): boolean => task.jobIteration === service.jobIteration;
  const tasks = [...plan.view.slots.values()].flatMap(
    (slot) => slot.tasks.findLast(isCurrent) ?? [],
  );
  if (tasks.length === 0 || tasks.some((task) => isLostRun(plan, service, task))) return undefined;
  const { endedMs: _, ...started } = last;
  const runs = schedule.runs.map(
    (run): JobRun => (run === last ? { ...started, result: "running" } : run),
  );
  return { ...schedule, runs };
}

interface End {
  readonly result: "complete" | "failed" | "lost" | "timed-out";
  readonly atMs: Instant;
}

/** The job's next plan stops the tasks. Before the limit, it asks for a plan at that time. */
function timeOut(plan: Plan, { spec }: Service, { startedMs }: JobRun): End | undefined {
  const limitMs = labelOf(spec, TIMEOUT_LABEL);
  if (limitMs === undefined || startedMs === undefined) return undefined;
  const { now } = plan.context;
  if (now >= startedMs + limitMs) return { result: "timed-out", atMs: now };
  plan.wake(startedMs + limitMs);
  return undefined;
}

/** Returns undefined while the run goes on. */
function endOfRun(plan: Plan, service: Service): End | undefined {
  const { mode, slots } = plan.view;
  const { MaxConcurrent = 1, TotalCompletions } = service.spec.Mode?.ReplicatedJob ?? {};
  let [ended, completed, atMs] = [0, 0, service.jobLastExecutionMs ?? 0];
  let isLost = false;
  for (const slot of slots.values()) {
    if (isStopping(plan, service, slot)) return undefined;
    const tasks = slot.tasks.filter((task) => task.jobIteration === service.jobIteration);
    const isComplete = ({ status }: Task): boolean => status.state === "complete";
    const goesOn = (task: Task): boolean =>
      isWanted(task) && !isComplete(task) && !plan.isGivenUp(task);
    if (tasks.some(goesOn)) return undefined;
    const last = tasks.at(-1);
    if (last === undefined) continue;
    ended += 1;
    if (tasks.some(isComplete)) completed += 1;
    else if (isLostRun(plan, service, last)) isLost = true;
    atMs = Math.max(atMs, ...tasks.map(({ status }) => status.timestampMs));
  }
  const total = mode === "global-job" ? Math.max(1, ended) : (TotalCompletions ?? MaxConcurrent);
  if (mode === "replicated-job" && ended < total) return undefined;
  const now = Math.max(plan.context.now, service.jobLastExecutionMs ?? 0);
  if (isLost) return { result: "lost", atMs: now };
  return { result: completed >= total ? "complete" : "failed", atMs: Math.min(atMs, now) };
}

/** True while the slot has a task of an earlier run, because a slot's runs never overlap. */
export function isStopping({ context }: Plan, service: Service, { tasks }: Slot): boolean {
  return (
    service.schedule !== undefined &&
    tasks.some(
      (task) => task.jobIteration !== service.jobIteration && mustStop(task, context.nodes),
    )
  );
}
