/**
 * A read-only folder reaches its tasks as a gzipped tar archive in configs. The reference to its
 * first part has the folder's target, and a mode that says "directory". That is Go's `os.ModeDir`,
 * so the docker CLI keeps it in an update.
 */
import type { Label } from "../labels/service-labels.ts";
import type { ConfigReference, FileTarget } from "../spec.ts";

const DIRECTORY = 2 ** 31;
const PART = "/.skep-part-";

/** Each task has a copy of its own in memory. */
export const MAX_FOLDER_BYTES = 16_000_000;
export const MAX_FOLDER_ENTRIES = 5_000;

/** Nodes go by the references. The label keeps the cluster from going back to a release that can't. */
export const FOLDERS_LABEL: Label<readonly string[]> = {
  name: "skep.copied-folders",
  expected: "absolute paths, separated by commas",
  examples: ["/srv,/etc/nginx/conf.d"],
  parse: (text) => (text.startsWith("/") ? text.split(/,(?=\/)/) : undefined),
  about:
    "Names the targets of the [folders that were copied](../guides/compose.md#paths) from the project. `skep up` sets it.",
};

export function isFolderMode(mode = 0): boolean {
  return mode >= DIRECTORY;
}

/** @param at counts from 0 */
export function partTarget(target: string, at: number): Pick<FileTarget, "Name" | "Mode"> {
  return { Name: at === 0 ? target : `${target}${PART}${at}`, Mode: DIRECTORY + 0o755 };
}

export function isLaterPart(file: FileTarget | undefined): boolean {
  return isFolderMode(file?.Mode) && file?.Name?.includes(PART) === true;
}

/** Returns the references to the folder at this target in their order, or none. */
export function partsAt(
  references: readonly ConfigReference[],
  target: string,
): readonly ConfigReference[] {
  const parts: ConfigReference[] = [];
  for (;;) {
    const { Name } = partTarget(target, parts.length);
    const part = references.find(({ File }) => File?.Name === Name && isFolderMode(File?.Mode));
    if (part === undefined) return parts;
    parts.push(part);
  }
}
