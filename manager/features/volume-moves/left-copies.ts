/** Records what a move has left on its nodes, and which copy has all writes of each. */

import type { VolumeCopy, VolumeMove } from "../../../shared/domain/objects.ts";
import { stagingName } from "../../../shared/domain/volumes/copy-names.ts";
import { newId } from "../../../shared/util/ids.ts";
import type { Rng } from "../../../shared/util/rng.ts";
import type { WriteTx } from "../../store/types.ts";
import {
  hasOtherData,
  newCopy,
  oldCopiesOf,
  passHolding,
  shortCopyId,
  transferIdOf,
} from "../../volumes/copies.ts";
import { bindOwner } from "../../volumes/owner.ts";
import { recordsOf } from "../../volumes/records.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";
import type { MoveFacts } from "./facts.ts";
import { copiesLeftBy } from "./transfers.ts";

/** Call it with each write of a move that has not just failed. */
export function recordCopies(tx: WriteTx, facts: MoveFacts, after: VolumeMove, rng: Rng): void {
  const { move, view } = facts;
  if (move.step === "undoing") noteReturnedVolumes(tx, facts);
  if (after.hasRecordedCopies && !move.hasRecordedCopies) {
    const left =
      move.step === "undoing" ? incomingCopiesOf(facts) : oldCopiesOf(after, view.nodeOf);
    for (const copy of left)
      tx.create("volumeCopy", { ...withLatestHolder(view, copy), id: shortCopyId(newId(rng)) });
  } else if (after.startedMs !== undefined && move.startedMs === undefined) {
    for (const { holder, ...copy } of copiesLeftBy(recordsOf(tx), move)) {
      if (holder === undefined) continue;
      tx.update("volumeCopy", { ...copy, holder: { ...holder, usedSinceMs: after.startedMs } });
    }
  }
}

/** The volume may have moved on while the copy's node was away. */
function withLatestHolder(view: VolumeView, copy: VolumeCopy): VolumeCopy {
  let { holder } = copy;
  if (holder === undefined) return copy;
  for (const { sourceId, targetId, volumes } of view.movesOf(copy.volume)) {
    const moved = volumes.find(({ name }) => name === copy.volume);
    if (moved?.newIdentity === undefined || hasOtherData(moved)) continue;
    if (sourceId !== holder.nodeId || moved.identity !== holder.identity) continue;
    holder = { ...holder, nodeId: targetId, identity: moved.newIdentity };
  }
  return { ...copy, holder };
}

function incomingCopiesOf({ move, view }: MoveFacts): readonly VolumeCopy[] {
  return move.volumes.flatMap(({ name: volume, identity, snapshot, copy }, index) => {
    if (copy !== undefined) return [];
    const transferId = transferIdOf(move, index);
    const origin = snapshot
      ? { snapshot: snapshot.id }
      : { holder: { nodeId: move.sourceId, identity } };
    const place = { nodeId: move.targetId, hostname: move.targetHostname };
    const named = { id: transferId, volume, name: stagingName(transferId), transferId };
    return newCopy({ ...named, ...place, ...origin, role: "incoming", isTorn: true }, view.nodeOf);
  });
}

/** An engine may take a volume that has its name again for a new one. */
function noteReturnedVolumes(tx: WriteTx, { move, done }: MoveFacts): void {
  for (const [index, volume] of move.volumes.entries()) {
    const identity = done(index, "target")?.identity;
    const home = tx.get("volumeHome", volume.name);
    const isReturned = home?.nodeId === move.targetId && home.identity === volume.identity;
    if (!identity || !isReturned || home.fault !== undefined || identity === home.identity)
      continue;
    tx.update("volumeHome", { ...home, identity });
    bindOwner(tx, { ...home, identity });
    passHolding(tx, home, { ...home, identity });
  }
}
