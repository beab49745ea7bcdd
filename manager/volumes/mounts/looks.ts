/** Says which nodes to ask about a record's data, and what their answers mean together. */

import type { MountRecord, Service, Task } from "../../../shared/domain/objects.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { overlap, parseFolderName, shownName } from "../../../shared/domain/volumes/folders.ts";
import {
  type Content,
  type FolderFacts,
  type LookOrder,
  NONE,
  UNKNOWN,
} from "../../../shared/domain/volumes/looks-topic.ts";
import {
  isSamePlace,
  storageAt,
  storagesOf,
  writtenBy,
} from "../../../shared/domain/volumes/storage.ts";
import { EXTERNAL } from "../../../shared/domain/volumes/volume-identity.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { answerTo } from "../../judge/inquiry.ts";
import { mountersOfNames } from "../../store/mounters.ts";
import { ownerOfVolume } from "../../store/owners.ts";
import type { ReadTx } from "../../store/types.ts";
import type { DutyView, ViewReader } from "../../topics/duty-views.ts";
import { isChanged } from "../deletion.ts";
import { hasRun } from "../home.ts";
import { volumeOwnerOn } from "../owner.ts";
import { isUnderWay } from "../under-way.ts";
import { describedBy, usedHomeOf } from "./records.ts";

export interface Look {
  readonly nodeId: NodeId;
  readonly order: LookOrder;
}

export interface StorageLooks {
  /** Resolves within seconds, with `unknown` if the node does not answer. */
  ask(look: Look): Promise<Content>;
  /** What the nodes last said of data that are left or split. */
  lastContentOf(record: MountRecord): Content | undefined;
}

export const STORAGE_LOOKS: DutyView<StorageLooks> = { name: "storage looks" };

/** For a client's write. */
export function lookInto(views: ViewReader, look: Look): Content {
  const nodes = views.read(STORAGE_LOOKS);
  if (nodes === undefined) return UNKNOWN;
  const key = JSON.stringify(look);
  return answerTo(views, { kind: "look", key, ask: () => nodes.ask(look), silence: UNKNOWN });
}

export interface Inquiry {
  /** The service that goes on without the data. */
  readonly service: Service;
  readonly record: MountRecord;
  /** True once the change is stored. */
  readonly isLeft: boolean;
  readonly beforeMs?: number | undefined;
}

export function looksFor(tx: ReadTx, inquiry: Inquiry): readonly Look[] {
  const own = looksAt(tx, inquiry);
  const { state, nodeIds } = inquiry.record;
  if (own.length === 0 || state === "split" || nodeIds !== undefined) return own;
  const others = hasPlainName(inquiry) ? [] : otherSlotsOf(tx, inquiry.record);
  return [...own, ...others.flatMap((record) => looksAt(tx, { ...inquiry, record }))];
}

/** Returns none for a share, which a node has mounted only while a task runs. */
function looksAt(tx: ReadTx, inquiry: Inquiry): readonly Look[] {
  const { record, beforeMs } = inquiry;
  const { name, device, subpath } = record;
  const isShare = device
    ? !device.startsWith("/")
    : tx.get("volumeHome", name)?.identity === EXTERNAL;
  if (isShare) return [];
  return holdersOf(tx, record).map((nodeId) => {
    const folder = device === undefined ? undefined : folderFacts(tx, inquiry, device, nodeId);
    const team = volumeOwnerOn(tx, name, nodeId);
    return { nodeId, order: { storage: device ?? name, subpath, beforeMs, team, folder } };
  });
}

/** The home comes first. Without one, any node may have had a task. */
function holdersOf(tx: ReadTx, record: MountRecord): readonly NodeId[] {
  if (record.nodeIds !== undefined) return record.nodeIds;
  const home = usedHomeOf(tx, record);
  if (home === undefined) return Array.from(tx.all("node"), ({ id }) => id);
  const others = [
    ...tx.by("volumeCopy", "volume", record.name).filter(({ role }) => role === "other"),
    ...tasksWith(tx, record).filter(hasRun),
    ...(home.former?.nodeId ? [home.former] : []),
  ];
  return [...new Set([home, ...others].map(({ nodeId }) => nodeId))];
}

function folderFacts(
  tx: ReadTx,
  { service, record, isLeft }: Inquiry,
  path: string,
  nodeId: NodeId,
): FolderFacts {
  const home = usedHomeOf(tx, record);
  // A home is made before its first task starts, and outlives its service.
  const firstUses = [...tx.all("volumeHome")].flatMap(({ id, meta }) => {
    const folder = parseFolderName(id);
    return folder?.writes && overlap(folder.path, path) ? meta.createdMs : [];
  });
  const next = storagesOf(service).find(({ target }) => target === record.target);
  const nextNode = next && (tx.get("volumeHome", next.name)?.nodeId ?? next.local?.folder?.Node);
  const isSuccessor =
    nextNode === nodeId && next?.local?.folder && next.device !== path && record.subpath === "";
  return {
    identity: home?.nodeId === nodeId ? home.identity : "",
    sinceMs: Math.min(home?.meta.createdMs ?? record.sinceMs, ...firstUses),
    volume: parseFolderName(record.name) ? undefined : record.name,
    successor: isSuccessor ? next.device : undefined,
    isLeft,
  };
}

/** Returns the tasks that have the data where the record has them, also of a removed service. */
export function tasksWith(tx: ReadTx, record: MountRecord): readonly Task[] {
  const names = [...new Set([record.service, record.writer])];
  const services = names.flatMap((name) => tx.by("service", "name", name));
  const isWriterGone = !services.some(({ meta }) => meta.createdMs === record.sinceMs);
  const tasks = isWriterGone
    ? [...tx.all("task")].filter(({ serviceName }) => names.includes(serviceName))
    : services.flatMap(({ id }) => tx.by("task", "service", id));
  return tasks.filter((task) => {
    const described = describedBy(tx, task);
    if (described === undefined) return true;
    if (record.needsImage && imageOf(described.spec) !== record.image) return false;
    const there = storageAt(storagesOf(described), record.target);
    return there?.name === record.name && isSamePlace(record, there);
  });
}

/**
 * |   | first case that applies                                            | content   |
 * |---|--------------------------------------------------------------------|-----------|
 * | A | a node has found data                                              | `data`    |
 * | B | a node misses the folder, or could not tell                        | as it says |
 * | C | the storage is a share, or data may be where no node was asked     | `unknown` |
 * | D | no node has the folder, or the home lacks what may still come back | `missing` |
 * | E | anything else                                                      | `none`    |
 *
 * @param answers in the order of `looksFor`
 */
export function contentFrom(tx: ReadTx, record: MountRecord, answers: readonly Content[]): Content {
  const decisive =
    answers.find(({ kind }) => kind === "data") ??
    answers.find(({ kind }) => kind === "missing" || kind === "unknown");
  if (decisive !== undefined) return decisive;
  if (answers.length === 0 || mayBeElsewhere(tx, record, answers[0])) return UNKNOWN;
  const isLost = usedHomeOf(tx, record)
    ? answers[0]?.kind === "absent" && mayComeBack(tx, record)
    : record.device !== undefined && answers.every(({ kind }) => kind === "absent");
  return isLost ? { kind: "missing" } : NONE;
}

/** Volumes of the same name on other nodes don't count, because those nodes have found no data. */
function mayComeBack(tx: ReadTx, { name }: MountRecord): boolean {
  return (
    parseFolderName(name) !== undefined ||
    tx.get("volumeBackup", name) !== undefined ||
    tx.by("volumeMove", "volume", name).length > 0
  );
}

/** If the home has only an image's files, so has the copy that a move has left. */
function mayBeElsewhere(tx: ReadTx, { name }: MountRecord, atHome: Content | undefined): boolean {
  const copies = tx
    .by("volumeCopy", "volume", name)
    .filter((copy) => !atHome?.isSeeded || copy.holder === undefined || isChanged(copy));
  return (
    copies.some(({ role, size }) => role !== "other" && size?.files !== 0) ||
    tx.by("volumeMove", "volume", name).some(isUnderWay)
  );
}

/** True if the service's specs show that a 1 in the storage's name is no slot. */
function hasPlainName({ service, record }: Inquiry): boolean {
  const { id, spec, previousSpec = {} } = service;
  const mounts = [spec, previousSpec]
    .flatMap((one) => writtenBy({ id, spec: one }))
    .filter(({ name }) => name === record.name);
  return mounts.length > 0 && mounts.every(({ local }) => local?.perSlot === false);
}

/** A record has the name of the first slot's storage, and stands for those of all slots. */
function otherSlotsOf(tx: ReadTx, record: MountRecord): readonly MountRecord[] {
  const { name, device } = record;
  const ends = [...name.matchAll(/1/g)].map(
    ({ index }) => [name.slice(0, index), name.slice(index + 1)] as const,
  );
  if (ends.length === 0) return [];
  const differsInSlot = (other: string): boolean =>
    ends.some(
      ([head, tail]) =>
        other.startsWith(head) &&
        other.endsWith(tail) &&
        /^\d+$/.test(other.slice(head.length, other.length - tail.length)),
    );
  const isOwnMount = (other: string): boolean =>
    tx.by("mountRecord", "storage", other).length > 0 ||
    mountersOfNames(tx, [other]).some((one) =>
      writtenBy(one).some((mount) => mount.name === other),
    );
  return [...tx.all("volumeHome")]
    .filter(({ id }) => id !== name && differsInSlot(id) && !isOwnMount(id))
    .filter(({ id }) => ownerOfVolume(tx, id) === ownerOfVolume(tx, name))
    .map(({ id }) => ({ ...record, name: id, ...(device && { device: shownName(id) }) }))
    .filter((other) => usedHomeOf(tx, other));
}
