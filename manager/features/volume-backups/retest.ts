/**
 * Makes a backup due when its place or one of its secrets has changed. Only a run shows whether the
 * new ones work, and a new place has nothing to restore before one.
 */

import type {
  BackupRun,
  BackupSecrets,
  Secret,
  VolumeBackup,
} from "../../../shared/domain/objects.ts";
import { SECRET_ROLES } from "../../../shared/features/volume-backups/backup-secrets.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { ReadTx } from "../../store/types.ts";
import { MANUAL } from "./labels.ts";
import { placeOf } from "./place.ts";

/** A change of the storage changes several secrets, one by one. */
const SETTLE_MS = 60_000;

/** Returns Infinity if the last run had the present secrets, or if only a person starts runs. */
export function retestMs(tx: ReadTx, record: VolumeBackup, secrets: BackupSecrets): Instant {
  const { schedule, outcome, last } = record;
  if (schedule === MANUAL || outcome === undefined || secrets.repository === undefined)
    return Infinity;
  const changedMs = secretsChangedMs(tx, secrets);
  if (changedMs > outcome.endedMs) return changedMs + SETTLE_MS;
  const hasMoved = last?.place !== undefined && last.place !== placeOf(tx, secrets);
  return hasMoved && outcome.error === undefined ? outcome.endedMs : Infinity;
}

/** A node keeps the secrets with which its run began, so a good run says nothing about later ones. */
export function withRetest<Stored extends VolumeBackup>(
  tx: ReadTx,
  record: Stored,
  run: BackupRun,
  secrets: BackupSecrets,
): Stored {
  const { schedule, outcome } = record;
  const changedMs = secretsChangedMs(tx, secrets);
  if (schedule === MANUAL || outcome === undefined) return record;
  if (changedMs <= run.startedMs || changedMs > outcome.endedMs) return record;
  return { ...record, outcome: { ...outcome, retryMs: changedMs + SETTLE_MS } };
}

function secretsChangedMs(tx: ReadTx, secrets: BackupSecrets): Instant {
  const named = SECRET_ROLES.flatMap((role) => tx.by("secret", "name", secrets[role] ?? ""));
  return Math.max(...named.map((secret) => dataChangedMs(tx, secret)));
}

/** A rollback makes an old version the newest again, which only the replaced one's time shows. */
export function dataChangedMs(tx: ReadTx, { id, meta, version = 1 }: Secret): Instant {
  const versions = version > 1 ? [...tx.all("secret")] : [];
  const replaced = versions.filter(({ replacedBy }) => replacedBy === id);
  return Math.max(meta.createdMs, ...replaced.map((one) => one.meta.updatedMs));
}
