/** Groups a service's tasks by slot, and separates outdated tasks from current ones. */

import { isTerminal } from "../../../shared/domain/task-state.ts";
import type { LiveService, LiveTask } from "../../../shared/features/live/protocol.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import type { ServiceRow } from "../../service-state.ts";

export interface SlotRow {
  /** The slot's name: `web.1`, or `web.NODE` for a global service. */
  readonly name: string;
  /** The up-to-date task. If all tasks have ended, it is the newest that was not told to stop. */
  readonly current: LiveTask | undefined;
  /** The task that an update has yet to replace, or that is stopping. */
  readonly before: LiveTask | undefined;
  /** The slot's other ended tasks, newest first. */
  readonly past: readonly LiveTask[];
}

/** Returns true if the service's update has yet to replace the task. */
export function isOutdated({ version, update }: LiveService, task: LiveTask): boolean {
  const replaced = update?.replaces ?? version - 1;
  switch (update?.state) {
    case "updating":
    case "paused":
      return task.version <= replaced;
    case "rollback_started":
    case "rollback_paused":
      // Older tasks are not outdated: they may run the version that the rollback restores.
      return task.version === replaced;
    default:
      return false;
  }
}

function isStopping({ desired }: LiveTask): boolean {
  return desired === "shutdown" || desired === "remove";
}

export function slotRows(
  service: LiveService,
  tasks: readonly LiveTask[],
  nameOf: (task: LiveTask) => string,
): readonly SlotRow[] {
  const newestFirst = tasks.toSorted((a, b) => b.createdMs - a.createdMs);
  const slots = Map.groupBy(newestFirst, (task) => nameOf(task));
  // A slot that was scaled away has only ended tasks, and gets no row.
  return [...slots]
    .map(([name, own]) => rowOf(service, name, own))
    .filter(({ current, before }) => current !== undefined || before !== undefined)
    .sort((a, b) => compareNames(a.name, b.name));
}

function rowOf(service: LiveService, name: string, own: readonly LiveTask[]): SlotRow {
  const active = own.filter(({ state }) => !isTerminal(state));
  const isBefore = (task: LiveTask): boolean => isOutdated(service, task) || isStopping(task);
  const last = active.length === 0 ? own.find((task) => !isStopping(task)) : undefined;
  const current = active.find((task) => !isBefore(task)) ?? last;
  const past = own.filter((task) => isTerminal(task.state) && task !== current);
  return { name, current, before: active.find(isBefore), past };
}

/** Counts the slots whose up-to-date task is running or has completed. */
export function updatedCount(rows: readonly SlotRow[]): number {
  return rows.filter(({ current }) => current?.state === "running" || current?.state === "complete")
    .length;
}

export function failuresOf({ past }: SlotRow): readonly LiveTask[] {
  return past.filter(({ state }) => state === "failed" || state === "rejected");
}

/** A service that is well again shows its last failure for this long. */
const RECENT_MS = 10 * 60_000;

/** Returns the task that failed last, unless that is long over or a problem already has its log. */
export function lastFailure(
  tasks: readonly LiveTask[],
  { tone, problems }: ServiceRow,
  now: Instant,
): LiveTask | undefined {
  if (problems.some(({ evidence }) => evidence.logLines?.length)) return undefined;
  const [last] = tasks
    .filter(({ state }) => state === "failed" || state === "rejected")
    .sort((a, b) => b.sinceMs - a.sinceMs);
  if (last === undefined) return undefined;
  // A rejected task has no log, and a problem about it has said why it was rejected.
  if (last.state === "rejected" && problems.length > 0) return undefined;
  const isReplaced = tasks.some(
    ({ slot, state, createdMs }) =>
      slot === last.slot &&
      createdMs > last.createdMs &&
      (state === "running" || state === "complete"),
  );
  const stillMatters = !isReplaced && (tone === "critical" || tone === "warning");
  return stillMatters || now - last.sinceMs < RECENT_MS ? last : undefined;
}
