/** Tasks of a service by slot, those of earlier versions apart. */
import { compareNames } from "../../../shared/compare-names.ts";
import { isTerminal } from "../../../shared/domain/task-state.ts";
import type { LiveService, LiveTask } from "../../../shared/live/protocol.ts";

export interface SlotRow {
  /** `web.1`; for a global service, `web.NODE`. */
  readonly name: string;
  /** Up to date; if no task runs in the slot, the last task that ended. */
  readonly current: LiveTask | undefined;
  /** What an update has yet to replace, or what stops. */
  readonly before: LiveTask | undefined;
  /** Ended tasks, newest first. */
  readonly past: readonly LiveTask[];
}

/** Whether the service's update has yet to replace the task. */
export function isOutdated({ version, update }: LiveService, task: LiveTask): boolean {
  const replaced = update?.replaces ?? version - 1;
  switch (update?.state) {
    case "updating":
    case "paused":
      return task.version <= replaced;
    case "rollback_started":
    case "rollback_paused":
      // Tasks of the version that comes back may still run.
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
  const slots = new Map<string, LiveTask[]>();
  for (const task of tasks.toSorted((a, b) => b.createdMs - a.createdMs)) {
    const name = nameOf(task);
    slots.set(name, [...(slots.get(name) ?? []), task]);
  }
  // What is left of a slot after scaling down is history.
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

/** How many slots run the service's version. */
export function updatedCount(rows: readonly SlotRow[]): number {
  return rows.filter(({ current }) => current?.state === "running" || current?.state === "complete")
    .length;
}

export function failuresOf({ past }: SlotRow): readonly LiveTask[] {
  return past.filter(({ state }) => state === "failed" || state === "rejected");
}
