/**
 * Decides what it means that a folder is not at its path, or that an empty one has taken its place.
 *
 * |   | the folder                                                               | content   |
 * |---|--------------------------------------------------------------------------|-----------|
 * | A | was there when the service left it, and has been deleted since           | `none`    |
 * | B | was in a project that is still there, and had supplied files at most     | `none`    |
 * | C | is a source file of such a project by its name, and the node has no note | `none`    |
 * | D | was never on this node, as far as anybody knows                          | `absent`  |
 * | E | is anything else                                                         | `missing` |
 */
import type { Content, FolderFacts } from "../../../../shared/domain/volumes/looks-topic.ts";
import type { Survey } from "../../../volumes/disk.ts";
import type { FolderNote } from "../../../volumes/records-driver.ts";
import { isSource } from "../../../volumes/supplied.ts";

/** A bare `config` or `html` is usually a folder, in which many images keep their data. */
const FILE_NAME = /([^/]\.\w+|\.env|file)$/;

export function judgeMissing(
  { identity, sinceMs, isLeft }: FolderFacts,
  note: FolderNote | undefined,
  { device, renamedTo, projectPath }: Survey,
): Content["kind"] {
  const isInProject = projectPath !== undefined;
  if (note === undefined) {
    if (isInProject && isSource(projectPath) && FILE_NAME.test(projectPath)) return "none";
    return identity === "" ? "absent" : "missing";
  }
  // The place of a disk that is not mounted is on another device.
  if (device !== note.device) return "missing";
  const isDeleted = isLeft && note.wasFound && renamedTo === undefined;
  const wasSupplied = note.suppliedMs !== undefined && note.suppliedMs < sinceMs;
  return isDeleted || (isInProject && wasSupplied) ? "none" : "missing";
}
