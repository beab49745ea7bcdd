/** The rules for a restore that the leader has begun automatically (../restore-on-loss). */

import type { VolumeHome, VolumeMove } from "../../../shared/domain/objects.ts";
import { neverFailsOver } from "../../orchestrator/failover.ts";
import type { WriteTx } from "../../store/types.ts";
import { canAnswer } from "../../volumes/copies.ts";
import { isBorrower, restoresOnLoss } from "../../volumes/policy.ts";
import { keeperOf, type VolumeRecords } from "../../volumes/records.ts";
import { isTheVolume } from "../../volumes/recovery.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";
import { sharersOf } from "./group.ts";
import { namesOf } from "./transfers.ts";

/** True if the home's machine is in the cluster with the volume, as its old node or as a new one. */
export function isBack(records: VolumeRecords, home: VolumeHome): boolean {
  if (keeperOf(records, home) !== undefined) return true;
  return records
    .recordedCopiesOf(home.id)
    .some((copy) => canAnswer(records.nodeOf(copy.nodeId)) && isTheVolume(records, copy));
}

/** Says why the restore has lost its reason. It holds until the homes change. */
export function automaticRestoreObstacle(view: VolumeView, move: VolumeMove): string | undefined {
  if (move.loss === undefined) return undefined;
  const names = namesOf(move);
  // A node that was back for a moment may have taken writes that the label's bound covers.
  const downMs = view.nodeOf(move.sourceId)?.downSinceMs ?? move.loss.untilMs;
  const homes = names.flatMap((name) => view.homeOf(name) ?? []);
  if (downMs !== move.loss.untilMs || homes.some((home) => isBack(view, home)))
    return `${move.sourceHostname} has returned`;
  const consents = sharersOf(view, names).map(
    ({ service: { spec } }) => isBorrower(spec) || (restoresOnLoss(spec) && !neverFailsOver(spec)),
  );
  const isWanted = consents.length > 0 && consents.every(Boolean);
  return isWanted ? undefined : "its services no longer ask for an automatic restore";
}

/**
 * The old home may have made snapshots that the managers never heard of, and may still remove old
 * ones. In a series of its own, the new home neither removes those nor loses its own.
 */
export function beginSeries(tx: WriteTx, name: string, series: string): void {
  const [home, record] = [tx.get("volumeHome", name), tx.get("volumeBackup", name)];
  if (home === undefined || record?.last === undefined) return;
  tx.update("volumeHome", { ...home, series });
  // The restored snapshot is the last backup of the new home's data too.
  tx.update("volumeBackup", { ...record, last: { ...record.last, series } });
}
