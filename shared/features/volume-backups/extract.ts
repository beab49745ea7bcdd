/**
 * `skep volume extract`: a client gets this path, and the manager posts an order to the same
 * path of a node. Both answers are a line of JSON, and then a file's bytes or a folder's tar archive.
 */
import { refuse, show } from "../../util/document.ts";
import type { RepositoryAccess } from "./repository.ts";

export const EXTRACT_PATH = "/skep/v1/volumes/extract";
const MAX_PATH_LENGTH = 4_096;

export interface ExtractOrder {
  readonly access: RepositoryAccess;
  readonly snapshot: string;
  /** As `namesIn` returns them. */
  readonly names: readonly string[];
}

/** The answer's first line. */
export interface ExtractHead {
  readonly type: "file" | "dir";
  /** In the snapshot, and without a first slash. The names in a folder's archive begin with it. */
  readonly path: string;
  readonly size: number;
  readonly mode: number;
  readonly changedMs: number;
}

/** Splits a path below a volume's top. The top itself has no names. */
export function namesIn(path: string): readonly string[] {
  const names = path.split("/").filter((name) => name !== "" && name !== ".");
  if (path === "" || path.length > MAX_PATH_LENGTH || path.includes("\0") || names.includes(".."))
    refuse("Path", `${show(path)}: expected a path below the volume's top, without ".."`);
  return names;
}
