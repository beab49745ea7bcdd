/** Tells from where a project was deployed before whether its folder has named the wrong stack. */

import { basename, dirname, join, resolve } from "node:path";
import type { Namesake, ProjectSource } from "../../../../shared/domain/api/stack.ts";
import { isSame } from "../../../../shared/util/is-same.ts";
import type { Facts } from "../../../api/project-rules.ts";

export interface Project {
  readonly source: ProjectSource;
  /** True if flags or the shell's `COMPOSE_FILE` have chosen the Compose files. */
  readonly hasFileFlags: boolean;
  /** Says whether this machine has the file, other than as a link into the project. */
  readonly hasFile: (path: string) => boolean;
}

/** Returns both lists if the stack would get the values of other files than last time. */
export function otherFiles(project: Project, last: ProjectSource): Facts["otherFiles"] {
  const { source, hasFileFlags, hasFile } = project;
  const pathsOf = (files: readonly string[]): readonly string[] =>
    files.map((file) => resolve(source.Folder, file));
  const both = (kind: "EnvFiles" | "ComposeFiles") => ({ last: last[kind], now: source[kind] });
  if (!isSame(pathsOf(last.EnvFiles), pathsOf(source.EnvFiles))) return both("EnvFiles");
  const [before, now] = [pathsOf(last.ComposeFiles), pathsOf(source.ComposeFiles)];
  const dropped = before.filter((path) => !now.includes(path));
  // A file that is gone was renamed or deleted. A pipe has no name to compare.
  if (before.length === 0 || now.length === 0 || !dropped.every(hasFile)) return undefined;
  // A new override file, or one more in the COMPOSE_FILE of `.env`, is an edit of the project.
  const isAdded = hasFileFlags && now.some((path) => !before.includes(path));
  return dropped.length > 0 || isAdded ? both("ComposeFiles") : undefined;
}

/**
 * True if the other stack has its name from a folder that had these files, and has them no more.
 * A folder that still has them is another checkout, which is meant as a stack of its own.
 */
export function hasLostItsFolder({ source, hasFile }: Project, other: Namesake): boolean {
  // Of a deploy before 0.7.0, the cluster knows the folder's name at most.
  const [first = `${other.Stack}/${source.ComposeFiles[0]}`] = other.Files;
  const folder = other.Source?.Folder ?? join(dirname(source.Folder), dirname(first));
  const [main = basename(first)] = other.Source?.ComposeFiles ?? [];
  const isNamedByFolder = stackNameOf(folder) === other.Stack;
  if (!isNamedByFolder || main !== source.ComposeFiles[0]) return false;
  const isThisFolder = source.FolderID !== undefined && source.FolderID === other.Source?.FolderID;
  const places = isThisFolder ? [folder] : placesAround(source.Folder, folder);
  return !places.some((place) => hasFile(join(place, main)));
}

/**
 * A repository may have several projects. Returns where a folder of another checkout may be in this
 * one: each end of its path, below `here` and each folder above it.
 */
function placesAround(here: string, folder: string): readonly string[] {
  const names = folder.split("/").filter(Boolean);
  const places = names.map((_, at) => join(here, ...names.slice(at)));
  return here === dirname(here) ? places : [...places, ...placesAround(dirname(here), folder)];
}

/** As Compose makes a project's name. */
function stackNameOf(folder: string): string {
  return basename(folder)
    .toLowerCase()
    .replace(/[^\w-]/g, "")
    .replace(/^[_-]+/, "");
}
