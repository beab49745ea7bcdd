/** Decides whether a path is still the storage that it was: for a running task, and for a new one. */

import { isAtOrIn } from "../../../../shared/domain/volumes/folders.ts";
import {
  hasServer,
  isSameLocation,
  type Location,
  locationOf,
  pathTo,
} from "../../../../shared/domain/volumes/mount-table.ts";
import type { PathReport } from "../../../../shared/domain/volumes/path-report.ts";
import type { StorageChange } from "../../../../shared/features/problems/changed-storage-topic.ts";
import { isInFolder } from "../../../../shared/util/plain-path.ts";

/** A reboot empties these file systems, as it does `/tmp`. */
const SCRATCH_TYPES: readonly string[] = ["tmpfs", "ramfs"];

export interface SeenSource {
  readonly kind: PathReport["Kind"];
  /** The path after all symbolic links. Its end need not exist. */
  readonly realPath: string;
  /** Tells a folder from another one, also after a reboot. */
  readonly birth: string;
  /** Also true for a missing path. */
  readonly isEmpty: boolean;
  /** The host's table of mounts. */
  readonly table: string;
}

/**
 * Compares what a running task has mounted with what its next start would mount.
 *
 * |   | first row that applies                                    | change    |
 * |---|-----------------------------------------------------------|-----------|
 * | A | the source is a file that loses no writes, or is unusual  | none      |
 * | B | the source leads to what the task has                     | none      |
 * | C | what the task has was deleted                             | `deleted` |
 * | D | another path of the host leads to what the task has       | `moved`   |
 * | E | no path does: its disk is unmounted, or another covers it | `hidden`  |
 *
 * Row A is there because editors and git save a file by replacing it. Sockets and paths that skepd
 * can't see are unusual.
 * @param losesWrites the task has written its file since another one took that file's path
 */
export function decideChange(
  mounted: Location,
  source: SeenSource,
  losesWrites = false,
): StorageChange | undefined {
  const { kind, realPath, table, isEmpty } = source;
  const next = locationOf(table, realPath);
  const counts = kind === "folder" || kind === "missing" || losesWrites;
  if (!counts || next === undefined) return undefined;
  if (isSameLocation(mounted, next)) return undefined;
  const now = kind === "missing" ? "missing" : isEmpty ? "empty" : "filled";
  if (mounted.isDeleted) return { change: "deleted", now };
  const movedTo = pathTo(table, mounted);
  return movedTo === undefined ? { change: "hidden", now } : { change: "moved", now, movedTo };
}

/** What a path was when a task last had it. It has no device number, which a reboot may change. */
export interface SourceNote {
  readonly serviceId: string;
  /** Where the file system of the path was mounted. */
  readonly point: string;
  readonly birth: string;
}

export interface Start {
  readonly serviceId: string;
  readonly writes: boolean;
  /** The mount is a volume that binds the folder. No home protects such a folder. */
  readonly isBound: boolean;
  /** The node makes the folder if it is missing. */
  readonly isMade: boolean;
  /** The mount has a propagation: the task sees later mounts, or makes them itself. */
  readonly propagates: boolean;
  /** The managers track the folder and expect no data in it, as after `skep volume forget`. */
  readonly isReleased: boolean;
}

/**
 * Decides whether a task may start with what is at a path.
 *
 * |   | first row that applies                                                   | verdict     |
 * |---|--------------------------------------------------------------------------|-------------|
 * | A | the folder is released, the mount propagates, or skepd can't tell        | `start`     |
 * | B | a plain bind mount lacks its source, so the engine will reject the task  | `start`     |
 * | C | the path is below the noted mount point, and nothing is mounted there    | `unmounted` |
 * | D | it is the noted folder or has content, or the service has not written it | `start`     |
 * | E | it is an empty folder at another mount point                             | `replaced`  |
 * | F | it is an empty folder on a lasting disk, which a volume binds            | `replaced`  |
 * | G | anything else, which a folder's home decides                             | `start`     |
 */
export function decideStart(
  start: Start,
  note: SourceNote,
  source: SeenSource,
): "start" | "unmounted" | "replaced" {
  const { kind, realPath, table, birth, isEmpty } = source;
  const now = locationOf(table, realPath);
  if (start.isReleased || start.propagates || kind === "unknown" || now === undefined)
    return "start";
  if (kind === "missing" && !start.isMade && !start.isBound) return "start";
  const isOnOuterMount = now.point !== note.point && isInFolder(note.point, now.point);
  if (isOnOuterMount && isAtOrIn(realPath, note.point) && birth !== note.birth) return "unmounted";
  const hasWritten = start.writes && start.serviceId === note.serviceId;
  if (birth === note.birth || !isEmpty || !hasWritten) return "start";
  if (now.point !== note.point) return "replaced";
  const isScratch = SCRATCH_TYPES.includes(now.type) || isInFolder(realPath, "/tmp");
  return start.isBound && !isScratch && !hasServer(now.type) ? "replaced" : "start";
}
