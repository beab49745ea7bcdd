/** Says what the leader keeps looking at after a change of mounts, and what follows from that. */

import type { MountRecord, Service } from "../../../shared/domain/objects.ts";
import { isOnNode } from "../../../shared/domain/task-state.ts";
import type { Content } from "../../../shared/domain/volumes/looks-topic.ts";
import { contains, sharesData, writtenBy } from "../../../shared/domain/volumes/storage.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { newCopy } from "../copies.ts";
import { VolumeView } from "../volume-view.ts";
import { keepersOf } from "./leaving.ts";
import { type Inquiry, tasksWith } from "./looks.ts";
import {
  describedBy,
  hasOwnData,
  ownRecords,
  reaches,
  usedHomeOf,
  withId,
  writeRecords,
} from "./records.ts";

/** Returns the records of the data that the service has left, or that had none at the first look. */
export function openRecords(tx: ReadTx, service: Service): readonly MountRecord[] {
  return ownRecords(tx, service)
    .filter(({ state }) => (state === "left" || state === "kept") && hasOwnData(service))
    .filter((record) => record.nodeIds !== undefined || !reaches(tx, service, record));
}

export interface SecondLook extends Inquiry {
  /** A task of the earlier spec may still write the storage. */
  readonly hasOldTask: boolean;
  readonly isKeptByOther: boolean;
}

/** Call it before the nodes are asked, so that their answers are newer than the old task's end. */
export function planSecondLook(tx: ReadTx, service: Service, record: MountRecord): SecondLook {
  const tasks = record.nodeIds === undefined ? tasksWith(tx, record) : [];
  const hasOldTask = tasks.some(isOnNode);
  // The next task may write the same storage at another path, and its files are not left behind.
  const isReused =
    record.state === "kept" && writtenBy(service).some((one) => sharesData(record, one));
  const endMs = tasks.reduce(
    (ms, { status }) => Math.max(ms, status.timestampMs),
    record.meta.updatedMs,
  );
  const isKeptByOther = keepersOf(tx, service, record).some((one) => wroteBefore(tx, one, record));
  const beforeMs = isReused ? endMs : undefined;
  return { service, record, isLeft: true, beforeMs, hasOldTask, isKeptByOther };
}

/** True if the service wrote the storage before the record was made, so the data were never left. */
function wroteBefore(tx: ReadTx, { id }: Service, record: MountRecord): boolean {
  return tx
    .by("task", "service", id)
    .filter(({ meta }) => meta.createdMs < record.meta.createdMs)
    .flatMap((task) => describedBy(tx, task) ?? [])
    .some((described) => writtenBy(described).some((storage) => contains(storage, record)));
}

export interface SecondLookFacts extends Pick<SecondLook, "hasOldTask" | "isKeptByOther"> {
  /** Undefined during a short doubt, as after an election. */
  readonly found: Content["kind"] | undefined;
}

/**
 * |   | first case that applies                               | the record |
 * |---|-------------------------------------------------------|------------|
 * | A | another service has kept writing the storage          | `ends`     |
 * | B | the storage holds data                                | `is-left`  |
 * | C | an old task may still write it, or the doubt is short | `stays`    |
 * | D | it holds no data                                      | `ends`     |
 * | E | the node cannot tell                                  | `is-left`  |
 */
export function decideSecondLook(facts: SecondLookFacts): "ends" | "stays" | "is-left" {
  const { found, hasOldTask, isKeptByOther } = facts;
  if (isKeptByOther) return "ends";
  if (found === "data") return "is-left";
  if (hasOldTask || found === undefined) return "stays";
  return found === "none" ? "ends" : "is-left";
}

/**
 * Returns the write that the nodes' answer calls for, if there is one.
 * @param copyId for the record of a volume that is to be deleted
 */
export function secondLookChange(
  look: SecondLook,
  found: SecondLookFacts["found"],
  copyId: string,
): ((tx: WriteTx) => void) | undefined {
  const { service, record } = look;
  const fate = decideSecondLook({ ...look, found });
  if (fate === "stays" || (fate === "is-left" && record.state === "left")) return undefined;
  return (tx) => {
    const isSameSpec = tx.get("service", service.id)?.specVersion === service.specVersion;
    if (!isSameSpec || tx.get("mountRecord", record.id) !== record) return;
    writeRecords(tx, [record], fate === "ends" ? [] : [withId({ ...record, state: "left" })]);
    const isWhole = record.subpath === "" && look.beforeMs === undefined && !look.hasOldTask;
    if (found === "none" && isWhole && record.origin === "image") deleteUnused(tx, record, copyId);
  };
}

/** The volumes of an image's `VOLUME` that updates have renewed would pile up. They hold no data. */
function deleteUnused(tx: WriteTx, { name }: MountRecord, id: string): void {
  const [view, home] = [VolumeView.of(tx), usedHomeOf(tx, { name })];
  const isNeeded =
    view.mountersOf(name).length > 0 ||
    view.usesOf(name).some(({ task }) => isOnNode(task)) ||
    tx.get("volumeBackup", name) !== undefined ||
    tx.by("volumeCopy", "volume", name).length > 0;
  if (home === undefined || isNeeded) return;
  const { nodeId, hostname, identity } = home;
  const copy = { id, volume: name, name, role: "other", nodeId, hostname, identity } as const;
  tx.create("volumeCopy", newCopy({ ...copy, fate: "delete" }, view.nodeOf));
}
