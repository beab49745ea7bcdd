/** Tells whether a backup goes to the repository that has held the earlier ones. */
import { utf8Text } from "../../../shared/domain/json-bytes.ts";
import type { BackupSecrets, GoodBackup, VolumeBackup } from "../../../shared/domain/objects.ts";
import { placeHash } from "../../../shared/features/volume-backups/repository.ts";
import { managersLevel } from "../../store/managers-level.ts";
import type { ReadTx } from "../../store/types.ts";

/** This feature level brought places, drops and lapses. */
export const GUARDS_LEVEL = 4;

export function storesGuards(tx: ReadTx): boolean {
  return managersLevel(tx) >= GUARDS_LEVEL;
}

/** A secret that is made again with the same place, or with a new login, gives the same result. */
export function placeOf(tx: ReadTx, { repository = "" }: BackupSecrets): string {
  const [secret] = tx.by("secret", "name", repository);
  return placeHash(secret === undefined ? "" : utf8Text(secret.data));
}

/**
 * Returns the last backup if the repository of these secrets must still have it. The operator asks
 * for a new repository with the run's flag, or by naming another place.
 */
export function heldBackupOf(
  tx: ReadTx,
  record: VolumeBackup | undefined,
  secrets: BackupSecrets,
): GoodBackup | undefined {
  const { last, run } = record ?? {};
  if (last === undefined || run?.makesRepository) return undefined;
  if (last.place !== undefined) return last.place === placeOf(tx, secrets) ? last : undefined;
  // Skep 0.3.0 stored no place.
  const [secret] = tx.by("secret", "name", secrets.repository ?? "");
  return secret !== undefined && secret.meta.createdMs > last.endedMs ? undefined : last;
}
