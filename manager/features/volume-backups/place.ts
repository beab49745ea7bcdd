/** Tells whether a backup goes to the repository that has held the earlier ones. */

import { utf8Text } from "../../../shared/domain/api/json-bytes.ts";
import { isPlacedByService, wentToPlace } from "../../../shared/domain/migration/volume-backups.ts";
import type {
  BackupRepository,
  BackupSecrets,
  VolumeBackup,
} from "../../../shared/domain/objects.ts";
import { shownName } from "../../../shared/domain/volumes/folders.ts";
import type { FolderRepository } from "../../../shared/features/volume-backups/backup-report.ts";
import type { Neighbour } from "../../../shared/features/volume-backups/backups-topic.ts";
import {
  CLUSTER_REPOSITORY,
  placeHash,
} from "../../../shared/features/volume-backups/repository.ts";
import { type CommandLine, sh } from "../../../shared/util/command-line.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { newMeta } from "../../store/new-meta.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { accessOf, secretsOfService } from "../../volumes/repository-access.ts";

/** More than one, because the operator may have deleted a removed volume's repository. */
const MAX_NEIGHBOURS = 3;
/** The managers remember this many repositories of volumes that are gone. */
const MAX_UNUSED = 1_000;
const FOLDER = /^\s*(local:)?\//;

/** A secret that is made again with the same place, or with a new login, gives the same result. */
export function placeOf(tx: ReadTx, secrets: BackupSecrets): string {
  return placeHash(placeText(tx, secrets)) + (secrets.team === undefined ? "" : `.${secrets.team}`);
}

/** Returns undefined unless the service names no secret, and the cluster's place is closed to it. */
export function whyNoPlace(
  tx: ReadTx,
  secrets: BackupSecrets,
  owner: string | undefined,
): string | undefined {
  if (Object.keys(secrets).length > 0) return undefined;
  const users = owner === undefined ? "stacks" : "teams";
  return `expected a secret for skep.backup.repository too, or a place for ${users}, which an admin opens with \`${openPlaceCommand(tx, owner)}\``;
}

export function openPlaceCommand(tx: ReadTx, owner: string | undefined): CommandLine {
  const hasPlace = tx.get("clusterBackup", CLUSTER_REPOSITORY) !== undefined;
  if (!hasPlace && owner === undefined) return sh`skep backup to PLACE`;
  return sh`skep backup schedule --stacks${owner === undefined} --teams${owner !== undefined}`;
}

/** Returns the path of a place that is a folder. */
export function folderOf(place: string): string | undefined {
  return FOLDER.test(place) ? place.trim().replace(/^local:/, "") : undefined;
}

export function isInFolder(tx: ReadTx, secrets: BackupSecrets): boolean {
  return FOLDER.test(placeText(tx, secrets));
}

export function placeText(tx: ReadTx, { repository = "" }: BackupSecrets): string {
  const [secret] = tx.by("secret", "name", repository);
  return secret === undefined ? "" : utf8Text(secret.data);
}

/**
 * Returns the series that the volume's repository must still have. The operator asks for a new
 * repository with the run's flag, or by naming another place.
 */
export function heldSeriesOf(tx: ReadTx, name: string, secrets: BackupSecrets): string | undefined {
  const { last, run } = tx.get("volumeBackup", name) ?? {};
  if (run?.makesRepository) return undefined;
  const place = placeOf(tx, secrets);
  const known = tx.get("backupRepository", `${place}/${name}`);
  if (known !== undefined || last === undefined) return known?.series;
  const [secret] = tx.by("secret", "name", secrets.repository ?? "");
  return wentToPlace(last, place, secret) ? last.series : undefined;
}

/**
 * Returns the other repositories in the place, of which one must exist before a first backup makes
 * its own. A folder may be another disk on each node, so there only the node's own count.
 */
export function neighboursOf(
  tx: ReadTx,
  name: string,
  secrets: BackupSecrets,
  nodeId: NodeId,
): readonly Neighbour[] {
  if (tx.get("volumeBackup", name)?.run?.makesRepository) return [];
  const isFolder = accessOf(tx, secrets, name).location.startsWith("/");
  return tx
    .by("backupRepository", "place", placeOf(tx, secrets))
    .filter((one) => one.volume !== name && (!isFolder || one.nodeId === nodeId))
    .sort(newestFirst)
    .slice(0, MAX_NEIGHBOURS)
    .map(({ volume }) => ({ name: volume, location: accessOf(tx, secrets, volume).location }));
}

/** Call this after each good backup. */
export function noteRepository(
  tx: WriteTx,
  { id: volume, last }: VolumeBackup,
  nodeId: NodeId,
): void {
  if (last?.place === undefined) return;
  const { place, series, endedMs } = last;
  const fields = { id: `${place}/${volume}`, place, volume, series, nodeId, endedMs };
  const stored = tx.get("backupRepository", fields.id);
  if (stored !== undefined) {
    tx.update("backupRepository", { ...fields, meta: stored.meta });
    return;
  }
  const unused = [...tx.all("backupRepository")].filter(
    (one) => !tx.get("volumeBackup", one.volume),
  );
  for (const { id } of unused.sort(newestFirst).slice(MAX_UNUSED))
    tx.remove("backupRepository", id);
  tx.create("backupRepository", { ...fields, meta: newMeta() });
}

/** Those of volumes that are gone are listed too, while a secret still names their place. */
export function folderRepositories(tx: ReadTx): readonly FolderRepository[] {
  return [...tx.all("secret")].flatMap(({ spec: { Name: Secret = "" }, data }) => {
    const text = utf8Text(data);
    if (!FOLDER.test(text)) return [];
    const hash = placeHash(text);
    const recorded = [...tx.all("backupRepository")].filter(({ place }) => place.startsWith(hash));
    const byService = [...tx.all("volumeBackup")].filter(isPlacedByService);
    const unrecorded = byService.flatMap(({ id: volume, serviceId }) => {
      const service = serviceId && tx.get("service", serviceId);
      const isHere = service && secretsOfService(tx, service).repository === Secret;
      const home = isHere ? tx.get("volumeHome", volume) : undefined;
      return home === undefined ? [] : { volume, nodeId: home.nodeId };
    });
    return [...recorded, ...unrecorded].map((one) => ({
      Volume: shownName(one.volume),
      NodeID: one.nodeId,
      Secret,
    }));
  });
}

function newestFirst(a: BackupRepository, b: BackupRepository): number {
  return b.endedMs - a.endedMs || (a.id < b.id ? -1 : 1);
}
