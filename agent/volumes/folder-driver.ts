/** The real `Disk`. It looks at a volume's folder as a whole, flushes it and moves it, in other processes. */

import { existsSync, readdirSync } from "node:fs";
import { access, constants, lstat, mkdir, rename, rm, rmdir, stat, statfs } from "node:fs/promises";
import { dirname } from "node:path";
import {
  isDraft,
  readFileIfAny,
  syncDirectory,
  writeFileAtomic,
} from "../../shared/node/atomic-file.ts";
import { unlessMissing } from "../../shared/node/optional-files.ts";
import { outputOf } from "../../shared/node/programs/run.ts";
import { isEmptyOrMissing } from "../paths/empty-folder-driver.ts";
import { type PathJob, pathJob } from "../paths/jobs-driver.ts";
import { reach } from "../paths/look-driver.ts";
import type { Disk } from "./disk.ts";
import { measure } from "./measure-driver.ts";
import { survey } from "./survey-driver.ts";

/** The id stays with a folder through renames and reboots. It is undefined for a missing one. */
export const folderIdOf: PathJob<string, string | undefined> = pathJob(
  "folder id",
  async (path: string) => {
    const stats = await stat(path, { bigint: true }).catch(unlessMissing);
    // File systems use an inode's number again.
    return stats && `${stats.ino}:${stats.birthtimeNs}`;
  },
);

export const fileSystemOf: PathJob<string, { readonly type: number; readonly freeBytes: number }> =
  pathJob("file system", async (path: string) => {
    const { type, bavail, bsize } = await statfs(path);
    return { type, freeBytes: bavail * bsize };
  });

/** The copies that skepd deletes when their disk fills, such as the mirrors of backups. */
export const SPARE_COPIES: Set<{ readonly device: number; readonly bytes: number }> = new Set();

export const deviceOf: PathJob<string, number> = pathJob(
  "device",
  async (path: string) => (await stat(path)).dev,
);

/** Returns how many bytes fit on the path's disk, once the spare copies have given way. */
export async function roomAt(path: string, signal?: AbortSignal): Promise<number> {
  const own = await deviceOf(path, signal);
  const { freeBytes } = await fileSystemOf(path, signal);
  const spare = [...SPARE_COPIES].filter(({ device }) => device === own);
  return spare.reduce((sum, { bytes }) => sum + bytes, freeBytes);
}

const measureFolder = pathJob("measure", ([path, maxFiles]: readonly [string, number], signal) =>
  measure(path, maxFiles, signal),
);

const moveFolder = pathJob("move a folder", async ([from, to]: readonly [string, string]) => {
  // The operator may have moved a volume and left a link, which can't replace a folder.
  if ((await lstat(from)).isSymbolicLink()) await rmdir(to).catch(unlessMissing);
  await rename(from, to);
  await syncDirectory(dirname(to));
  await syncDirectory(dirname(from));
});

export const HOST_DISK: Disk = {
  reach,
  requireAccess: pathJob("access", (path: string) => access(path, constants.R_OK | constants.W_OK)),
  freeBytes: roomAt,
  folderIdOf,
  createdMsOf: pathJob("creation time", async (path: string) => {
    return (await stat(path).catch(unlessMissing))?.birthtimeMs;
  }),
  isEmpty: isEmptyOrMissing,
  measure: (path, maxFiles, signal) => measureFolder([path, maxFiles], signal),
  survey: pathJob("survey", survey),
  makeFolder: pathJob("make a folder", async (path: string) => {
    await mkdir(path, { recursive: true, mode: 0o755 });
  }),
  moveFolder: (from, to) => moveFolder([from, to]),
  flush,
  readText: readFileIfAny,
  async writeText(path, text) {
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await writeFileAtomic(path, text, 0o600);
  },
  async removeFile(path) {
    await rm(path, { force: true });
    await syncDirectory(dirname(path)).catch(unlessMissing);
  },
  namesIn: (path) => (existsSync(path) ? readdirSync(path).filter((name) => !isDraft(name)) : []),
};

/** Writes all changes of the folder's file system to its disk, including those made by `mmap`. */
export async function flush(path: string, signal: AbortSignal): Promise<void> {
  await outputOf(["sync", "-f", "--", path], { signal });
}
