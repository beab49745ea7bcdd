/** Finds the folders that a process task must be given to run this machine's Node.js. */
import { dirname, normalize } from "node:path";
import { isShared } from "../../agent/runtime/process/unseen-files.ts";

const SEEN_BY_TASKS = /^\/(?:s?bin|lib\w*|usr|etc|opt)\//;

/**
 * Prefers the folder that holds the whole installation, such as conda's prefix or /nix/store: its
 * libraries may be links into other folders of it.
 */
export function libraryFolders(program: string, libraries: readonly string[]): readonly string[] {
  const unseen = libraries.map((path) => normalize(path)).filter((one) => !SEEN_BY_TASKS.test(one));
  const folders = unseen.map((library) => {
    let common = dirname(library);
    while (common !== "/" && !program.startsWith(`${common}/`)) common = dirname(common);
    return isShared(common) ? dirname(library) : common;
  });
  const isCovered = (folder: string): boolean =>
    folders.some((one) => folder.startsWith(`${one}/`));
  return [...new Set(folders)].filter((folder) => !isCovered(folder));
}
