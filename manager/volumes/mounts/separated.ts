/** Finds the data that a service runs without, although nobody has accepted that. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type {
  MountRecord,
  Node,
  Service,
  Task,
  VolumeHome,
} from "../../../shared/domain/objects.ts";
import { isOnNode } from "../../../shared/domain/task-state.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { hasRun, isAt, isReachable } from "../home.ts";
import { storagesByHome } from "./inherited-folders.ts";
import { NO_LISTS, type VolumeLists } from "./lists.ts";
import {
  exists,
  finds,
  givesUp,
  hasOwnData,
  isSameData,
  mayKnow,
  newRecord,
  ownRecords,
  reaches,
  usedHomeOf,
  withId,
  writeRecords,
} from "./records.ts";
import { splitHomeOf } from "./splits.ts";

export interface Split {
  /** The record that accepts the split. */
  readonly record: MountRecord;
  readonly home: VolumeHome;
  /** The running tasks that lack the data. */
  readonly tasks: readonly Task[];
}

function recordsIn(tx: ReadTx, service: Service, state: MountRecord["state"]): MountRecord[] {
  return ownRecords(tx, service).filter((one) => one.state === state);
}

function runningTasks(tx: ReadTx, { id }: Service): readonly Task[] {
  return tx.by("task", "service", id).filter((task) => isOnNode(task) && hasRun(task));
}

/** It reads no node's list, which may be old. The record of deleted data ends by a fresh one. */
export function leftDataOf(tx: ReadTx, service: Service): readonly MountRecord[] {
  const records = recordsIn(tx, service, "left");
  if (records.length === 0) return [];
  const tasks = runningTasks(tx, service);
  const isMissed = (record: MountRecord): boolean => {
    const { nodeIds } = record;
    if (nodeIds === undefined) return !reaches(tx, service, record);
    const places = [...tasks, usedHomeOf(tx, record) ?? []].flat();
    return !finds(service, record) || places.some(({ nodeId }) => !nodeIds.includes(nodeId));
  };
  return records.filter(
    (one) => !givesUp(service, one) && isMissed(one) && exists(tx, NO_LISTS, one),
  );
}

/** Asks the node for its list, and is true once that has come. */
type IsFresh = (nodeId: NodeId) => boolean;

/** The list that a node brings to a new leader may be older than a volume, so it ends no record. */
export function settledRecords(
  tx: ReadTx,
  lists: VolumeLists,
  isFresh: IsFresh,
): readonly MountRecord[] {
  const has: VolumeLists["has"] = (id, name) => (isFresh(id) ? lists.has(id, name) : undefined);
  return [...tx.all("mountRecord")].filter(
    (one) => isSettled(tx, lists, one) && isSettled(tx, { has }, one),
  );
}

/** True if the record's data are gone, or the service has got them back on their node. */
function isSettled(tx: ReadTx, lists: Pick<VolumeLists, "has">, record: MountRecord): boolean {
  const { state, nodeIds } = record;
  if (state !== "left" && state !== "unseen") return false;
  if (!exists(tx, lists, record)) return true;
  const home = nodeIds && usedHomeOf(tx, record);
  // The task may have made the volume at its home, while another of these nodes has the data.
  if (home && state === "unseen") {
    const others = nodeIds.filter((id) => id !== home.nodeId);
    return !exists(tx, lists, { ...record, nodeIds: others });
  }
  const tasks = tx.by("service", "name", record.service).flatMap((one) => runningTasks(tx, one));
  return !!home && [home, ...tasks].every(({ nodeId }) => nodeIds.includes(nodeId));
}

/** Finds the data on a node that was down, or on a machine that has joined again as a new node. */
function holdersOf(tx: ReadTx, lists: VolumeLists, record: MountRecord): readonly NodeId[] {
  const { state, name, nodeIds } = record;
  if (nodeIds === undefined) return [];
  if (state !== "unseen" && nodeIds.some((id) => isReachable(tx.get("node", id)))) return [];
  const home = tx.get("volumeHome", name);
  const members = nodeIds.flatMap((id) => tx.get("node", id) ?? []);
  // While the old node may return, another new machine has only a volume that a replica has made.
  const mayHaveRejoined = (node: Node): boolean =>
    node.meta.createdMs > record.meta.createdMs &&
    (members.length === 0 || members.some((one) => hostnameOf(one) === hostnameOf(node)));
  return [...tx.all("node")].flatMap((node) => {
    const { id } = node;
    const mayBeIt = nodeIds.includes(id) ? state === "unseen" : mayHaveRejoined(node);
    const isHome = home && isAt(home, id, (one) => tx.get("node", one));
    return mayBeIt && !isHome && lists.has(id, name) ? id : [];
  });
}

/** Returns the write that the nodes' lists call for, if there is one. */
export function listedChange(
  tx: ReadTx,
  lists: VolumeLists,
  isFresh: IsFresh,
): ((next: WriteTx) => void) | undefined {
  const found = [...tx.all("mountRecord")].flatMap((record) => {
    const nodeIds = holdersOf(tx, lists, record);
    return nodeIds.length === 0 ? [] : { record, nodeIds };
  });
  const shown = found.map(({ record, nodeIds }) => withId({ ...record, state: "left", nodeIds }));
  const outdated = [...found.map(({ record }) => record), ...settledRecords(tx, lists, isFresh)];
  if (outdated.length === 0) return undefined;
  return (next) => {
    if (outdated.every((one) => next.get("mountRecord", one.id) === one))
      writeRecords(next, outdated, shown);
  };
}

export function splitsOf(tx: ReadTx, service: Service): readonly Split[] {
  if (!hasOwnData(service)) return [];
  const nodeOf = (id: NodeId) => tx.get("node", id);
  return storagesByHome(tx, service, ownRecords(tx, service)).flatMap((storage) => {
    const home = splitHomeOf(tx, service, storage);
    if (home === undefined) return [];
    if (recordsIn(tx, service, "split").some(({ name }) => name === storage.name)) return [];
    const tasks = runningTasks(tx, service).filter(({ slot, nodeId }) =>
      storage.origin === undefined ? !isAt(home, nodeId, nodeOf) : slot !== 1,
    );
    return [{ record: newRecord(service, storage, { state: "split" }), home, tasks }];
  });
}

/**
 * A service that starts beside its predecessor gets copies of that one's records. Returns the
 * originals whose service is gone by now, which a later service would inherit again.
 */
function originalsOf(tx: ReadTx, service: Service, copy: MountRecord): readonly MountRecord[] {
  return tx
    .by("mountRecord", "stack", copy.stack)
    .filter((one) => ["kept", "left"].includes(one.state) && mayKnow(service, one))
    .filter((one) => one.writer === copy.writer && isSameData(one, copy))
    .filter((one) => tx.by("service", "name", one.service).length === 0);
}

/** Returns the records of the data that the service may go on without. */
export function acceptData(tx: WriteTx, service: Service): readonly MountRecord[] {
  const left = recordsIn(tx, service, "left");
  const split = splitsOf(tx, service).map(({ record }) => record);
  writeRecords(tx, [...left, ...left.flatMap((one) => originalsOf(tx, service, one))], split);
  return [...left, ...split];
}
