/**
 * Finds a task's mounts that have a server or that may fill up, and looks at them. It goes through the
 * task's own root: that wakes no automounter of the host, and finds a dead mount that the host has replaced.
 */
import { readFile, statfs } from "node:fs/promises";
import { constants } from "node:os";
import type { Mount } from "../../../../shared/domain/spec.ts";
import { hasServer, mountAround, pointOf } from "../../../../shared/domain/volumes/mount-table.ts";
import { hostRoot } from "../../../../shared/node/host-root.ts";
import { type PathJob, pathJob } from "../../../paths/jobs-driver.ts";

export type MountState = "sound" | "full" | "silent";

export interface WatchedMount {
  readonly device: string;
  /** See `FaultyMount`. */
  readonly path: string;
  /** The path by which skepd reaches the task's own mount. */
  readonly entrance: string;
  readonly isServed: boolean;
  readonly isWritable: boolean;
}

/** The kernel's own file systems, such as /proc and /sys, are not among these. */
const DISK_TYPES = /^(ext[234]|xfs|btrfs|zfs|f2fs|bcachefs|vfat|exfat|ntfs3|fuseblk|tmpfs)$/;
/** A file system may refuse writes while it still counts a few free blocks. */
const FULL_BYTES = 64 * 1024;

/** Reads only the kernel's tables, so it does not hang. */
export async function watchedMountsOf(
  pid: number,
  mounts: readonly Mount[],
): Promise<readonly WatchedMount[]> {
  const ofTask = await readFile(`/proc/${pid}/mountinfo`, "utf8");
  const watched = mounts.flatMap(({ Type, Source, Target = "" }) => {
    const { device, point, type, options } = mountAround(ofTask, Target);
    const [isServed, isWritable] = [hasServer(type), options.includes("rw")];
    // A volume lies on the engine's disk, which has its own check. A socket takes no room.
    const mayFill =
      Type === "bind" && isWritable && DISK_TYPES.test(type) && !Target.endsWith(".sock");
    const mount = { device, point, source: Source || Target, isServed, isWritable };
    return point !== "/" && (isServed || mayFill) ? mount : [];
  });
  if (watched.length === 0) return [];
  const ofHost = await readFile(`/proc/${hostRoot() === "" ? "self" : 1}/mountinfo`, "utf8");
  return watched.map(({ point, source, ...mount }) => ({
    ...mount,
    path: pointOf(ofHost, mount.device, source) ?? source,
    entrance: `/proc/${pid}/root${point}`,
  }));
}

const { ENOTCONN, ECONNABORTED, ECONNREFUSED, EHOSTUNREACH, ESTALE, ETIMEDOUT, EIO } =
  constants.errno;
/** Node.js has no constant for this one, which SMB gives. */
const EHOSTDOWN = 112;
/** A soft mount, or FUSE without its program, fails instead of hanging. */
const NO_SERVER: ReadonlySet<number> = new Set([
  ...[ENOTCONN, ECONNABORTED, ECONNREFUSED, EHOSTUNREACH, EHOSTDOWN],
  ...[ESTALE, ETIMEDOUT, EIO],
]);

/** The kernel answers `stat` from its cache, but passes `statfs` on. That reads no file. */
async function stateAt(path: string): Promise<MountState> {
  try {
    const { blocks, bavail, bsize, files, ffree } = await statfs(path);
    const isFull = (blocks > 0 && bavail * bsize < FULL_BYTES) || (files > 0 && ffree === 0);
    return isFull ? "full" : "sound";
  } catch (error) {
    if (NO_SERVER.has(-((error as NodeJS.ErrnoException).errno ?? 0))) return "silent";
    throw error;
  }
}

const askServer: PathJob<string, MountState> = pathJob("ask a mount", stateAt);

/** Only a server can hang, so a local disk needs no helper process. */
export function stateOf(mount: WatchedMount, signal: AbortSignal): Promise<MountState> {
  return mount.isServed ? askServer(mount.entrance, signal) : stateAt(mount.entrance);
}
