/** Finds the volumes whose data would be lost with their machine, for lack of a backup. Pure. */

import { wentToPlace } from "../../../shared/domain/migration/volume-backups.ts";
import type { BackupSecrets, Service, VolumeHome } from "../../../shared/domain/objects.ts";
import { isHeldForMigration } from "../../../shared/domain/specs/migration-stage.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import { shownName } from "../../../shared/domain/volumes/folders.ts";
import {
  discardsImageVolumes,
  isSingleReplica,
} from "../../../shared/domain/volumes/image-volumes.ts";
import { mountsOf } from "../../../shared/domain/volumes/kept-mounts.ts";
import { writtenBy } from "../../../shared/domain/volumes/storage.ts";
import { needsNoBackup } from "../../../shared/features/volume-backups/backup-secrets.ts";
import { placeHash } from "../../../shared/features/volume-backups/repository.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { isPreviewOwner } from "../../store/previews.ts";
import type { ReadTx } from "../../store/types.ts";
import { binds } from "../../volumes/home.ts";
import { lastBackupOf } from "../../volumes/last-backup.ts";
import { isBorrower, needsHome } from "../../volumes/policy.ts";
import { secretsOfService } from "../../volumes/repository-access.ts";
import { type TieFacts, tiedFoldersOf, tieFactsOf } from "../../volumes/ties.ts";
import { whyStoredThere } from "../restore-on-loss/storage.ts";
import { isBound } from "../volume-backups/bound.ts";
import { jobsOf, volumeOfMount, volumesToBackUp } from "../volume-backups/jobs.ts";
import { settingsOf } from "../volume-backups/labels.ts";
import { isNotLocal } from "../volume-backups/lapse.ts";
import { holdsData } from "../volume-backups/left-out.ts";
import { isInFolder, placeOf, placeText, whyNoPlace } from "../volume-backups/place.ts";

/** The folders of backups that are mounted shares, each by its `shareKey`. */
export type Shares = readonly string[];

export function shareKey(nodeId: NodeId, placeHash: string): string {
  return `${nodeId} ${placeHash}`;
}

export interface ExposedVolume {
  readonly name: string;
  readonly service: Service;
  /**
   * - `label`: no service asks for backups.
   * - `place`: the service asks for them, and has no place.
   * - `run`: the place has no backup of the volume's present data yet.
   * - `distance`: the place is on the volume's own machine.
   * - `mount`: the data are in a plain bind mount, which a backup leaves out.
   * - `home`: each task or node has its own volume, or the volume is not local. Skep can't back it up.
   */
  readonly lacks: "label" | "place" | "run" | "distance" | "mount" | "home";
}

/** Only what a service writes counts, so a removed stack's volume does not. */
export function exposedVolumes(tx: ReadTx, shares: Shares): readonly ExposedVolume[] {
  const services = [...tx.all("service")].filter((one) => mayNeedBackups(tx, one));
  const lacking = new Map<string, ExposedVolume | undefined>();
  for (const { service, homes } of jobsOf(tx, services)) {
    for (const home of homes) {
      const lacks = lackOf(tx, service, home, shares);
      lacking.set(home.id, lacks && { name: home.id, service, lacks });
    }
  }
  for (const service of services.filter(({ spec }) => settingsOf(spec) === undefined)) {
    for (const name of volumesWithData(tx, service))
      if (!lacking.has(name)) lacking.set(name, { name, service, lacks: "label" });
  }
  const ties = tieFactsOf(tx);
  for (const service of services) {
    for (const name of tiedBindsOf(service, ties))
      if (!lacking.has(name)) lacking.set(name, { name, service, lacks: "mount" });
  }
  for (const service of services) {
    for (const name of homelessVolumesOf(tx, service))
      if (!lacking.has(name)) lacking.set(name, { name, service, lacks: "home" });
  }
  const saved = new Set([...lacking].flatMap(([name, one]) => (one ? [] : dataKey(tx, name))));
  return [...lacking.values()]
    .filter((one) => one !== undefined)
    .filter(
      ({ name, lacks }) =>
        !(lacks === "label" || lacks === "mount") || !saved.has(dataKey(tx, name)),
    );
}

/** Each service that writes a folder has its own name for it. All of these have the same key. */
function dataKey(tx: ReadTx, name: string): string {
  return `${tx.get("volumeHome", name)?.nodeId} ${shownName(name)}`;
}

/** Leaves out the folders that volumes bind, because those are backed up by the volumes' names. */
function tiedBindsOf(service: Service, ties: TieFacts): readonly string[] {
  const tied = tiedFoldersOf(service, ties).map(({ name }) => name);
  if (tied.length === 0) return [];
  return writtenBy(service)
    .map(({ name }) => name)
    .filter((name) => tied.includes(name));
}

function homelessVolumesOf(tx: ReadTx, service: Service): readonly string[] {
  const { id, spec } = service;
  const named = mountsOf(spec)
    .filter(holdsData)
    .flatMap((mount) => {
      const volume = volumeOfMount(service, mount, 1);
      if (volume === undefined) return (mount.Type === "volume" && mount.Source) || [];
      return needsHome(spec, volume) && !isNotLocal(tx, volume.name) ? [] : volume.name;
    });
  if (isSingleReplica(spec) || discardsImageVolumes(spec)) return named;
  const tasks = tx.by("task", "service", id).filter(isWanted);
  const paths = tasks.flatMap(({ unkeptPaths = [] }) => unkeptPaths);
  return [...named, ...paths.map((path) => `${spec.Name}'s ${path}`)];
}

function mayNeedBackups(tx: ReadTx, service: Service): boolean {
  const { spec, owner } = service;
  if (isPreviewOwner(tx, owner)) return false;
  return !needsNoBackup(spec) && !isBorrower(spec) && !isHeldForMigration(service);
}

function volumesWithData(tx: ReadTx, service: Service): readonly string[] {
  if (volumesToBackUp(service).length === 0) return [];
  const slots = new Set([1, ...tx.by("task", "service", service.id).map(({ slot }) => slot)]);
  return [...slots].flatMap((slot) =>
    volumesToBackUp(service, slot).filter((name) => {
      const home = tx.get("volumeHome", name);
      return isBound(tx, service, slot, name) || (binds(home) && home.used);
    }),
  );
}

/** True if the place is on the volume's own machine, or is a folder that is not known to be a share. */
export function isBesideData(
  tx: ReadTx,
  secrets: BackupSecrets,
  home: VolumeHome,
  shares: Shares = [],
): boolean {
  const share = shareKey(home.nodeId, placeHash(placeText(tx, secrets)));
  if (isInFolder(tx, secrets) && !shares.includes(share)) return true;
  const record = tx.get("volumeBackup", home.id);
  return whyStoredThere(tx, { home, record, secrets }, tx.get("node", home.nodeId)) !== undefined;
}

function lackOf(
  tx: ReadTx,
  service: Service,
  home: VolumeHome,
  shares: Shares,
): ExposedVolume["lacks"] | undefined {
  const secrets = secretsOfService(tx, service);
  if (whyNoPlace(tx, secrets, service.owner) !== undefined) return "place";
  if (isBesideData(tx, secrets, home, shares)) return "distance";
  const last = lastBackupOf(home, tx.get("volumeBackup", home.id));
  const [secret] = tx.by("secret", "name", secrets.repository ?? "");
  return last && wentToPlace(last, placeOf(tx, secrets), secret) ? undefined : "run";
}
