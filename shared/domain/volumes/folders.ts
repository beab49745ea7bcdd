/**
 * Names the folders of bind mounts that get a home, as volumes do. A writable file counts as a
 * folder too.
 *
 * Each service has a home of its own for a path, because two services that constraints keep apart
 * mean two folders by `/srv/data`. The scheduler brings the others together.
 */

import { isObject, jsonIn } from "../../util/json.ts";
import { isInFolder, plainPath } from "../../util/plain-path.ts";
import type { Label } from "../labels/service-labels.ts";

/** What the deploy found at the source of a bind mount. */
export interface PathNote {
  /** The id of the node that has the path. That node is the first home. */
  readonly Node?: string;
  /** Other nodes may have the path too, so a task that can't run at the home tries them. */
  readonly Found?: boolean;
  /** The SHA-256 of a file that stays a bind mount until it changes. Only the CLI reads it. */
  readonly Digest?: string;
}

export type PathNotes = Readonly<Record<string, PathNote>>;

const NOTE_FIELDS: Readonly<Record<string, (value: unknown) => boolean>> = {
  Node: (value) => typeof value === "string" && /^[a-zA-Z0-9]{1,64}$/.test(value),
  Found: (value) => typeof value === "boolean",
  Digest: (value) => typeof value === "string",
};

export const PATHS_LABEL: Label<PathNotes> = {
  name: "skep.paths",
  expected: 'JSON like {"/srv/data":{"Node":"NODE_ID"}}',
  examples: ['{"/srv/data":{"Node":"x7k2m9q4w1e8r5t3y6u0i2o4p"}}'],
  parse: parseNotes,
  about:
    "Says [which node has the source of a bind mount](../guides/volumes.md#folders). `skep up` sets it.",
};

function parseNotes(text: string): PathNotes | undefined {
  const notes = jsonIn(text);
  const isNote = (note: unknown): boolean =>
    isObject(note) &&
    Object.entries(note).every(
      ([field, value]) => Object.hasOwn(NOTE_FIELDS, field) && NOTE_FIELDS[field]?.(value),
    );
  const isValid =
    isObject(notes) &&
    Object.entries(notes).every(([path, note]) => path.startsWith("/") && isNote(note));
  return isValid ? (notes as PathNotes) : undefined;
}

/** A folder with nothing but these files counts as empty. */
export const PLACEHOLDERS: readonly string[] = [".gitkeep", ".keep", ".gitignore", ".DS_Store"];

export function isAtOrIn(path: string, folder: string): boolean {
  return plainPath(path) === plainPath(folder) || isInFolder(path, folder);
}

export function overlap(a: string, b: string): boolean {
  return isAtOrIn(a, b) || isAtOrIn(b, a);
}

export interface FolderName {
  readonly service: string;
  readonly path: string;
  readonly writes: boolean;
}

/** The name of a folder's home, like `shop_db:/srv/pg`. No volume's name has a slash. */
export function folderName({ service, path, writes }: FolderName): string {
  return `${service}${writes ? "" : ":ro"}:${plainPath(path)}`;
}

/** Returns undefined for the name of a volume. */
export function parseFolderName(name: string): FolderName | undefined {
  const [, service = "", readOnly, path] = /^([^:/]*)(:ro)?:(\/.*)$/s.exec(name) ?? [];
  return path === undefined ? undefined : { service, path, writes: readOnly === undefined };
}

/** True for a path, and for the name of a folder's home. */
export function meansFolder(typed: string): boolean {
  return typed.startsWith("/") || parseFolderName(typed) !== undefined;
}

/** What users read and type: a volume's name, or a folder's path. */
export function shownName(name: string): string {
  return parseFolderName(name)?.path ?? name;
}

/** Returns `volume data` or `folder /srv/pg`. */
export function titleOf(name: string): string {
  return `${meansFolder(name) ? "folder" : "volume"} ${shownName(name)}`;
}
