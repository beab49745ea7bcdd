/** Decides which tasks the map shows, and with which mark. */

import { isTerminal } from "../../../shared/domain/task-state.ts";
import type { LiveTask } from "../../../shared/features/live/protocol.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { MARKS, type Mark, markOf } from "../../task-marks.ts";

/** A failed task that nothing replaces stays on the map this long. */
const RECENT_MS = 10 * 60_000;

export function isOnMap(task: LiveTask, now: Instant): boolean {
  const mark = markOf(task);
  if (mark === "failed" && task.state !== "running") return now - task.sinceMs < RECENT_MS;
  return mark !== "ended";
}

/**
 * Returns the ids of the tasks that replace a crashed one. They run for a moment, but the map must
 * not call them healthy. The service's replicas that never crashed are not among them.
 *
 * @param own the tasks of a service that has been in a crash loop since `sinceMs`
 */
export function crashingAmong(own: readonly LiveTask[], sinceMs: Instant): readonly string[] {
  const placeOf = ({ slot, node }: LiveTask): number | string => slot || node;
  const failed = own.filter((task) => task.state === "failed" && task.sinceMs >= sinceMs);
  const places = new Set(failed.map(placeOf));
  return own
    .filter((task) => !isTerminal(task.state) && markOf(task) !== "ended")
    .filter((task) => (places.size === 0 ? task.createdMs >= sinceMs : places.has(placeOf(task))))
    .map(({ id }) => id);
}

/** Returns the ids of the failed tasks whose slot has a newer task. The map shows only that one. */
export function replacedAmong(tasks: readonly LiveTask[]): ReadonlySet<string> {
  const failed = tasks.filter((task) => isTerminal(task.state) && markOf(task) === "failed");
  const services = new Set(failed.map(({ service }) => service));
  const placeOf = ({ service, slot, node }: LiveTask): string => `${service}.${slot || node}`;
  const newest = new Map<string, Instant>();
  for (const task of tasks) {
    if (!services.has(task.service)) continue;
    newest.set(placeOf(task), Math.max(task.createdMs, newest.get(placeOf(task)) ?? 0));
  }
  const replaced = failed.filter((task) => task.createdMs !== newest.get(placeOf(task)));
  return new Set(replaced.map(({ id }) => id));
}

/** Counts the marks that the map shows without a filter. */
export function countMarks(
  tasks: readonly LiveTask[],
  crashing: ReadonlySet<string>,
  now: Instant,
): Readonly<Record<Mark, number>> {
  const counts = Object.fromEntries(MARKS.map((mark) => [mark, 0])) as Record<Mark, number>;
  const replaced = replacedAmong(tasks);
  for (const task of tasks) {
    if (isOnMap(task, now) && !replaced.has(task.id))
      counts[crashing.has(task.id) ? "failed" : markOf(task)]++;
  }
  return counts;
}
