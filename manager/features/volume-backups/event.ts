/** Tells `docker events` of the start and the end of each backup. */

import type { BackupOutcome, VolumeBackup } from "../../../shared/domain/objects.ts";
import { shownName } from "../../../shared/domain/volumes/folders.ts";
import { dropWarning } from "../../../shared/features/volume-backups/backup-words.ts";
import { shortSnapshotId } from "../../../shared/features/volume-backups/backups-topic.ts";
import { dropText } from "../../../shared/features/volume-backups/size-drop.ts";
import type { EventAttributes, FeatureEvent } from "../../api/event.ts";
import type { Change } from "../../store/types.ts";

/** Returns the outcome of the run that this change ends, if it ends one. */
export function newOutcome({
  table,
  before,
  after,
}: Change): { readonly record: VolumeBackup; readonly outcome: BackupOutcome } | undefined {
  if (table !== "volumeBackup" || after?.outcome === undefined) return undefined;
  const isNew = after.outcome.runId !== before?.outcome?.runId;
  return isNew ? { record: after, outcome: after.outcome } : undefined;
}

/** Returns all that is wrong with the record's last backup, which has succeeded. */
export function warningOf({ id, drop, outcome }: VolumeBackup): string {
  const warnings = [outcome?.warning ?? "", drop ? dropWarning(id, dropText(drop)) : ""];
  return warnings.filter(Boolean).join("; ");
}

export function backupEvent(change: Change): FeatureEvent | undefined {
  const { table, before, after } = change;
  if (table !== "volumeBackup" || after === undefined) return undefined;
  const event = (attributes: EventAttributes): FeatureEvent => ({
    type: "volume",
    action: "update",
    attributes: { name: shownName(after.id), ...attributes },
  });
  if (after.run !== undefined && after.run.id !== before?.run?.id)
    return event({ backup: "started" });
  const { outcome } = newOutcome(change) ?? {};
  if (outcome === undefined) return undefined;
  const { error, failures } = outcome;
  if (error !== undefined) {
    const isFailure = failures > (before?.outcome?.failures ?? 0);
    return event({ backup: isFailure ? "failed" : "cancelled", error });
  }
  const snapshot = shortSnapshotId(after.last?.snapshot ?? "");
  const warning = warningOf(after);
  const isSame = after.last?.snapshot === before?.last?.snapshot && { unchanged: "true" };
  return event({ backup: "complete", snapshot, ...isSame, ...(warning && { warning }) });
}
