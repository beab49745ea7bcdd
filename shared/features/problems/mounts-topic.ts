/** The topics between manager/features/problems and agent/features/problems/mount-check. They have no orders. */
import type { Topic } from "../../domain/topic.ts";
import { conform, list, object, refuse, string } from "../../util/document.ts";
import type { TaskId } from "../../util/ids.ts";
import { plainLine } from "../../util/plain-text.ts";

/** A node has one report for each file system of its running tasks that has the fault. */
export interface FaultyMount {
  /** The host's mount point. If the host has none, the source that a task's spec names. */
  readonly path: string;
  /** The node's claim. Only the store knows whether these are its tasks. */
  readonly tasks: readonly TaskId[];
}

export const MAX_MOUNT_PATH = 1_000;
export const MAX_MOUNT_TASKS = 500;
const REPORT = object({ path: string, tasks: list(string) });

export const SILENT_MOUNTS_TOPIC: Topic<object, FaultyMount> = {
  name: "silent-mounts",
  maxReports: 100,
  parseReport(document) {
    const { path = "", tasks = [] } = conform(document, REPORT, "");
    const line = plainLine(path, MAX_MOUNT_PATH);
    if (line === "") refuse("path", "is empty: expected a mount point");
    if (tasks.length > MAX_MOUNT_TASKS)
      refuse("tasks", `has ${tasks.length} items: expected at most ${MAX_MOUNT_TASKS}`);
    return { path: line, tasks: tasks as readonly TaskId[] };
  },
};

/** Names only the tasks that may write there. */
export const FULL_MOUNTS_TOPIC: Topic<object, FaultyMount> = {
  ...SILENT_MOUNTS_TOPIC,
  name: "full-mounts",
};
