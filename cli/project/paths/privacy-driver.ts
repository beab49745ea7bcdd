/** Tells a private file from one that every user of the machine may read, as every role may read a config. */

import type { Stats } from "node:fs";
import { realpath, stat } from "node:fs/promises";
import { dirname } from "node:path";

/** True if others may not read this file, or not enter this folder. */
function hasPrivateMode(stats: Stats): boolean {
  return (stats.mode & (stats.isDirectory() ? 0o001 : 0o004)) === 0;
}

/** Follows links, and counts the folders above the path too. */
export async function isPrivatePath(given: string): Promise<boolean> {
  for (let path = await realpath(given); ; path = dirname(path)) {
    if (hasPrivateMode(await stat(path))) return true;
    if (path === dirname(path)) return false;
  }
}
