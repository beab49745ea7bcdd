/**
 * The leader asks a node whether a volume or a folder holds data: something that neither the
 * project's checkout nor the image is known to have supplied (manager/volumes/mounts/README.md).
 *
 * Each order has a key of its own. The node looks once, and answers under that key.
 */

import { boolean, choice, conform, integer, object, string } from "../../util/document.ts";
import { plainLine } from "../../util/plain-text.ts";
import type { CopySize } from "../objects.ts";
import type { Topic } from "../topic.ts";
import type { VolumeOwner } from "./volume-identity.ts";

export interface LookOrder {
  /** A volume's name, or the absolute path of a folder or file. */
  readonly storage: string;
  /** Empty, or with a leading slash. */
  readonly subpath: string;
  /** Files that were created after this time don't count. */
  readonly beforeMs?: number | undefined;
  /** The team that has the volume's name. It learns nothing of another's volume of that name. */
  readonly team?: VolumeOwner | undefined;
  /** Present for a folder. */
  readonly folder?: FolderFacts | undefined;
}

export interface FolderFacts {
  /** What the last task found there (volume-identity.ts). Empty unless the node is the home. */
  readonly identity: string;
  /** No task has written the folder before this time. */
  readonly sinceMs: number;
  /** The volume whose options bind the folder, if any. */
  readonly volume?: string | undefined;
  /** The path that the service now mounts in the folder's place. */
  readonly successor?: string | undefined;
  /** True once the change is stored. A folder that disappears after that was deleted on purpose. */
  readonly isLeft: boolean;
}

export interface Content {
  /**
   * - `none`: the storage holds no data.
   * - `absent`: the node has no such volume, or has never had such a folder.
   * - `missing`: a folder that may have held data is not at its path, as when a disk is not mounted.
   * - `unknown`: the node could not tell.
   */
  readonly kind: "none" | "data" | "absent" | "missing" | "unknown";
  /** With `data`: the size of the whole storage. */
  readonly size?: CopySize | undefined;
  /** True if the time ran out, so the storage is larger. */
  readonly isPartial?: boolean | undefined;
  /** With `data` in a project: a file that counts as data, relative to the project. */
  readonly example?: string | undefined;
  /** With `none`: the volume has an image's files. */
  readonly isSeeded?: true;
}

export const NONE: Content = { kind: "none" };
export const SEEDED: Content = { kind: "none", isSeeded: true };
export const UNKNOWN: Content = { kind: "unknown" };

/** A node that answers has a row with this key. */
export const CAN_LOOK = "can-look";
/** A node answers within this time. */
export const LOOK_TIMEOUT_MS = 7_000;
const MAX_EXAMPLE_LENGTH = 100;

const COUNT = integer(0, Number.MAX_SAFE_INTEGER);
const CONTENT = object({
  kind: choice("none", "data", "absent", "missing", "unknown"),
  // A Date can show every time up to this one.
  size: object({ bytes: COUNT, files: COUNT, lastWriteMs: integer(0, 8.64e15) }),
  isPartial: boolean,
  example: string,
  isSeeded: boolean,
});

function parseContent(document: unknown): Content {
  const { kind = "unknown", size, isPartial, example, isSeeded } = conform(document, CONTENT, "");
  if (kind === "none" && isSeeded) return SEEDED;
  if (kind !== "data") return { kind };
  const { bytes = 0, files = 0, lastWriteMs = 0 } = size ?? {};
  // Messages put backticks around commands, which a file's name must not imitate.
  const file = example && plainLine(example.replaceAll("`", "'"), MAX_EXAMPLE_LENGTH);
  return { kind, size: { bytes, files, lastWriteMs }, isPartial, example: file };
}

export const LOOKS: Topic<LookOrder, Content> = {
  name: "storage-looks",
  parseReport: parseContent,
  maxReports: 2_000,
};
