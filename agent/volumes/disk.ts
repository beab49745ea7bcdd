/** What a node's volume code does with its file system. Paths are those by which skepd gets there. */
import type { CopySize } from "../../shared/domain/objects.ts";

export interface Disk {
  /** Follows the links of a host's path as the host would. The result begins with `root`. */
  reach(root: string, hostPath: string): Promise<string>;
  /** Throws a system error unless skepd may read and write the folder. */
  requireAccess(path: string): Promise<void>;
  freeBytes(path: string): Promise<number>;
  /** The id stays with a folder through renames and reboots. It is undefined for a missing one. */
  folderIdOf(path: string): Promise<string | undefined>;
  /** A missing folder is empty too. */
  isEmpty(path: string): Promise<boolean>;
  /** Stops counting at `maxFiles`. Folders count as files. */
  measure(path: string, maxFiles: number, signal: AbortSignal): Promise<CopySize>;
  /** Leaves a folder that exists as it is. */
  makeFolder(path: string): Promise<void>;
  /** Puts a folder in the place of an empty or missing one, durably. It fails if `to` has content. */
  moveFolder(from: string, to: string): Promise<void>;
  /** Writes all changes of the folder's file system to its disk. */
  flush(path: string, signal: AbortSignal): Promise<void>;
  readText(path: string): Promise<string | undefined>;
  /** Writes all or nothing, durably, for skepd's eyes only. Makes the file's folder. */
  writeText(path: string, text: string): Promise<void>;
  /** The file may be missing. */
  removeFile(path: string): Promise<void>;
  /** A missing folder has no names. */
  namesIn(path: string): readonly string[];
}
