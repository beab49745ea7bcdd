/**
 * Records when a task passed each hop on its way to RUNNING, for `skep trace`. The times are part
 * of the task, so every manager has them, and they need no write of their own.
 */
import type { Instant } from "../clock.ts";
import type { Task, TaskStatus } from "./objects.ts";
import { compareTaskStates, isTerminal } from "./task-state.ts";

/** INVARIANT: `Task.milestonesMs` is stored in this order, and ends with the write of RUNNING. */
const MILESTONES = ["pending", "assigned", "preparing", "ready", "starting", "running"] as const;

export type StateTime = Pick<TaskStatus, "state" | "timestampMs">;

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
  const add = (at: Instant): void => {
    previousMs = Math.max(previousMs, Math.round(Math.min(at, now) - createdMs));
    added.push(previousMs);
  };
  for (const milestone of MILESTONES.slice(known.length)) {
    const reached = reported.find(
      ({ state }) => !isTerminal(state) && compareTaskStates(state, milestone) >= 0,
    );
    if (reached === undefined) break;
    add(reached.timestampMs + skewMs);
    if (milestone === "running") add(now);
  }
  return added.length === 0 ? known : known.concat(added);
}
