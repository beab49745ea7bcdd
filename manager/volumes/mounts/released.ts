/** `skep volume leave` accepts beforehand that a service's next change leaves a storage behind. */

import type { MountRecord, Service } from "../../../shared/domain/objects.ts";
import { shownName } from "../../../shared/domain/volumes/folders.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { impliedRecords, ownRecords, withId, writeRecords } from "./records.ts";

/**
 * Returns a record for each service that has the storage, also for a removed one.
 * @param name a volume's name, a folder's path, or the name of a folder's home
 */
export function releasesOf(tx: ReadTx, name: string): readonly MountRecord[] {
  const implied = [...tx.all("service")].flatMap((service) => impliedRecords(tx, service));
  const stored = [...tx.all("mountRecord")].filter(({ state }) => ["kept", "left"].includes(state));
  return [...implied, ...stored]
    .filter((record) => record.name === name || shownName(record.name) === name)
    .map((record) => withId({ ...record, state: "released" }));
}

/** The check of mounts ends a service's records with its next change, whatever that leaves. */
export function release(tx: WriteTx, name: string): readonly MountRecord[] {
  const records = releasesOf(tx, name);
  writeRecords(tx, [], records);
  return records;
}

export function isReleased(tx: ReadTx, { name, service }: MountRecord): boolean {
  return tx
    .by("mountRecord", "storage", name)
    .some((one) => isRelease(one) && one.service === service);
}

/**
 * Returns the releases of the sharers that a deploy leaves as they are. They were given for the
 * deploy that ends the others, and must not pass a change months later.
 */
export function unusedReleases(
  tx: ReadTx,
  ended: readonly MountRecord[],
  unchanged: readonly Service[],
): readonly MountRecord[] {
  const names = new Set(ended.filter(isRelease).map(({ name }) => shownName(name)));
  if (names.size === 0) return [];
  return unchanged
    .flatMap((service) => ownRecords(tx, service))
    .filter((record) => isRelease(record) && names.has(shownName(record.name)));
}

function isRelease({ state }: MountRecord): boolean {
  return state === "released";
}
