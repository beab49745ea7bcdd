/**
 * Holds a node's list of its copies against the records. In each table, the first row that applies
 * decides.
 *
 * INVARIANT: a list never moves a home. It keeps tasks from starting only in a node's first list
 * after a restore of the cluster, when the managers can't know better.
 */
import { repeatedCopies } from "../../../shared/domain/migration/volumes.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Node, VolumeCopy } from "../../../shared/domain/objects.ts";
import type { Rows } from "../../../shared/domain/topic.ts";
import { parseCopyName } from "../../../shared/domain/volumes/copy-names.ts";
import { isMarked } from "../../../shared/domain/volumes/volume-identity.ts";
import {
  type CopyReportRow,
  type FoundCopy,
  HOLDING,
  type Holding,
} from "../../../shared/features/volume-copies/copies-topic.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { ReadTx } from "../../store/types.ts";
import { isHomesCopy, newCopy } from "../../volumes/copies.ts";
import { binds, isAt, isReachable } from "../../volumes/home.ts";
import { leavesCopyOn } from "../../volumes/moving.ts";
import { needsHome } from "../../volumes/policy.ts";
import { recordsOf, type VolumeRecords } from "../../volumes/records.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import { VolumeView } from "../../volumes/volume-view.ts";

/** Bounds what one node can add to the store. */
const MAX_RECORDS_PER_NODE = 500;
/** Machines that the backup lacks join again within this time. Later ones dispute nothing. */
const REJOIN_MS = 7 * 24 * 3_600_000;

export type Holdings = ReadonlyMap<string, Holding>;

/** A new record has no id yet. */
export interface CopyChange {
  readonly kind: "create" | "update" | "remove";
  readonly copy: VolumeCopy;
}

export function holdingsIn(rows: Rows<CopyReportRow>): Holdings {
  return new Map(
    [...rows].flatMap(([key, row]) =>
      row.kind === "holding" ? [[key.slice(HOLDING.length), row] as const] : [],
    ),
  );
}

/** Returns the time of the cluster's restore, if the managers have not had the node's list since. */
export function unheardRestore(tx: ReadTx, node: Node): number | undefined {
  const atMs = [...tx.all("cluster")][0]?.restored?.atMs;
  return atMs === node.heardRestoreMs ? undefined : atMs;
}

/** A list counts only if these objects have not changed since the leader asked for it. */
export function basisOf(tx: ReadTx, nodeId: NodeId): readonly unknown[] {
  const moves = [...tx.all("volumeMove")].filter(({ sourceId, targetId }) =>
    [sourceId, targetId].includes(nodeId),
  );
  return [...moves, ...tx.by("volumeHome", "node", nodeId), ...tx.by("volumeCopy", "node", nodeId)];
}

/** True while a move may still rename the copy, or will record it with its origin. */
function belongsToMove(
  records: VolumeRecords,
  volume: string,
  nodeId: NodeId,
  { name, role }: Pick<FoundCopy, "name" | "role">,
): boolean {
  return records.movesOf(volume).some((move) => {
    if (isUnderWay(move)) return nodeId === move.sourceId || nodeId === move.targetId;
    if (move.step === "failed" || move.hasRecordedCopies) return false;
    if (move.step === "undoing") return nodeId === move.targetId;
    if (role === "other") return leavesCopyOn(move, volume, nodeId);
    return nodeId === move.sourceId && !!parseCopyName(name)?.transferId.startsWith(`${move.id}-`);
  });
}

/** A node's list, and the facts that apply to all of its copies. */
interface NodeList {
  readonly node: Node;
  readonly holdings: Holdings;
  readonly records: VolumeRecords;
  /** A node that has joined since can have no task that the managers have forgotten. */
  readonly predatesRestore: boolean;
  /** True for the first list after a restore of the cluster, unless the node joined much later. */
  readonly mayDispute: boolean;
  /** False if a service has a volume of this name on each of its nodes. */
  readonly isKeptAtHome: (volume: string) => boolean;
}

export function changesOf(tx: ReadTx, node: Node, holdings: Holdings): readonly CopyChange[] {
  const list = nodeList(tx, node, holdings);
  const own = [...tx.by("volumeCopy", "node", node.id), ...inheritedRecords(list)];
  const twins = repeatedCopies(own);
  const changes = own.flatMap((stored) => decideChange(list, stored, twins.has(stored)) ?? []);
  const added = [...holdings].flatMap(([volume, { copies }]) =>
    copies.flatMap((found) => decideNewRecord(list, volume, found) ?? []),
  );
  const room = Math.max(0, MAX_RECORDS_PER_NODE - own.length);
  const chosen = added.sort((a, b) => Number(b.isInUse) - Number(a.isInUse)).slice(0, room);
  return [...changes, ...chosen.map((copy): CopyChange => ({ kind: "create", copy }))];
}

function nodeList(tx: ReadTx, node: Node, holdings: Holdings): NodeList {
  const records = recordsOf(tx);
  const joinedAfterMs = node.meta.createdMs - (records.restored?.atMs ?? 0);
  let view: VolumeView | undefined;
  return {
    node,
    holdings,
    records,
    predatesRestore: joinedAfterMs < 0,
    mayDispute: joinedAfterMs <= REJOIN_MS && unheardRestore(tx, node) !== undefined,
    isKeptAtHome: (name) => {
      view ??= VolumeView.of(tx);
      return view.mountersOf(name).every(({ service, volume }) => needsHome(service.spec, volume));
    },
  };
}

/**
 * |   | the record                                             | change                      |
 * |---|--------------------------------------------------------|-----------------------------|
 * | A | repeats another                                        | remove                      |
 * | B | has lost its copy, and no fate or move will settle it  | remove                      |
 * | C | has a copy that disputes the home                      | disputed, and measure again |
 * | D | is in use, but the forgotten task has ended            | unused, and measure again   |
 * | E | is disputed and unused, but has a forgotten task       | in use                      |
 * | F | is inherited, or its copy has become torn or whole     | as the list says            |
 * | G | is anything else                                       | none                        |
 */
function decideChange(list: NodeList, stored: VolumeCopy, isTwin: boolean): CopyChange | undefined {
  const { node, holdings, records } = list;
  const isInherited = stored.nodeId !== node.id;
  const copy = isInherited ? { ...stored, ...placeOf(node) } : stored;
  const { volume } = copy;
  const found = holdings.get(volume)?.copies.find((listed) => isSameCopy(listed, copy));
  const isGone = found === undefined || isHomesCopy(records.homeOf(volume), copy, records.nodeOf);
  // The answer to the order that carries out a fate ends that record.
  const isPending = copy.fate !== undefined || belongsToMove(records, volume, node.id, copy);
  const hasTask = hasForgottenTask(list, volume, copy);
  const isTorn = found?.isTorn ?? copy.isTorn;
  const { size: _, ...unmeasured } = copy;
  const update = (next: VolumeCopy): CopyChange => ({ kind: "update", copy: next });

  if (isTwin) return { kind: "remove", copy: stored };
  if (isGone && !isPending) return { kind: "remove", copy };
  if (!isGone && disputesHome(list, volume, found, hasTask))
    return update({ ...unmeasured, isDisputed: true, isInUse: hasTask });
  if (copy.isInUse && !hasTask) return update({ ...unmeasured, isTorn, isInUse: false });
  if (copy.isDisputed && !copy.isInUse && hasTask)
    return update({ ...copy, isTorn, isInUse: true });
  return isInherited || isTorn !== copy.isTorn ? update({ ...copy, isTorn }) : undefined;
}

/**
 * K leaves out the volumes of replicas on each node, and those that are not Skep's.
 *
 * |   | the listed copy                                               | new record |
 * |---|---------------------------------------------------------------|------------|
 * | H | is the home's own                                             | none       |
 * | I | has a record, or belongs to a move                            | none       |
 * | J | disputes the home                                             | disputed   |
 * | K | has the name of a volume without a home and without records   | none       |
 * | L | is anything else                                              | plain      |
 */
function decideNewRecord(list: NodeList, volume: string, found: FoundCopy): VolumeCopy | undefined {
  const { node, records } = list;
  const { nodeOf } = records;
  const home = records.homeOf(volume);
  const known = records.recordedCopiesOf(volume);
  // The record of a machine's earlier node counts too, because this node inherits it.
  const isRecorded = known.some((copy) => isSameCopy(found, copy) && isAt(copy, node.id, nodeOf));
  const hasTask = hasForgottenTask(list, volume, found);
  const transferId = found.role === "other" ? "" : (parseCopyName(found.name)?.transferId ?? "");
  const fields = { id: "", volume, ...found, ...placeOf(node), transferId };

  if (isHomesCopy(home, fields, nodeOf)) return undefined;
  if (isRecorded || belongsToMove(records, volume, node.id, found)) return undefined;
  if (disputesHome(list, volume, found, hasTask))
    return newCopy({ ...fields, isDisputed: true, isInUse: hasTask }, nodeOf);
  if (found.role === "other" && home === undefined && known.length === 0) return undefined;
  return newCopy(fields, nodeOf);
}

/**
 * A dispute ends again if the copy turns out to have no write after the backup (measured.ts).
 *
 * |   | the listed copy                                              | disputes |
 * |---|--------------------------------------------------------------|----------|
 * | M | is incoming, or its list may not dispute                     | no       |
 * | N | has a forgotten task                                         | yes      |
 * | O | has a home that was chosen after the restore                 | no       |
 * | P | has no home, and was not made by Skep                        | no       |
 * | Q | has a service that keeps such a volume on each of its nodes  | no       |
 * | R | is anything else                                             | yes      |
 */
function disputesHome(list: NodeList, volume: string, found: FoundCopy, hasTask: boolean): boolean {
  const home = list.records.homeOf(volume);
  const isMadeBySkep = found.role === "old" || isMarked(found.identity);

  if (found.role === "incoming" || !list.mayDispute) return false;
  if (hasTask) return true;
  if (binds(home) && !home.isRestored) return false;
  if (!binds(home) && !isMadeBySkep) return false;
  return list.isKeptAtHome(volume);
}

/** True if a task that the restored managers don't know runs with the copy. */
function hasForgottenTask(
  { holdings, predatesRestore }: NodeList,
  volume: string,
  { role }: Pick<FoundCopy, "role">,
): boolean {
  return predatesRestore && role === "other" && holdings.get(volume)?.hasUnknownTask === true;
}

/** A node takes records over from another node of its engine, as when a machine joins again. */
function inheritedRecords(list: NodeList): readonly VolumeCopy[] {
  const { node, holdings, records } = list;
  const isInherited = (copy: VolumeCopy): boolean => {
    if (copy.nodeId === node.id || !isAt(copy, node.id, records.nodeOf)) return false;
    const isOurTask = copy.isDisputed && !copy.isInUse && hasForgottenTask(list, copy.volume, copy);
    return isOurTask || !isReachable(records.nodeOf(copy.nodeId));
  };
  return [...holdings.keys()].flatMap((name) => records.recordedCopiesOf(name).filter(isInherited));
}

function placeOf(node: Node): Pick<VolumeCopy, "nodeId" | "hostname"> {
  return { nodeId: node.id, hostname: hostnameOf(node) };
}

function isSameCopy(found: FoundCopy, copy: VolumeCopy): boolean {
  return found.name === copy.name && found.identity === copy.identity;
}
