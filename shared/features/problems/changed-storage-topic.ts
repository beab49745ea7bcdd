/** The topic between manager/features/problems and agent/features/volumes/storage-check. It has no orders. */
import type { Topic } from "../../domain/topic.ts";
import { boolean, choice, conform, integer, object, refuse, string } from "../../util/document.ts";
import type { TaskId } from "../../util/ids.ts";
import { plainLine } from "../../util/plain-text.ts";
import { MAX_MOUNT_PATH } from "./mounts-topic.ts";

export interface StorageChange {
  /**
   * What has become of the task's storage. `options`: its volume is another share than the spec's.
   * `plain`: its volume has no options, although the spec names a device.
   */
  readonly change: "deleted" | "moved" | "hidden" | "options" | "plain";
  /** What the next task would find at the source. Absent for `options` and `plain`. */
  readonly now?: "missing" | "empty" | "filled";
  /** The host's path of the storage that has `moved`. */
  readonly movedTo?: string;
}

/** The task's user has lost a right to its storage. `owner` and `mode` are the earlier ones. */
export interface LostAccess {
  /** `no-access`: it can't open storage that it uses. `no-write`: any other loss, which may be harmless. */
  readonly change: "no-access" | "no-write";
  readonly owner: number;
  readonly mode: number;
}

/** A node reports each mount of a running task that a new task would not get, or that it can't use. */
export type ChangedMount = TaskMount & (StorageChange | LostAccess);

interface TaskMount {
  /** The node's claim. Only the store knows whether this is its task. */
  readonly task: TaskId;
  /** A path of the host, or the volume's name for `options` and `plain`. */
  readonly source: string;
  readonly writes: boolean;
}

const REPORT = object({
  task: string,
  source: string,
  writes: boolean,
  change: choice("deleted", "moved", "hidden", "options", "plain", "no-access", "no-write"),
  now: choice("missing", "empty", "filled"),
  movedTo: string,
  owner: integer(0, 2 ** 32 - 1),
  mode: integer(0, 0o7777),
});

export const CHANGED_STORAGE_TOPIC: Topic<object, ChangedMount> = {
  name: "changed-storage",
  maxReports: 1_000,
  parseReport(document) {
    const report = conform(document, REPORT, "");
    const { task, source, writes = false, change, now, movedTo, owner = 0, mode = 0 } = report;
    if (!task || !source || !change) refuse("", "expected a task, a source and a change");
    if ((change === "moved") !== Boolean(movedTo?.startsWith("/")))
      refuse("movedTo", "expected an absolute path exactly for storage that has moved");
    const mount = { task: task as TaskId, source: plainLine(source, MAX_MOUNT_PATH), writes };
    if (change === "no-access" || change === "no-write") return { ...mount, change, owner, mode };
    return {
      ...mount,
      change,
      ...(now && { now }),
      ...(change === "moved" && { movedTo: plainLine(movedTo ?? "", MAX_MOUNT_PATH) }),
    };
  },
};
