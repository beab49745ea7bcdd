/** What a node's volume code does with its file system. Paths are those by which skepd gets there. */
import type { CopySize } from "../../shared/domain/objects.ts";

/** The time in which an engine has filled an empty volume from an image. */
export interface Seeding {
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface SurveyRequest {
  readonly root: string;
  /** As the host names it. */
  readonly path: string;
  /** Empty, or with a leading slash. */
  readonly subpath: string;
  /** The files are read here instead, but judged as those of `path`. */
  readonly through?: string;
  /** Files that were created later don't count. */
  readonly beforeMs?: number | undefined;
  /** For a folder: no task has written it before this time. */
  readonly sinceMs?: number;
  /** For a folder: the one that was at the path. */
  readonly birth?: string | undefined;
  /** For a volume. Without a note, it was filled when its first task's container was made. */
  readonly seeding?: Seeding | "at-creation" | undefined;
  /** Otherwise the walk ends at the first file that is data. */
  readonly measures?: boolean;
}

export interface Survey {
  /** As in a folder's identity. Undefined if nothing is at the path. */
  readonly birth: string | undefined;
  /** The mtime of the path itself. A folder's tells when an entry was last added or removed. */
  readonly modifiedMs?: number | undefined;
  /** That of the path, or of the nearest folder around it. */
  readonly device: number;
  /** Where the folder that was at the path is now, if that is beside it. */
  readonly renamedTo: string | undefined;
  /** The path relative to its project, if it is in one. */
  readonly projectPath: string | undefined;
  /** Counts only files and links. */
  readonly size: CopySize;
  readonly isPartial: boolean;
  readonly hasData: boolean;
  readonly example?: string;
  /** The last change of a file that counts as supplied only because of its age. */
  readonly newestMs: number;
}

export interface Disk {
  /** Follows the links of a host's path as the host would. The result begins with `root`. */
  reach(root: string, hostPath: string): Promise<string>;
  /** Throws a system error unless skepd may read and write the folder. */
  requireAccess(path: string): Promise<void>;
  freeBytes(path: string): Promise<number>;
  /** The id stays with a folder through renames and reboots. It is undefined for a missing one. */
  folderIdOf(path: string): Promise<string | undefined>;
  /** Returns when the folder was made, or undefined for a missing one. */
  createdMsOf(path: string): Promise<number | undefined>;
  /** A missing folder is empty too. */
  isEmpty(path: string): Promise<boolean>;
  /** Stops counting at `maxFiles`. Folders count as files. */
  measure(path: string, maxFiles: number, signal: AbortSignal): Promise<CopySize>;
  /** Searches for a file that neither a checkout nor an image has supplied, for a few seconds. */
  survey(request: SurveyRequest, signal: AbortSignal): Promise<Survey>;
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
