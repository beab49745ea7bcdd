/** Ends the runs of a scheduled job, and starts the next ones. */
import type { Instant } from "../../shared/clock.ts";
import type { JobSchedule, Service, Task } from "../../shared/domain/objects.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import type { Plan } from "./context.ts";
import { mustStop } from "./policy.ts";
import { currentRun, endedRun, planTick } from "./schedule.ts";
import type { Slot } from "./service-view.ts";

export function planSchedule(plan: Plan, service: Service, schedule: JobSchedule): void {
  const change = (after: Service): void =>
    plan.act({ table: "service", kind: "update", before: service, after });
  if (schedule !== service.schedule) {
    change({ ...service, schedule });
    return;
  }
  // What is still to do for the run leads to another pass.
  if (currentRun(schedule) !== undefined && plan.groups.length === 0) {
    const end = endOfRun(plan, service);
    if (end !== undefined) {
      change({ ...service, schedule: endedRun(schedule, end.result, end.atMs) });
      return;
    }
  }
  const next = planTick(service, schedule, plan.context.now);
  if (next.kind === "write") change(next.service);
  else if (next.until !== undefined) plan.wake(next.until);
}

interface End {
  readonly result: "complete" | "failed";
  readonly atMs: Instant;
}

/** Undefined while the run goes on. */
function endOfRun(plan: Plan, service: Service): End | undefined {
  const { mode, slots } = plan.view;
  const { MaxConcurrent = 1, TotalCompletions } = service.spec.Mode?.ReplicatedJob ?? {};
  let [ended, completed, atMs] = [0, 0, service.jobLastExecutionMs ?? 0];
  for (const slot of slots.values()) {
    if (isStopping(plan, service, slot)) return undefined;
    const tasks = slot.tasks.filter((task) => task.jobIteration === service.jobIteration);
    const isComplete = ({ status }: Task): boolean => status.state === "complete";
    if (tasks.some((task) => isWanted(task) && !isComplete(task))) return undefined;
    if (tasks.length === 0) continue;
    ended += 1;
    if (tasks.some(isComplete)) completed += 1;
    atMs = Math.max(atMs, ...tasks.map(({ status }) => status.timestampMs));
  }
  const total = mode === "global-job" ? Math.max(1, ended) : (TotalCompletions ?? MaxConcurrent);
  if (mode === "replicated-job" && ended < total) return undefined;
  const now = Math.max(plan.context.now, service.jobLastExecutionMs ?? 0);
  return { result: completed >= total ? "complete" : "failed", atMs: Math.min(atMs, now) };
}

/** The tasks of the run before still stop, and a slot's runs never overlap. */
export function isStopping({ context }: Plan, service: Service, { tasks }: Slot): boolean {
  return (
    service.schedule !== undefined &&
    tasks.some(
      (task) => task.jobIteration !== service.jobIteration && mustStop(task, context.nodes),
    )
  );
}
