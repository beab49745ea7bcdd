/** Says what a volume's backups offer, above all to a person whose volume or node is lost. */

import { parseFolderName, shownName } from "../../shared/domain/folders.ts";
import type {
  GoodBackup,
  MoveSnapshot,
  Node,
  VolumeBackup,
  VolumeHome,
} from "../../shared/domain/objects.ts";
import type { BackupSummary } from "../../shared/features/volume-backups/backup-report.ts";
import { shortSnapshotId } from "../../shared/features/volume-backups/backups-topic.ts";
import { isBoundSeries } from "../../shared/features/volume-backups/repository.ts";
import { dropText } from "../../shared/features/volume-backups/size-drop.ts";
import { formatMinute, type Instant } from "../../shared/util/clock.ts";
import { formatAge, nextAge } from "../../shared/util/duration.ts";
import type { WriteTx } from "../store/types.ts";
import { binds } from "./home.ts";
import type { VolumeRecords } from "./records.ts";

const MINUTE_MS = 60_000;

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

/** Later snapshots hold the data that the restore has replaced, so no advice may name them. */
export function noteRestore(tx: WriteTx, name: string, { id, takenMs, bytes }: MoveSnapshot): void {
  const stored = tx.get("volumeBackup", name);
  if (stored?.last === undefined || stored.last.snapshot === id) return;
  const { drop, ...record } = stored;
  const last = { ...stored.last, snapshot: id, takenMs, bytes };
  tx.update("volumeBackup", { ...record, last, ...(drop && takenMs > drop.beforeMs && { drop }) });
}

interface BackedUp {
  readonly home: VolumeHome;
  /** Undefined if only the repository knows which snapshot is the last. */
  readonly last: GoodBackup | undefined;
}

type BackupRecords = Pick<VolumeRecords, "backupOf" | "restored">;

/** Restored managers know of no snapshot since their backup, and those that they know may be gone. */
function mayHaveLaterBackup(records: BackupRecords, home: VolumeHome): boolean {
  const record = home.isRestored === true ? records.backupOf(home.id) : undefined;
  if (record === undefined || record.drop !== undefined) return false;
  return (record.last?.endedMs ?? 0) < (records.restored?.atMs ?? 0);
}

/**
 * Returns undefined while the volume is in reach. Removing a node says that it is off, so only a
 * node that is down needs the flag.
 */
function restoreCommand(all: readonly BackedUp[], node: Node | undefined): string | undefined {
  const volumes = all.filter(({ home }) => parseFolderName(home.id) === undefined);
  const isDown = node?.status.state === "down";
  const isLost = node === undefined || isDown || all.some(({ home }) => home.fault !== undefined);
  if (!isLost || volumes.length === 0) return undefined;
  const ids = volumes.flatMap(({ last }) => (last ? shortSnapshotId(last.snapshot) : []));
  return [
    "skep volume restore",
    ...volumes.map(({ home }) => home.id),
    // Without ids the command takes the newest snapshots, and asks if there is any doubt.
    ...(ids.length === volumes.length ? ids.map((id) => `--snapshot ${id}`) : []),
    ...(isDown ? ["--home-is-off"] : []),
  ].join(" ");
}

export function summaryOf(
  home: VolumeHome | undefined,
  record: VolumeBackup,
  node: Node | undefined,
): BackupSummary {
  const last = lastBackupOf(home, record);
  const { error, warning } = record.outcome ?? {};
  const Restore = binds(home) && home.used && last && restoreCommand([{ home, last }], node);
  return {
    Schedule: record.schedule,
    IsRunning: record.run !== undefined,
    ...(last && {
      Last: {
        Snapshot: last.snapshot,
        Time: new Date(last.takenMs).toISOString(),
        Bytes: last.bytes,
      },
    }),
    ...(error && { Error: error }),
    ...(warning && { Warning: warning }),
    ...(record.drop && { Drop: dropText(record.drop) }),
    ...(record.lapse && { Stopped: record.lapse.reason }),
    ...(Restore && { Restore }),
  };
}

export interface BackupAdvice {
  /** Whole sentences. */
  readonly text: string;
  /** When the age in the text changes. */
  readonly until?: Instant;
}

/**
 * For a task whose volumes are lost. Returns undefined if none has a backup.
 *
 * @param now undefined for a text without the backup's age
 */
export function backupAdvice(
  homes: readonly VolumeHome[],
  records: BackupRecords,
  node: Node | undefined,
  now?: Instant,
): BackupAdvice | undefined {
  const saved = homes.flatMap((home): readonly BackedUp[] => {
    if (mayHaveLaterBackup(records, home)) return [{ home, last: undefined }];
    const last = lastBackupOf(home, records.backupOf(home.id));
    return last === undefined ? [] : [{ home, last }];
  });
  if (saved.length === 0) return undefined;
  const others = homes.filter((one) => !saved.some(({ home }) => home === one));
  const lacking = others.map(({ id }) => shownName(id)).join(", ");
  const takenMs = Math.min(...saved.map(({ last }) => last?.takenMs ?? 0));
  const isKnown = saved.every(({ last }) => last !== undefined);
  const ageMs = (now ?? takenMs) - takenMs;
  // Each new text is a write of the task, so the age does not count seconds.
  const age = ageMs < MINUTE_MS ? "less than a minute" : formatAge(ageMs);
  const command = restoreCommand(saved, node);
  const when = node?.status.state === "down" ? "If the node is off for good" : "To restore it";
  const sentences = [
    isKnown
      ? `The last backup is ${now === undefined ? `from ${formatMinute(takenMs)}` : `${age} old`}.`
      : `The restored managers don't know the last backup; \`skep volume snapshots ${shownName(saved[0]?.home.id ?? "")}\` shows it.`,
    saved.some(({ home }) => records.backupOf(home.id)?.drop) && "Later snapshots are far smaller.",
    lacking && `There is none of ${lacking}.`,
    command && `${when}: \`${command}\`.`,
  ];
  return {
    text: sentences.filter(Boolean).join(" "),
    ...(now !== undefined && isKnown && { until: takenMs + Math.max(MINUTE_MS, nextAge(ageMs)) }),
  };
}
