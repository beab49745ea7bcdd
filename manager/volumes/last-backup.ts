/** Says what a volume's backups offer, above all to a person whose volume or node is lost. */

import type {
  GoodBackup,
  MoveSnapshot,
  Node,
  VolumeBackup,
  VolumeHome,
} from "../../shared/domain/objects.ts";
import { parseFolderName, shownName } from "../../shared/domain/volumes/folders.ts";
import type { BackupSummary } from "../../shared/features/volume-backups/backup-report.ts";
import { shortSnapshotId } from "../../shared/features/volume-backups/backups-topic.ts";
import { isBoundSeries } from "../../shared/features/volume-backups/repository.ts";
import { dropText } from "../../shared/features/volume-backups/size-drop.ts";
import { formatMinute, type Instant } from "../../shared/util/clock.ts";
import { type CommandLine, sh } from "../../shared/util/command-line.ts";
import { formatAge, nextAge } from "../../shared/util/duration.ts";
import { paragraphOf } from "../../shared/util/plain-text.ts";
import { MINUTE_MS } from "../../shared/util/time-units.ts";
import type { WriteTx } from "../store/types.ts";
import { binds } from "./home.ts";
import { isLost, type VolumeRecords } from "./records.ts";
import { isUnderWay } from "./under-way.ts";

/** A backup of an earlier volume of the name does not count, nor does one in a drop in size. */
export function lastBackupOf(
  home: VolumeHome | undefined,
  record: VolumeBackup | undefined,
): GoodBackup | undefined {
  const { last, drop } = record ?? {};
  if (last === undefined) return undefined;
  const hasHome = binds(home) && home.used;
  if (isBoundSeries(last.series) ? hasHome : last.series !== home?.series) return undefined;
  if (drop === undefined) return last;
  const { beforeSnapshot: snapshot, beforeMs: takenMs, beforeBytes: bytes } = drop;
  return { ...last, snapshot, takenMs, bytes };
}

/**
 * Later snapshots hold the data that the restore has replaced, so no advice may name them. Another
 * volume's snapshot is not in this one's repository, so its restore counts like any other write.
 */
export function noteRestore(tx: WriteTx, name: string, snapshot: MoveSnapshot): void {
  const { id, takenMs, bytes, fromVolume } = snapshot;
  const stored = tx.get("volumeBackup", name);
  if (fromVolume !== undefined || stored?.last === undefined) return;
  if (stored.last.snapshot === id) {
    resumeSeries(tx, name, stored.last);
    return;
  }
  const { drop, ...record } = stored;
  const last = { ...stored.last, snapshot: id, takenMs, bytes };
  tx.update("volumeBackup", { ...record, last, ...(drop && takenMs > drop.beforeMs && { drop }) });
}

/** Call it before `noteRestore`. Skep never automatically restores data that a person has replaced. */
export function noteOtherData(tx: WriteTx, name: string, snapshot: MoveSnapshot | undefined): void {
  const stored = tx.get("volumeBackup", name);
  if (stored?.last?.stillRun === undefined || stored.last.snapshot === snapshot?.id) return;
  const { stillRun: _, ...last } = stored.last;
  tx.update("volumeBackup", { ...stored, last });
}

/**
 * A volume that was forgotten or replaced has the data of its last backup again. An earlier
 * snapshot resumes no series, because the next backups would then push the later ones out.
 */
function resumeSeries(tx: WriteTx, name: string, { series }: GoodBackup): void {
  const home = tx.get("volumeHome", name);
  if (binds(home) && home.series === undefined && !isBoundSeries(series))
    tx.update("volumeHome", { ...home, series });
}

export interface BackedUp {
  readonly home: VolumeHome;
  /** Undefined if only the repository knows which snapshot is the last. */
  readonly last: Pick<GoodBackup, "snapshot" | "takenMs"> | undefined;
  /** True if later snapshots are far smaller. */
  readonly precedesDrop?: boolean;
}

type BackupRecords = Pick<VolumeRecords, "backupOf" | "allBackups" | "homeOf" | "restored">;

/** True if the cluster was restored, and the volume has had no good backup since. */
export function predatesRestore({ restored }: BackupRecords, { last }: VolumeBackup): boolean {
  return (last?.endedMs ?? 0) < (restored?.atMs ?? 0);
}

/** When the last run ended, if it has failed. It may still have left a good snapshot. */
export function failedRunMs({ outcome }: VolumeBackup): Instant | undefined {
  return outcome?.error === undefined ? undefined : outcome.endedMs;
}

/** A snapshot from before the home's last change may hold data that a restore has replaced. */
function hasUnreported(record: VolumeBackup, home: VolumeHome | undefined): boolean {
  const { listed, last } = record;
  if (!binds(home) || listed === undefined || listed.restoredMs !== failedRunMs(record))
    return false;
  return listed.takenMs > Math.max(last?.endedMs ?? 0, home.meta.updatedMs);
}

/** A run may have ended between two volumes, and their snapshots must fit together. */
function hasLeftAll(records: BackupRecords, { outcome }: VolumeBackup): boolean {
  return [...records.allBackups()]
    .filter((one) => one.outcome?.runId === outcome?.runId)
    .every((one) => hasUnreported(one, records.homeOf(one.id)));
}

/**
 * Restored managers go by the repository (../features/volume-backups/relist.ts), once it is read.
 * After a failed run, the repository counts only if it has a later snapshot than the record.
 */
export function backupToRestore(records: BackupRecords, home: VolumeHome): BackedUp | undefined {
  const record = records.backupOf(home.id);
  if (record !== undefined && predatesRestore(records, record)) {
    const { listed, drop } = record;
    if (listed !== undefined && listed.restoredMs === records.restored?.atMs) {
      const { snapshot, precedesDrop } = listed;
      return snapshot === "" ? undefined : { home, last: listed, precedesDrop };
    }
    if (home.isRestored === true && drop === undefined) return { home, last: undefined };
  } else if (record?.listed && hasUnreported(record, home) && hasLeftAll(records, record)) {
    return { home, last: record.listed, precedesDrop: record.listed.precedesDrop };
  }
  const last = lastBackupOf(home, record);
  return last && { home, last, precedesDrop: record?.drop !== undefined };
}

/**
 * Returns undefined for folders. Removing a node says that it is off, so only a node that is down
 * needs the flag.
 */
export function restoreCommand(
  all: readonly BackedUp[],
  node: Node | undefined,
  target?: string,
): CommandLine | undefined {
  const volumes = all.filter(({ home }) => parseFolderName(home.id) === undefined);
  const isDown = node?.status.state === "down";
  if (volumes.length === 0) return undefined;
  const ids = volumes.flatMap(({ last }) => (last ? shortSnapshotId(last.snapshot) : []));
  const names = volumes.map(({ home }) => home.id);
  // Without ids the command takes the newest snapshots, and asks if there is any doubt.
  const snapshots = ids.length === volumes.length ? ids : [];
  return sh`skep volume restore ${names} --snapshot ${snapshots} --home-is-off${isDown} --node ${target ? [target] : []}`;
}

export function summaryOf(
  records: VolumeRecords,
  home: VolumeHome | undefined,
  record: VolumeBackup,
): BackupSummary {
  const last = lastBackupOf(home, record);
  const { error, warning } = record.outcome ?? {};
  const mayRestore =
    binds(home) && home.used && isLost(records, home) && !records.movesOf(home.id).some(isUnderWay);
  const saved = mayRestore ? backupToRestore(records, home) : undefined;
  const Restore = saved?.last && restoreCommand([saved], records.nodeOf(saved.home.nodeId));
  return {
    Schedule: record.schedule,
    IsRunning: record.run !== undefined,
    ...(last && { Last: reportBackup(last) }),
    ...(error && { Error: error }),
    ...(warning && { Warning: warning }),
    ...(record.drop && { Drop: dropText(record.drop) }),
    ...(record.lapse && { Stopped: record.lapse.reason }),
    ...(Restore && { Restore }),
  };
}

/** @param now undefined for a text without the backup's age. `until` says when that age changes. */
export function describeBackups(
  saved: readonly BackedUp[],
  now?: Instant,
): { readonly text: string; readonly until?: Instant } {
  const takenMs = Math.min(...saved.map(({ last }) => last?.takenMs ?? 0));
  const isKnown = saved.every(({ last }) => last !== undefined);
  const ageMs = (now ?? takenMs) - takenMs;
  // Each new text is a write of the task, so the age does not count seconds.
  const age = ageMs < MINUTE_MS ? "less than a minute" : formatAge(ageMs);
  const list = sh`skep volume snapshots ${shownName(saved[0]?.home.id ?? "")}`;
  const sentences = [
    isKnown
      ? `The last backup is ${now === undefined ? `from ${formatMinute(takenMs)}` : `${age} old`}.`
      : `The restored managers don't know the last backup; \`${list}\` shows it.`,
    saved.some(({ precedesDrop }) => precedesDrop) && "Later snapshots are far smaller.",
  ];
  return {
    text: paragraphOf(sentences),
    ...(now !== undefined && isKnown && { until: takenMs + Math.max(MINUTE_MS, nextAge(ageMs)) }),
  };
}

export function reportBackup(last: GoodBackup): NonNullable<BackupSummary["Last"]> {
  return { Snapshot: last.snapshot, Time: new Date(last.takenMs).toISOString(), Bytes: last.bytes };
}
