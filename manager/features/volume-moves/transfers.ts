/** Names the transfers of a move, one for each of its volumes. */

import type { VolumeCopy, VolumeMove } from "../../../shared/domain/objects.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { ReadTx } from "../../store/types.ts";
import { hasOtherData, transferIdOf } from "../../volumes/copies.ts";
import type { VolumeRecords } from "../../volumes/records.ts";

/** The two nodes that may exchange the transfer's data now; undefined if no nodes may. */
export function transferEnds(
  tx: Pick<ReadTx, "get">,
  transferId: string,
): { readonly source: NodeId; readonly target: NodeId } | undefined {
  const move = tx.get("volumeMove", transferId.split("-", 1)[0] ?? "");
  if (move === undefined || !["copying", "stopping", "finishing"].includes(move.step)) {
    return undefined;
  }
  const volume = move.volumes.find((_, index) => transferIdOf(move, index) === transferId);
  if (volume === undefined || hasOtherData(volume)) return undefined;
  return { source: move.sourceId, target: move.targetId };
}

export function namesOf({ volumes }: VolumeMove): readonly string[] {
  return volumes.map(({ name }) => name);
}

export function copiesLeftBy(records: VolumeRecords, move: VolumeMove): readonly VolumeCopy[] {
  return move.volumes.flatMap(({ name }, index) =>
    records.recordedCopiesOf(name).filter((copy) => copy.transferId === transferIdOf(move, index)),
  );
}
