/** Describes a volume's backups and warnings in `skep volume ls` and `skep why`. */

import type { VolumeReport } from "../../../shared/domain/api/volume-report.ts";
import type { BackupSummary } from "../../../shared/features/volume-backups/backup-report.ts";
import { dropWarning, stopWarning } from "../../../shared/features/volume-backups/backup-words.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import { formatAgo } from "../../base/units.ts";

/** Like `5 hours ago (1.20 GiB)`. */
export function lastBackupText(backup: BackupSummary, now: number): string {
  const { Last, IsRunning, Drop, Stopped } = backup;
  const last = Last ? `${formatAgo(Last.Time, now)} (${formatBytes(Last.Bytes)})` : "none yet";
  const notes = [Drop && "later ones shrank", Stopped && "stopped", IsRunning && "running"];
  return [last, ...notes].filter(Boolean).join(", ");
}

function backupWarnings({ Name, Backup, Advice }: VolumeReport): readonly string[] {
  const { Error: error, Warning, Restore, Drop, Stopped } = Backup ?? {};
  return [
    Stopped && stopWarning(Name, Stopped, Backup?.Last !== undefined),
    Drop && dropWarning(Name, Drop),
    error && `the last backup of ${Name} did not succeed: ${error}`,
    Warning && `the last backup of ${Name} succeeded, but ${Warning}`,
    // The advice names the backup too, in its place among the copies.
    !Advice && Restore && `if the data of ${Name} are lost for good: \`${Restore}\``,
  ].flatMap((warning) => warning || []);
}

/** Leaves out the advice, which comes as a choice. */
export function volumeWarnings(volume: VolumeReport): string[] {
  const { Name, Warning, StaysBecause, Move } = volume;
  const failure = Move?.Error && `volume ${Name} did not get to ${Move.To}: ${Move.Error}`;
  return [Warning, StaysBecause ?? failure, ...backupWarnings(volume)].flatMap(
    (warning) => warning || [],
  );
}
