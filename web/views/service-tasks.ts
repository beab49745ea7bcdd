/** Provides the tasks of a service to the views that show them all. */
import { untracked } from "@preact/signals";
import type { LiveService, LiveTask } from "../../shared/features/live/protocol.ts";
import { nodes, shownAt, tasks } from "../cluster.ts";

const MANY = 500;

/** Returns the tasks, and redraws the caller on each change, or once a second if there are many. */
export function tasksOf({ id, replicas }: LiveService): readonly LiveTask[] {
  if ((replicas ?? nodes.ids.value.length) <= MANY) return tasks.with("service", id);
  shownAt.value;
  return untracked(() => tasks.with("service", id));
}
