/**
 * Holds a node's list of its copies against the records.
 *
 * INVARIANT: a list never changes a home. It keeps tasks from starting only in a node's first list
 * after a restore of the cluster, when the managers can't know better.
 */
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
import { groupBy } from "../../../shared/util/group-by.ts";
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

export function changesOf(tx: ReadTx, node: Node, holdings: Holdings): readonly CopyChange[] {
  const records = recordsOf(tx);
  const restoredMs = [...tx.all("cluster")][0]?.restored?.atMs ?? 0;
  // A node that has joined since can have no task that the managers have forgotten.
  const hasTaskOn = (holding: Holding | undefined, { role }: Pick<FoundCopy, "role">): boolean =>
    holding?.hasUnknownTask === true && role === "other" && node.meta.createdMs < restoredMs;
  const inherited = [...holdings].flatMap(([volume, holding]) =>
    records.recordedCopiesOf(volume).filter((copy) => {
      if (copy.nodeId === node.id || !isAt(copy, node.id, records.nodeOf)) return false;
      const isOurTask = copy.isDisputed && !copy.isInUse && hasTaskOn(holding, copy);
      return isOurTask || !isReachable(records.nodeOf(copy.nodeId));
    }),
  );
  const own = [...tx.by("volumeCopy", "node", node.id), ...inherited];
  const mayDispute = disputeTest(tx, node, restoredMs);
  const twins = twinsIn(own);
  const changes = own.flatMap((stored): CopyChange | never[] => {
    if (twins.has(stored)) return { kind: "remove", copy: stored };
    // Another node of the same engine takes a record over, as when a machine has joined again.
    const copy = stored.nodeId === node.id ? stored : { ...stored, ...placeOf(node) };
    const { volume, name, identity } = copy;
    const holding = holdings.get(volume);
    const found = holding?.copies.find((one) => one.name === name && one.identity === identity);
    const isGone = found === undefined || isHomesCopy(records.homeOf(volume), copy, records.nodeOf);
    // The answer to the order that carries out a fate ends that record.
    if (isGone && copy.fate === undefined && !belongsToMove(records, volume, node.id, copy))
      return { kind: "remove", copy };
    const hasTask = hasTaskOn(holding, copy);
    if (found !== undefined && !isGone && mayDispute(volume, found, hasTask)) {
      const { size: _, ...unmeasured } = copy;
      return { kind: "update", copy: { ...unmeasured, isDisputed: true, isInUse: hasTask } };
    }
    const isInUse = (copy.isInUse || copy.isDisputed) && hasTask;
    // The task that has ended may have written since the last measurement.
    const { size: _, ...unmeasured } = copy;
    const known = copy.isInUse && !isInUse ? unmeasured : copy;
    const next = { ...known, isTorn: found?.isTorn ?? copy.isTorn, isInUse };
    const isSame = next.isTorn === copy.isTorn && next.isInUse === copy.isInUse;
    return isSame && copy === stored ? [] : { kind: "update", copy: next };
  });
  const added = [...holdings].flatMap(([volume, holding]) =>
    holding.copies.flatMap((found) => {
      return recordFor(records, node, volume, found, hasTaskOn(holding, found), mayDispute) ?? [];
    }),
  );
  const room = Math.max(0, MAX_RECORDS_PER_NODE - own.length);
  const chosen = added.sort((a, b) => Number(b.isInUse) - Number(a.isInUse)).slice(0, room);
  return [...changes, ...chosen.map((copy): CopyChange => ({ kind: "create", copy }))];
}

/**
 * Returns the records that repeat another, which 0.4.0 wrote for a machine that joined again. Their
 * orders would replace each other for ever. A record with a decision or a dispute stays.
 */
function twinsIn(copies: readonly VolumeCopy[]): ReadonlySet<VolumeCopy> {
  const rank = ({ fate, isDisputed }: VolumeCopy): number => (isDisputed ? 0 : fate ? 1 : 2);
  const sorted = copies.toSorted((a, b) => rank(a) - rank(b));
  const alike = groupBy(sorted, ({ volume, name, identity }) => `${volume} ${name} ${identity}`);
  return new Set([...alike.values()].flatMap((records) => records.slice(1)));
}

function placeOf(node: Node): Pick<VolumeCopy, "nodeId" | "hostname"> {
  return { nodeId: node.id, hostname: hostnameOf(node) };
}

type DisputeTest = (volume: string, found: FoundCopy, hasTask: boolean) => boolean;

/** Leaves out the volumes that have no home: those of replicas on each node, and other people's. */
function recordFor(
  records: VolumeRecords,
  node: Node,
  volume: string,
  found: FoundCopy,
  hasTask: boolean,
  mayDispute: DisputeTest,
): VolumeCopy | undefined {
  const { nodeOf } = records;
  const home = records.homeOf(volume);
  const place = placeOf(node);
  if (isHomesCopy(home, { ...found, ...place }, nodeOf)) return undefined;
  const known = records.recordedCopiesOf(volume);
  // The record of a machine's earlier node counts too, because this node takes it over.
  const isThis = (copy: VolumeCopy): boolean =>
    copy.name === found.name && copy.identity === found.identity && isAt(copy, node.id, nodeOf);
  if (known.some(isThis) || belongsToMove(records, volume, node.id, found)) return undefined;
  const isDisputed = mayDispute(volume, found, hasTask);
  if (found.role === "other" && home === undefined && known.length === 0 && !isDisputed)
    return undefined;
  const transferId = found.role === "other" ? "" : (parseCopyName(found.name)?.transferId ?? "");
  const isInUse = isDisputed && hasTask;
  return newCopy({ id: "", volume, ...found, ...place, transferId, isDisputed, isInUse }, nodeOf);
}

/** A dispute ends again if the copy turns out to have no write after the backup (measured.ts). */
function disputeTest(tx: ReadTx, node: Node, restoredMs: number): DisputeTest {
  const isNewcomer = node.meta.createdMs > restoredMs + REJOIN_MS;
  if (isNewcomer || unheardRestore(tx, node) === undefined) return () => false;
  let view: VolumeView | undefined;
  return (volume, { role, identity }, hasTask) => {
    if (role === "incoming") return false;
    const home = tx.get("volumeHome", volume);
    const isOpen = binds(home) ? home.isRestored === true : role === "old" || isMarked(identity);
    if (hasTask || !isOpen) return hasTask;
    view ??= VolumeView.of(tx);
    return view.mountersOf(volume).every((one) => needsHome(one.service.spec, one.volume));
  };
}
