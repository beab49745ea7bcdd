/** Tells a private file from one that every user of the machine may read, as every role may read a config. */

import type { Stats } from "node:fs";
import { realpath, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { isAtOrIn } from "../../../shared/domain/volumes/folders.ts";

/** True if others may not read this file, or not enter this folder. */
function hasPrivateMode(stats: Stats): boolean {
  return (stats.mode & (stats.isDirectory() ? 0o001 : 0o004)) === 0;
}

/**
 * Follows links, and counts the folders above the path too.
 * @param project if given, the folders that hold it don't count, such as a private home folder
 */
export async function isPrivatePath(given: string, project?: string): Promise<boolean> {
  const beside = project === undefined ? undefined : await realpath(project);
  for (let path = await realpath(given); ; path = dirname(path)) {
    if (beside !== undefined && isAtOrIn(beside, path)) return false;
    if (hasPrivateMode(await stat(path))) return true;
    if (path === dirname(path)) return false;
  }
}
