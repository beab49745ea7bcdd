/** The records of a volume's copies besides the one at its home (../features/volume-copies). */

import type {
  CopyHolder,
  MovedVolume,
  Node,
  VolumeCopy,
  VolumeHome,
  VolumeMove,
} from "../../shared/domain/objects.ts";
import { oldCopyName } from "../../shared/domain/volumes/copy-names.ts";
import { isSameVolume, markedIdentity } from "../../shared/domain/volumes/volume-identity.ts";
import { migrationObstacle } from "../../shared/features/migration/swarm-volumes.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { newMeta } from "../store/new-meta.ts";
import type { WriteTx } from "../store/types.ts";
import { binds, engineOf, isAt, type NodeOf } from "./home.ts";
import type { VolumeRecords } from "./records.ts";

const COPY_ID_LENGTH = 12;

export function canAnswer(node: Node | undefined): node is Node {
  return node?.status.state === "ready";
}

export function shortCopyId(id: string): string {
  return id.slice(0, COPY_ID_LENGTH);
}

export function transferIdOf(move: VolumeMove, index: number): string {
  return `${move.id}-${index}`;
}

/** False if the move brings the volume from its old home, and so loses no write. */
export function hasOtherData({ snapshot, copy }: MovedVolume): boolean {
  return snapshot !== undefined || copy !== undefined;
}

export function newCopy(
  fields: Pick<VolumeCopy, "id" | "volume" | "name" | "role" | "nodeId" | "hostname"> &
    Partial<VolumeCopy>,
  nodeOf: NodeOf,
): VolumeCopy {
  const node = nodeOf(fields.nodeId);
  return {
    meta: newMeta(),
    engine: node === undefined ? "" : engineOf(node),
    identity: "",
    transferId: "",
    isTorn: false,
    isDisputed: false,
    isInUse: false,
    ...fields,
  };
}

/** Returns what the move's old home keeps. Each copy has its transfer's id, until it is recorded. */
export function oldCopiesOf(move: VolumeMove, nodeOf: NodeOf): readonly VolumeCopy[] {
  if (move.step !== "starting" && move.step !== "keeping") return [];
  return move.volumes.flatMap((volume, index) => {
    if (volume.oldCopy === "") return [];
    const transferId = transferIdOf(move, index);
    const holder: CopyHolder = {
      nodeId: move.targetId,
      identity: volume.newIdentity ?? markedIdentity(transferId),
      ...(move.startedMs !== undefined && { usedSinceMs: move.startedMs }),
    };
    const copy = {
      id: transferId,
      volume: volume.name,
      name: volume.oldCopy === undefined ? volume.name : oldCopyName(volume.name, transferId),
      role: "old",
      nodeId: move.sourceId,
      hostname: move.sourceHostname,
      transferId,
      ...(!hasOtherData(volume) && { holder, copiedMs: move.releasedMs ?? 0 }),
    } as const;
    return newCopy(copy, nodeOf);
  });
}

/** True for an old copy whose node has not yet given it another name. */
export function awaitsSetAside({ role, name, volume }: VolumeCopy): boolean {
  return role === "old" && name === volume;
}

export function isHomesCopy(
  home: VolumeHome | undefined,
  { role, nodeId, identity }: Pick<VolumeCopy, "role" | "nodeId" | "identity">,
  nodeOf: NodeOf,
): boolean {
  if (role !== "other" || !binds(home) || !isAt(home, nodeId, nodeOf)) return false;
  return identity === home.identity || isSameVolume(home.identity, identity);
}

/** A move has its old copies until they are set aside and have records. */
export function copiesOf(records: VolumeRecords, name: string): readonly VolumeCopy[] {
  const { nodeOf } = records;
  const ofMoves = records
    .movesOf(name)
    .filter(({ hasRecordedCopies }) => !hasRecordedCopies)
    // Nobody has measured these, so the move's time says how new their data are.
    .flatMap((move) => oldCopiesOf(move, nodeOf).map((copy) => ({ ...copy, meta: move.meta })))
    .filter(({ volume }) => volume === name);
  const home = records.homeOf(name);
  const recorded = records.recordedCopiesOf(name).filter((one) => !isHomesCopy(home, one, nodeOf));
  return [...recorded, ...ofMoves];
}

export function isDisputed(records: VolumeRecords, name: string): boolean {
  return records.recordedCopiesOf(name).some((copy) => copy.isDisputed);
}

/** True if the node has another volume under the name, which is in the way of one that arrives. */
export function hasNamesake(records: VolumeRecords, name: string, nodeId: NodeId): boolean {
  return copiesOf(records, name).some(
    (copy) => copy.role === "other" && isAt(copy, nodeId, records.nodeOf),
  );
}

export function isHolder(home: VolumeHome | undefined, holder: CopyHolder | undefined): boolean {
  return binds(home) && home.nodeId === holder?.nodeId && home.identity === holder.identity;
}

/**
 * Keeps the records true when a home gets another place or identity.
 *
 * @param after undefined if the new home lacks writes of the old one
 */
export function passHolding(tx: WriteTx, before: VolumeHome, after: VolumeHome | undefined): void {
  for (const { holder, ...copy } of tx.by("volumeCopy", "volume", before.id)) {
    if (holder === undefined || !isHolder(before, holder)) continue;
    const next = after && { ...holder, nodeId: after.nodeId, identity: after.identity };
    tx.update("volumeCopy", next === undefined ? copy : { ...copy, holder: next });
  }
}

/** Call it when a person has said which data the volume's tasks shall use. */
export function settleDisputes(tx: WriteTx, name: string): void {
  const stored = tx.get("volumeHome", name);
  if (stored?.isRestored) {
    const { isRestored: _, ...home } = stored;
    tx.update("volumeHome", home);
  }
  for (const copy of tx.by("volumeCopy", "volume", name)) {
    if (!copy.isDisputed) continue;
    // Under the volume's own name, a later task could take the losing copy for the volume.
    const mayRename = copy.role === "other" && !migrationObstacle(tx.all("service"), name, String);
    const fate = mayRename && { fate: copy.fate ?? "set-aside" };
    tx.update("volumeCopy", { ...copy, isDisputed: false, ...fate });
  }
}
