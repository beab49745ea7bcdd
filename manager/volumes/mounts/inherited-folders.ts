/**
 * Finds the folders that a renamed service goes on with. The home of a folder has the name of its
 * service, so after a rename only a mount record leads to that home.
 */

import type { MountRecord } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { parseFolderName } from "../../../shared/domain/volumes/folders.ts";
import { cached } from "../../../shared/util/cached.ts";
import { deleteFrom } from "../../../shared/util/delete-from.ts";

export function isInheritedFolder({ state, name }: MountRecord, heir = ""): boolean {
  const folder = parseFolderName(name);
  return state === "kept" && folder !== undefined && folder.service !== heir;
}

export class InheritedFolders {
  /** The names of the homes, by the service's name and the record's id. */
  readonly #homes = new Map<string, Map<string, string>>();

  /** @param record undefined if it is removed */
  put({ id, service }: MountRecord, record: MountRecord | undefined): void {
    if (record && isInheritedFolder(record, service))
      cached(this.#homes, service, () => new Map()).set(id, record.name);
    else deleteFrom(this.#homes, service, id);
  }

  of({ Name = "" }: ServiceSpec): Iterable<string> {
    return this.#homes.get(Name)?.values() ?? [];
  }
}
