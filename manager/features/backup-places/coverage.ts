/** Finds the volumes without a backup, and whether the cluster has one off its machines. Pure. */

import type { Service } from "../../../shared/domain/objects.ts";
import type { Notice } from "../../../shared/domain/verdict/problem.ts";
import { shownName } from "../../../shared/domain/volumes/folders.ts";
import type { BackupCoverage } from "../../../shared/features/cluster-backups/coverage.ts";
import { needsNoBackup } from "../../../shared/features/volume-backups/backup-secrets.ts";
import { isPreviewOwner } from "../../store/previews.ts";
import type { Change, ReadTx } from "../../store/types.ts";
import { binds } from "../../volumes/home.ts";
import { lastBackupOf } from "../../volumes/last-backup.ts";
import { mayBeOnCluster } from "../cluster-backups/on-cluster.ts";
import { backupOf, lastInPlace, volumesHash } from "../cluster-backups/record.ts";
import { volumeOfMount } from "../volume-backups/jobs.ts";
import { writtenBy } from "../volume-backups/lapse.ts";
import { holdsData } from "../volume-backups/left-out.ts";
import { type ExposedVolume, exposedVolumes, type Shares } from "./exposed.ts";
import { noBackupNotices } from "./notices.ts";

const MAX_NAMES = 100;
const OF_BACKUPS = ["volumeHome", "volumeBackup", "clusterBackup", "secret"];
const OF_ADDRESSES = ["node", "cluster", "service"];

export function changesCoverage({ table, before, after }: Change): boolean {
  if (table === "task") return (after ?? before).unkeptPaths !== undefined;
  return OF_BACKUPS.includes(table) || OF_ADDRESSES.includes(table);
}

export interface BackupState {
  readonly coverage: BackupCoverage;
  readonly notices: readonly Notice[];
}

export function backupStateOf(tx: ReadTx, shares: Shares = []): BackupState {
  const exposed = exposedVolumes(tx, shares);
  return { coverage: coverageOf(tx, exposed), notices: noBackupNotices(tx, exposed) };
}

function coverageOf(tx: ReadTx, exposed: readonly ExposedVolume[]): BackupCoverage {
  const homes = [...tx.all("volumeHome")].filter((home) => binds(home) && home.used);
  const services = [...tx.all("service")];
  const isExempt = ({ spec, owner }: Service): boolean =>
    needsNoBackup(spec) || isPreviewOwner(tx, owner);
  const needless = writtenVolumes(tx, services.filter(isExempt));
  const written = writtenVolumes(
    tx,
    services.filter((service) => !isExempt(service)),
  );
  const kept = homes.map(({ id }) => id).filter((name) => !needless.has(name));
  const homeless = exposed.flatMap(({ name, lacks }) => (lacks === "home" ? name : []));
  const names = [...new Set([...kept, ...written, ...homeless])];
  const isSaved = (name: string): boolean =>
    lastBackupOf(tx.get("volumeHome", name), tx.get("volumeBackup", name)) !== undefined;
  const beside = new Set(
    exposed.flatMap(({ name, lacks }) => (lacks === "distance" && isSaved(name) ? name : [])),
  );
  const moved = new Set(exposed.flatMap(({ name, lacks }) => (lacks === "run" ? name : [])));
  const unsaved = names.filter((name) => !isSaved(name) || beside.has(name) || moved.has(name));
  const stopped = [...written].filter(
    (name) => isSaved(name) && tx.get("volumeBackup", name)?.schedule === "",
  );
  const record = backupOf(tx);
  const last = record && lastInPlace(tx, record);
  return {
    volumes: names.length,
    unsaved: unsaved.length,
    unsavedNames: unsaved.slice(0, MAX_NAMES).map((name) => shownName(name)),
    ...(beside.size > 0 && { hasLocal: true }),
    ...(needless.size > 0 && { hasExempt: true }),
    ...(stopped.length > 0 && { stopped: stopped.length }),
    isClusterScheduled: record !== undefined,
    ...(last && {
      cluster: {
        takenMs: last.takenMs,
        mayBeOnCluster: mayBeOnCluster(tx, record.secrets),
        lacksVolumes: record.savedVolumes !== volumesHash(tx),
      },
    }),
  };
}

/** Also those without a home, such as the volume of several replicas, or a plugin's. */
function writtenVolumes(tx: ReadTx, services: readonly Service[]): ReadonlySet<string> {
  const names = services.flatMap((service) =>
    (service.spec.TaskTemplate?.ContainerSpec?.Mounts ?? []).filter(holdsData).flatMap((mount) => {
      const volume = volumeOfMount(service, mount, 1);
      if (volume === undefined) return (mount.Type === "volume" && mount.Source) || [];
      if (!volume.perSlot) return volume.name;
      // The service may have no first slot, and those that it has have their homes.
      return writtenBy(tx, service).filter((name) => tx.get("volumeHome", name)?.used);
    }),
  );
  return new Set(names);
}
