/**
 * Records when a task passed each hop on its way to RUNNING, for `skep trace`. The times are part
 * of the task, so every manager has them, and they need no write of their own.
 */
import type { Instant } from "../../util/clock.ts";
import type { Task, TaskStatus } from "../objects.ts";
import type { TaskState } from "../task-state.ts";

/** INVARIANT: `Task.milestonesMs` is stored in this order, and ends with the write of RUNNING. */
const MILESTONES = ["pending", "assigned", "preparing", "ready", "starting", "running"] as const;

/** How many milestones a task has passed in each state. An ended task may have skipped some. */
const MILESTONES_REACHED: ReadonlyMap<TaskState, number> = new Map<TaskState, number>([
  ...MILESTONES.map((state, at) => [state, at + 1] as const),
  ["accepted", MILESTONES.indexOf("assigned") + 1],
]);

export type StateTime = Pick<TaskStatus, "state" | "timestampMs">;

/** True if the task is or was RUNNING, so that its health check has passed. */
export function hasRun({ status, milestonesMs = [] }: Task): boolean {
  return status.state === "running" || milestonesMs.length >= MILESTONES.length;
}

/** The first milestone, for a task that gets its addresses at `now`. */
export function allocatedAt({ meta }: Task, now: Instant): readonly number[] {
  return [Math.max(0, now - meta.createdMs)];
}

/** Adds the milestones of PENDING and ASSIGNED, which the task does not store yet. */
export function milestonesOf({ milestonesMs = [], status, meta }: Task): readonly number[] {
  // A task that needs no addresses is created as PENDING.
  const [pendingMs = 0] = milestonesMs;
  if (status.state === "pending") return [pendingMs];
  if (status.state !== "assigned") return milestonesMs;
  return [pendingMs, Math.max(pendingMs, status.timestampMs - meta.createdMs)];
}

/**
 * Adds the milestones of an agent's report that the leader writes at `now`. Whatever the agent
 * says, they stay in order and not after `now`.
 *
 * @param reported oldest first, by the agent's clock
 * @returns empty for a task whose beginning an earlier version did not record
 */
export function milestonesAfter(
  task: Task,
  reported: readonly StateTime[],
  now: Instant,
): readonly number[] {
  const known = milestonesOf(task);
  const [first, last] = [reported[0], reported.at(-1)];
  if (known.length < 2 || known.length > MILESTONES.length || !first || !last) return known;
  const { createdMs } = task.meta;
  let previousMs = known.at(-1) ?? 0;
  // Impossible times come from a clock that is off. Then the report counts as just sent.
  const fits = first.timestampMs >= createdMs + previousMs && last.timestampMs <= now;
  const skewMs = fits ? 0 : now - last.timestampMs;
  const added: number[] = [];
  for (const { state, timestampMs } of reported) {
    const reached = MILESTONES_REACHED.get(state) ?? 0;
    while (known.length + added.length < reached) {
      const at = Math.min(timestampMs + skewMs, now);
      previousMs = Math.max(previousMs, Math.round(at - createdMs));
      added.push(previousMs);
    }
  }
  if (added.length === 0) return known;
  const runs = known.length + added.length === MILESTONES.length;
  if (runs) added.push(Math.max(previousMs, Math.round(now - createdMs)));
  return known.concat(added);
}
