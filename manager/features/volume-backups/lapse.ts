/**
 * Finds the volumes whose backups have stopped although nobody said that they should.
 *
 * The rule asks only whether a volume that had a schedule still has a job. The causes below only
 * choose the words, so a cause that is missing there is noticed all the same.
 */

import {
  findUnnamedService,
  isPlacedByService,
} from "../../../shared/domain/migration/volume-backups.ts";
import type { Service, VolumeBackup } from "../../../shared/domain/objects.ts";
import { isHeldForMigration } from "../../../shared/domain/specs/migration-stage.ts";
import {
  localVolumesOf,
  mountsLocalVolume,
  withPlainVolumes,
} from "../../../shared/domain/volumes/local-volumes.ts";
import { EXTERNAL } from "../../../shared/domain/volumes/volume-identity.ts";
import {
  BACKUP_LABEL_NAME,
  needsNoBackup,
} from "../../../shared/features/volume-backups/backup-secrets.ts";
import { shown } from "../../store/shown.ts";
import type { ReadTx } from "../../store/types.ts";
import { mayTouch } from "../../volumes/owner.ts";
import { needsHome } from "../../volumes/policy.ts";
import { volumesToBackUp } from "./jobs.ts";
import { settingsOf } from "./labels.ts";

type Described = Pick<Service, "id" | "spec" | "migration">;

export const NOT_LOCAL =
  "it was made with a plugin or with mount options, and Skep backs up only local volumes that have no options or bind a folder";

export function isNotLocal(tx: ReadTx, name: string): boolean {
  const home = tx.get("volumeHome", name);
  return home?.identity === EXTERNAL && home.isBound !== true;
}

/** Returns the volumes that a service asks backups of, each with that service. */
export function askedFor(tx: ReadTx, services: Iterable<Service>): ReadonlyMap<string, Service> {
  const rows = [...services].flatMap((service) => {
    if (settingsOf(service.spec) === undefined) return [];
    const slots = new Set([1, ...tx.by("task", "service", service.id).map(({ slot }) => slot)]);
    const names = [...slots].flatMap((slot) => volumesToBackUp(service, slot));
    return names.flatMap((name) =>
      mayTouch(tx, [service], [name]) ? [[name, service] as const] : [],
    );
  });
  return new Map(rows);
}

/** Returns the service that backed the volume up, unless it was removed. */
function ownerOf(tx: ReadTx, { id: name, serviceId }: VolumeBackup): Service | undefined {
  if (serviceId !== undefined) return tx.get("service", serviceId);
  return findUnnamedService(
    tx.all("service"),
    (service) => settingsOf(service.spec) !== undefined && volumesToBackUp(service).includes(name),
  );
}

export function isAccepted(record: VolumeBackup | undefined): boolean {
  return record?.schedule === "" && record.lapse === undefined;
}

/** A record that names no service has no heir, so the acceptance outlives the service. */
export function withAcceptedStop(stored: VolumeBackup): VolumeBackup {
  const { serviceId: _, ...record } = stored;
  return { ...(isPlacedByService(stored) ? stored : record), schedule: "" };
}

/** True if the volume still has the data that a service backed up until its removal. */
export function isOrphaned(tx: ReadTx, record: VolumeBackup | undefined): boolean {
  if (record?.serviceId === undefined || record.last === undefined) return false;
  const hasData = tx.get("volumeHome", record.id)?.series === record.last.series;
  return hasData && tx.get("service", record.serviceId) === undefined;
}

export function writtenBy(tx: ReadTx, { id, spec }: Described): readonly string[] {
  if (!mountsLocalVolume(spec)) return [];
  const slots = new Set([1, ...tx.by("task", "service", id).map(({ slot }) => slot)]);
  const volumes = [...slots].flatMap((slot) => localVolumesOf(spec, id, slot));
  return volumes.flatMap(({ name, writes }) => (writes ? name : []));
}

/** The schedule belongs to the volume, so the next service that writes the volume inherits the duty. */
function heirOf(tx: ReadTx, name: string): Service | undefined {
  const writers = [...tx.all("service")].filter((one) => writtenBy(tx, one).includes(name));
  return writers.find(({ spec }) => !needsNoBackup(spec));
}

/**
 * For a volume without a job. Returns undefined if the end of its backups is intended.
 *
 * @param asker the service that asks for the volume's backups in vain
 */
export function lapseOf(
  tx: ReadTx,
  record: VolumeBackup | undefined,
  asker: Service | undefined,
): { readonly owner: Service; readonly reason: string } | undefined {
  const heir = record && isOrphaned(tx, record) ? heirOf(tx, record.id) : undefined;
  if (isAccepted(record) && heir === undefined) return undefined;
  if (asker !== undefined) return { owner: asker, reason: NOT_LOCAL };
  if (record?.last === undefined) return undefined;
  const former = heir ?? ownerOf(tx, record);
  // The label speaks only for its own service, and another one may write the volume too.
  const owner = former && needsNoBackup(former.spec) ? heirOf(tx, record.id) : former;
  return owner && { owner, reason: whyNotBackedUp(tx, owner, record.id) };
}

export function whyNotBackedUp(tx: ReadTx, service: Described, name: string): string {
  const { id, spec } = service;
  const Name = shown(tx, "service", spec.Name);
  if (settingsOf(spec) === undefined) return `${Name} has no label ${BACKUP_LABEL_NAME}`;
  const volume = localVolumesOf(withPlainVolumes(spec), id, 1).find((one) => one.name === name);
  if (volume === undefined) return `no replica of ${Name} mounts it as a local volume or folder`;
  if (!volume.writes) return `${Name} mounts it read-only`;
  if (!needsHome(spec, volume)) return severalTasks(Name);
  if (isHeldForMigration(service))
    return `the Docker Swarm runs ${Name} until \`skep migrate move\``;
  return isNotLocal(tx, name) ? NOT_LOCAL : "no task has used it on any node yet";
}

export function severalTasks(service = ""): string {
  return `${service} may run several tasks, and each node then has data of its own under that name`;
}
