/** Reads the cluster's schedule of backups from the store. */
import type {
  BackupSecrets,
  Cluster,
  ClusterBackup,
  GoodBackup,
} from "../../../shared/domain/objects.ts";
import { BACKUP_LABEL_NAME } from "../../../shared/features/volume-backups/backup-secrets.ts";
import {
  CLUSTER_REPOSITORY,
  hashOf,
  type RepositoryAccess,
} from "../../../shared/features/volume-backups/repository.ts";
import { refuse } from "../../../shared/util/document.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { ReadTx } from "../../store/types.ts";
import { accessOf } from "../../volumes/repository-access.ts";
import { placeOf } from "../volume-backups/place.ts";

/** With this id, the code for a volume's record takes the cluster's too. */
export const RECORD_ID: string = CLUSTER_REPOSITORY;

/** Returns undefined while the cluster has no schedule. */
export function backupOf(tx: ReadTx): ClusterBackup | undefined {
  return tx.get("clusterBackup", RECORD_ID);
}

const NO_SCHEDULE =
  "the cluster has no schedule of backups. `skep backup to PLACE` sets them up, for an SFTP server, an S3 bucket or a folder";

export function requireSchedule(tx: ReadTx): ClusterBackup {
  return backupOf(tx) ?? refuse("", NO_SCHEDULE, "NOT_FOUND");
}

/** Throws a ClusterError if there is no schedule, or if a secret is missing or faulty. */
export function scheduleAccess(tx: ReadTx): RepositoryAccess {
  return clusterAccess(tx, requireSchedule(tx).secrets);
}

/**
 * A restored or forced cluster keeps its id, but may be a rehearsal, or older than the newest
 * snapshots. So it begins a series of its own, and removes none of those that it came from.
 */
export function seriesOf({ id, restored, succession }: Cluster): string {
  const sinceMs = Math.max(restored?.atMs ?? 0, succession?.atMs ?? 0);
  return sinceMs === 0 ? id : `${id.slice(0, 15)}${sinceMs.toString(36)}`;
}

/** Returns the last good backup, unless the repository's secret has named another place since. */
export function lastInPlace(tx: ReadTx, { last, secrets }: ClusterBackup): GoodBackup | undefined {
  return last?.place === placeOf(tx, secrets) ? last : undefined;
}

/** Changes with a volume's first backup in a place or a series, which only a later state can find. */
export function volumesHash(tx: ReadTx): string {
  const rows = [...tx.all("backupRepository")].filter(({ volume }) => volume !== RECORD_ID);
  return rows.length === 0 ? "" : hashOf(rows.map(({ id, series }) => `${id} ${series}`).join());
}

/** The refusals and errors that volumes share name labels. The cluster has options in their place. */
export function inOptions(message: string): string {
  return message.replaceAll(`${BACKUP_LABEL_NAME}.`, "--");
}

/** Throws a ClusterError, which quotes nothing of a secret, if one is missing or faulty. */
export function clusterAccess(tx: ReadTx, secrets: BackupSecrets): RepositoryAccess {
  try {
    return accessOf(tx, secrets, CLUSTER_REPOSITORY);
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    throw new ClusterError(error.code, inOptions(error.message));
  }
}
