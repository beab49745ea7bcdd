/**
 * Finds the files whose content the target must compare, because they may have changed since the
 * last pass began. Size and modification time do not tell: a program may set the time, and a write
 * through `mmap` moves it only when the page was clean. The change time does tell, since nobody can
 * set it, and a flush before each pass makes all pages clean.
 */
import type { Instant } from "../../../../shared/util/clock.ts";

/** Prints each entry before those inside it. */
export const LIST_COMMAND: readonly string[] = [
  ...["find", ".", "-ignore_readdir_race", "-printf"],
  "%y %i %n %s %b %C@ %T@ %p\\0",
];

/** The state of a volume when a pass began. */
export interface Baseline {
  /** This lies before the flush. */
  readonly sinceMs: Instant;
  /** The inode of each folder, by its path. */
  readonly folders: ReadonlyMap<string, string>;
}

export interface Totals {
  /** The room that the volume takes on its disk. */
  bytes: number;
  files: number;
  /** The room that the changed files take, and the sum of their lengths. */
  changedBytes: number;
  changedLength: number;
  changedFiles: number;
  /** The size of the holes in the changed files. */
  holeBytes: number;
}

/**
 * These file systems move the change time at the first write to a clean page, and at a rename. They
 * take it from this machine's clock. The keys are the types of statfs(2).
 */
const KEEPS_CHANGE_TIMES: ReadonlyMap<number, string> = new Map([
  [0xef53, "ext4"],
  [0x58465342, "XFS"],
  [0x9123683e, "Btrfs"],
  [0xf2f52010, "F2FS"],
]);

export function keepsChangeTimes(fileSystemType: number): boolean {
  return KEEPS_CHANGE_TIMES.has(fileSystemType);
}

const BLOCK_BYTES = 512;
/** A file system may keep a small file inside its inode, where it takes no block. */
const SMALLEST_HOLE = 4096;

/** Reads one listing. Paths are Latin-1 strings, so that each character stands for one byte. */
export class ChangeFinder {
  readonly folders: Map<string, string> = new Map();
  readonly totals: Totals = {
    bytes: 0,
    files: 0,
    changedBytes: 0,
    changedLength: 0,
    changedFiles: 0,
    holeBytes: 0,
  };
  /** The first device file of the listing. */
  device: string | undefined;
  readonly #baseline: Baseline | undefined;
  readonly #changedFolders = new Set<string>();
  /** The listing is inside a folder with this prefix, which may have had another name. */
  #moved: string | undefined;

  /** Without a baseline, every file counts as changed. */
  constructor(baseline: Baseline | undefined) {
    this.#baseline = baseline;
  }

  /** Takes a record of LIST_COMMAND. Returns its path if it is a file that may have changed. */
  add(record: string): string | undefined {
    const fields = record.split(" ", 7);
    const [type, inode = "", links, length, blocks, changed, modified] = fields;
    const path = record.slice(fields.reduce((sum, field) => sum + field.length + 1, 0));
    if (this.#moved !== undefined && !path.startsWith(this.#moved)) this.#moved = undefined;
    const isRecent = Number(changed) * 1000 >= (this.#baseline?.sinceMs ?? -Infinity);
    const names = type === "d" ? 1 : Math.max(1, Number(links));
    const bytes = Number(blocks) * BLOCK_BYTES;
    this.totals.bytes += Math.ceil(bytes / names);
    if (type === "d") {
      this.#addFolder(path, inode, isRecent, changed !== modified);
      return undefined;
    }
    this.totals.files++;
    if (type === "b" || type === "c") this.device ??= path;
    if (type !== "f") return undefined;
    if (!isRecent && this.#moved === undefined) return undefined;
    const holeBytes = Number(length) - bytes;
    if (holeBytes >= SMALLEST_HOLE) this.totals.holeBytes += holeBytes;
    this.totals.changedFiles++;
    this.totals.changedBytes += Math.ceil(bytes / names);
    this.totals.changedLength += Math.ceil(Number(length) / names);
    return path;
  }

  /**
   * The files in a renamed folder keep their times. A rename shows as another inode at the path. If
   * the folder has got its name back, its parent has changed, and so has the folder itself, but
   * not by a new or removed entry, which sets both of its times alike.
   */
  #addFolder(path: string, inode: string, isRecent: boolean, timesDiffer: boolean): void {
    this.folders.set(path, inode);
    if (this.#baseline === undefined || this.#moved !== undefined) return;
    const parent = path.slice(0, Math.max(0, path.lastIndexOf("/")));
    const mayBeBack = isRecent && timesDiffer && this.#changedFolders.has(parent);
    if (mayBeBack || this.#baseline.folders.get(path) !== inode) this.#moved = `${path}/`;
    if (isRecent) this.#changedFolders.add(path);
  }
}
