/** Says what this machine has at a path, after all symbolic links. */

import type { BigIntStats } from "node:fs";
import { opendir, readFile, realpath, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { isOnSharedFileSystem } from "../domain/volumes/mount-table.ts";
import type { PathReport } from "../domain/volumes/path-report.ts";
import { followLinks } from "./host-root.ts";
import { Slots } from "./slots.ts";
import { untilAborted } from "./until-aborted.ts";

export interface SeenPath extends PathReport {
  /** Tells a folder from a later one at the same path. A file system may reuse the inode at once. */
  readonly birth: string;
}

const NOTHING = { HasContent: false, IsShared: false, Stamp: "", birth: "" } as const;

export const UNKNOWN_PATH: SeenPath = { ...NOTHING, Kind: "unknown" };

/** A dead NFS server blocks the thread that asks, and Node.js has only four for all files. */
const THREAD = new Slots(1);

/** For the CLI. skepd looks through a helper (agent/paths). */
export function lookAtPath(path: string, signal: AbortSignal): Promise<SeenPath> {
  return untilAborted(
    THREAD.run(signal, () => look("", path)),
    signal,
  );
}

/** @param root precedes each path of the machine; see host-root.ts */
export async function seePath(root: string, path: string): Promise<SeenPath> {
  return look(root, await followLinks(root, path));
}

async function look(root: string, path: string): Promise<SeenPath> {
  try {
    const stats = await stat(root + path, { bigint: true });
    const Kind = stats.isDirectory() ? "folder" : stats.isFile() ? "file" : "other";
    const HasContent = Kind !== "folder" || (await hasEntries(root + path));
    // Opening the folder comes first, because it triggers an automount.
    const IsShared = await isShared(root, path);
    const birth = `${stats.ino}-${stats.birthtimeNs}`;
    return { Kind, HasContent, IsShared, Stamp: await stampOf(stats, IsShared), birth };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EACCES" || code === "ELOOP" || code === "ENAMETOOLONG") return UNKNOWN_PATH;
    if (code !== "ENOENT" && code !== "ENOTDIR") throw error;
    return { ...NOTHING, Kind: "missing", IsShared: (await look(root, dirname(path))).IsShared };
  }
}

/** A folder that this user may not read belongs to somebody who uses it, such as a database. */
async function hasEntries(path: string): Promise<boolean> {
  try {
    const folder = await opendir(path);
    return await folder
      .read()
      .then(Boolean)
      .finally(() => folder.close());
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EACCES") return true;
    throw error;
  }
}

async function isShared(root: string, path: string): Promise<boolean> {
  if (root !== "") return isOnSharedFileSystem(await kernelText("/proc/1/mountinfo"), path);
  return isOnSharedFileSystem(await kernelText("/proc/self/mountinfo"), await realpath(path));
}

/** Machines from one disk image have equal inodes, so a local folder's stamp names the boot too. */
async function stampOf({ dev, ino, birthtimeNs }: BigIntStats, shared: boolean): Promise<string> {
  if (shared) return `shared ${ino}`;
  const boot = (await kernelText("/proc/sys/kernel/random/boot_id")).trim();
  return `${boot} ${dev} ${ino} ${birthtimeNs}`;
}

/** Returns nothing on systems without /proc, such as the CLI's on a Mac. */
function kernelText(path: string): Promise<string> {
  return readFile(path, "utf8").catch(() => "");
}
