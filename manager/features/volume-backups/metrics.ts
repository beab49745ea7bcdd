/** The metrics of the volumes that have backups. Every manager has them, from the store. */

import type { GoodBackup, VolumeBackup } from "../../../shared/domain/objects.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { gauge, type MetricFamily } from "../../../shared/util/metrics.ts";
import type { ReadTx } from "../../store/types.ts";
import { lastBackupOf } from "../../volumes/last-backup.ts";
import { overdueMs } from "./due.ts";

type Reading = (record: VolumeBackup, last: GoodBackup | undefined) => number | undefined;

export function backupMetrics(tx: ReadTx, now: Instant): readonly MetricFamily[] {
  const records = [...tx.all("volumeBackup")].filter(({ schedule }) => schedule !== "");
  if (records.length === 0) return [];
  const family = (name: string, help: string, read: Reading): MetricFamily =>
    gauge(
      name,
      help,
      records.flatMap((record) => {
        const value = read(record, lastBackupOf(tx.get("volumeHome", record.id), record));
        return value === undefined ? [] : [{ labels: { volume: record.id }, value }];
      }),
    );
  return [
    family(
      "skep_volume_backup_age_seconds",
      "Age of a volume's last good backup; before that, time since its schedule was set.",
      ({ sinceMs }, last) => Math.max(0, now - (last?.takenMs ?? sinceMs)) / 1000,
    ),
    family(
      "skep_volume_backup_size_bytes",
      "Size of the files in a volume's last good backup.",
      (_record, last) => last?.bytes,
    ),
    family(
      "skep_volume_backup_pause_seconds",
      "How long a volume's last good backup paused its tasks.",
      (_record, last) => last && last.pausedMs / 1000,
    ),
    family(
      "skep_volume_backup_overdue_seconds",
      "Time since the first scheduled backup of a volume that has not succeeded.",
      (record) => overdueMs(record, now) / 1000,
    ),
    family(
      "skep_volume_backup_failures",
      "Backups of a volume that have failed in a row.",
      ({ outcome }) => outcome?.failures ?? 0,
    ),
  ];
}
