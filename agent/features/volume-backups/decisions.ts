/** Decides whether a backup may use a repository, which tasks it pauses, and whether it may remove old snapshots. */

import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import type { SizeDrop, Task } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { MAX_REPORT_BYTES } from "../../../shared/domain/topic.ts";
import {
  folderName,
  overlap,
  parseFolderName,
  titleOf,
} from "../../../shared/domain/volumes/folders.ts";
import {
  boundFolderOf,
  localVolumesOf,
  withPlainVolumes,
} from "../../../shared/domain/volumes/local-volumes.ts";
import {
  backupCommand,
  backupTitle,
} from "../../../shared/features/volume-backups/backup-words.ts";
import {
  type BackupReport,
  type BackupTarget,
  MAX_SNAPSHOTS,
  type Snapshot,
  type VolumeToBackUp,
} from "../../../shared/features/volume-backups/backups-topic.ts";
import { hashOf } from "../../../shared/features/volume-backups/repository.ts";
import {
  type MeasuredSnapshot,
  openDrop,
} from "../../../shared/features/volume-backups/size-drop.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { DAY_MS } from "../../../shared/util/time-units.ts";

/**
 * Says why the backup must fail. A new repository in the place of a lost one would most often be
 * on the disk that the backups should outlive.
 *
 * @param history oldest first; undefined if there is no repository
 */
export function repositoryFault(
  { name, heldSeries }: Pick<BackupTarget, "name" | "heldSeries">,
  history: readonly MeasuredSnapshot[] | undefined,
): string | undefined {
  if (heldSeries === undefined || history?.some(({ series }) => series === heldSeries)) {
    return undefined;
  }
  return lossText(name, name, history === undefined ? "is gone" : "has none of them any more");
}

/** @param owner the volume whose repository shows the loss: this one, or a neighbour */
export function lossText(name: string, owner: string, fault: string): string {
  return (
    `the repository that held the backups of ${backupTitle(owner)} ${fault}. ` +
    "If it is a folder, check that its disk is mounted on this node. " +
    `If the backups are lost for good, begin again with \`${backupCommand(name, "new-repository")}\``
  );
}

/** True if the task may write one of these volumes or folders, also through a volume that binds it. */
export function mayWrite(
  spec: ServiceSpec,
  { serviceId, slot }: Pick<Task, "serviceId" | "slot">,
  volumes: readonly string[],
): boolean {
  const named = localVolumesOf(withPlainVolumes(spec), serviceId, slot).flatMap(
    ({ name, writes }) => (writes ? name : []),
  );
  const bound = (spec.TaskTemplate?.ContainerSpec?.Mounts ?? []).flatMap((mount) => {
    const driver = mount.VolumeOptions?.DriverConfig;
    const path = mount.ReadOnly ? undefined : boundFolderOf(driver?.Name, driver?.Options);
    return path === undefined ? [] : folderName({ service: "", path, writes: true });
  });
  return [...named, ...bound].some((name) => volumes.some((volume) => sharesFiles(name, volume)));
}

function sharesFiles(a: string, b: string): boolean {
  const [one, other] = [parseFolderName(a), parseFolderName(b)];
  return one && other ? overlap(one.path, other.path) : a === b;
}

export interface Verdict {
  readonly drop: SizeDrop | undefined;
  /** False if the rule of `skep.backup.keep` must remove nothing. */
  readonly appliesRule: boolean;
  readonly warning: string | undefined;
}

/** The rule goes by the snapshots' times, so after a later snapshot it could remove the new one. */
export function futureWarning(
  name: string,
  history: readonly Snapshot[],
  made: Snapshot,
): string | undefined {
  return history.some(({ series, takenMs }) => series === made.series && takenMs > made.takenMs)
    ? `old snapshots were not removed, because ${backupTitle(name)} has one from the future. Check the nodes' clocks`
    : undefined;
}

/** @param history the snapshots before the new one, oldest first */
export function judgeSnapshot(
  { name, acceptedSnapshot }: Pick<VolumeToBackUp, "name" | "acceptedSnapshot">,
  history: readonly MeasuredSnapshot[],
  made: MeasuredSnapshot,
): Verdict {
  const drop = openDrop([...history, made], made.series, acceptedSnapshot);
  if (drop !== undefined) return { drop, appliesRule: false, warning: undefined };
  const future = futureWarning(name, history, made);
  if (future !== undefined) return { drop, appliesRule: false, warning: future };
  const hasNeverHadFiles = made.files === 0 && history.every(({ bytes }) => bytes === 0);
  const warning = hasNeverHadFiles
    ? `${titleOf(name)} is empty. Check that the service writes its data there`
    : undefined;
  return { drop, appliesRule: true, warning };
}

/**
 * A limit of 24 hours would make a daily backup prune only every other day. Each volume's day begins
 * at another time, so that they don't all prune at once.
 */
export function isFirstOfDay(name: string, history: readonly Snapshot[], now: Instant): boolean {
  const shiftMs = Number.parseInt(hashOf(name), 16) % DAY_MS;
  const dayOf = (ms: Instant): number => Math.floor((ms + shiftMs) / DAY_MS);
  return !history.some(({ takenMs }) => dayOf(takenMs) === dayOf(now));
}

/** Lists as many of the newest snapshots as fit into a report. */
export function listReport(all: readonly Snapshot[], drops: readonly SizeDrop[]): BackupReport {
  for (let older = Math.max(0, all.length - MAX_SNAPSHOTS); ; older++) {
    const snapshots = all.slice(older).map(({ id, takenMs, bytes, series, how }) => {
      return { id, takenMs, bytes, series, ...(how && { how }) };
    });
    const message = `${older} older snapshots are not listed; \`restic snapshots\` lists all`;
    const report: BackupReport = { state: "done", snapshots, drops, ...(older > 0 && { message }) };
    if (older === all.length || jsonBytes(report).length <= MAX_REPORT_BYTES) return report;
  }
}
