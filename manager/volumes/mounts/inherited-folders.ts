/**
 * Finds the folders that a renamed service goes on with. The home of a folder has the name of its
 * service, so after a rename only a mount record leads to that home.
 */

import type { MountRecord, Service } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { parseFolderName } from "../../../shared/domain/volumes/folders.ts";
import { type Storage, storagesOf } from "../../../shared/domain/volumes/storage.ts";
import { cached } from "../../../shared/util/cached.ts";
import { deleteFrom } from "../../../shared/util/delete-from.ts";
import type { ReadTx } from "../../store/types.ts";
import { reaches, usedHomeOf } from "./records.ts";

export function isInheritedFolder({ state, name }: MountRecord, heir = ""): boolean {
  const folder = parseFolderName(name);
  return state === "kept" && folder !== undefined && folder.service !== heir;
}

/** Returns the record of the home that the folder had under the service's former name. */
export function inheritedRecordOf(
  tx: ReadTx,
  service: Service,
  { device }: Storage,
  records: readonly MountRecord[],
): MountRecord | undefined {
  return records
    .filter((record) => record.device === device && isInheritedFolder(record, service.spec.Name))
    .find((record) => usedHomeOf(tx, record) && reaches(tx, service, record));
}

/** Like `storagesOf`, but a written folder without a home has the name of the one it inherits. */
export function storagesByHome(
  tx: ReadTx,
  service: Service,
  records: readonly MountRecord[],
): readonly Storage[] {
  return storagesOf(service).map((storage) => {
    const inherited = storage.writes && inheritedRecordOf(tx, service, storage, records);
    return inherited && !usedHomeOf(tx, storage) ? { ...storage, name: inherited.name } : storage;
  });
}

export class InheritedFolders {
  /** The records of folders, by the service's name and the record's id. */
  readonly #records = new Map<string, Map<string, MountRecord>>();

  /** @param record undefined if it is removed */
  put({ id, service }: MountRecord, record: MountRecord | undefined): void {
    if (record && parseFolderName(record.name))
      cached(this.#records, service, () => new Map()).set(id, record);
    else deleteFrom(this.#records, service, id);
  }

  /** Returns the names of the homes, without those whose split is accepted. */
  of({ Name = "" }: ServiceSpec): readonly string[] {
    const records = [...(this.#records.get(Name)?.values() ?? [])];
    return records
      .flatMap((record) => (isInheritedFolder(record, Name) ? record.name : []))
      .filter((home) => !records.some(({ state, name }) => state === "split" && name === home));
  }
}
