/** The real `Disk`. It looks at a volume's folder as a whole, flushes it and moves it. */

import { existsSync, readdirSync } from "node:fs";
import {
  access,
  constants,
  lstat,
  mkdir,
  opendir,
  rename,
  rm,
  rmdir,
  stat,
  statfs,
} from "node:fs/promises";
import { dirname } from "node:path";
import { readFileIfAny, syncDirectory, writeFileAtomic } from "../../shared/node/atomic-file.ts";
import { followLinks } from "../../shared/node/host-root.ts";
import { outputOf } from "../programs/run-driver.ts";
import type { Disk } from "./disk.ts";
import { measure } from "./measure-driver.ts";

export const HOST_DISK: Disk = {
  reach: async (root, hostPath) => root + (await followLinks(root, hostPath)),
  requireAccess: (path) => access(path, constants.R_OK | constants.W_OK),
  async freeBytes(path) {
    const { bavail, bsize } = await statfs(path);
    return bavail * bsize;
  },
  folderIdOf,
  isEmpty,
  measure,
  async makeFolder(path) {
    await mkdir(path, { recursive: true, mode: 0o755 });
  },
  moveFolder,
  flush,
  readText: readFileIfAny,
  async writeText(path, text) {
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await writeFileAtomic(path, text, 0o600);
  },
  removeFile: (path) => rm(path, { force: true }),
  namesIn: (path) => (existsSync(path) ? readdirSync(path) : []),
};

function unlessMissing(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
  throw error;
}

/** The id stays with a folder through renames and reboots. It is undefined for a missing one. */
export async function folderIdOf(path: string): Promise<string | undefined> {
  const stats = await stat(path, { bigint: true }).catch(unlessMissing);
  // File systems use an inode's number again.
  return stats && `${stats.ino}:${stats.birthtimeNs}`;
}

/** A missing folder is empty too. */
export async function isEmpty(path: string): Promise<boolean> {
  const folder = await opendir(path).catch(unlessMissing);
  try {
    return ((await folder?.read()) ?? null) === null;
  } finally {
    await folder?.close();
  }
}

/** Writes all changes of the folder's file system to its disk, including those made by `mmap`. */
export async function flush(path: string, signal: AbortSignal): Promise<void> {
  await outputOf(["sync", "-f", "--", path], { signal });
}

async function moveFolder(from: string, to: string): Promise<void> {
  // The operator may have moved a volume and left a link, which can't replace a folder.
  if ((await lstat(from)).isSymbolicLink()) await rmdir(to).catch(unlessMissing);
  await rename(from, to);
  await syncDirectory(dirname(to));
  await syncDirectory(dirname(from));
}
