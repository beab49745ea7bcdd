/**
 * Reads the records of backups that 0.3.0 stored, which name neither their service nor their
 * repository's place. Only other objects tell these, so the readers pass those in.
 */
import type { GoodBackup, Secret, Service, VolumeBackup } from "../objects.ts";
import type { ServiceSpec } from "../spec.ts";

/** Finds the service of a record that names none, by its present or its previous spec. */
export function findUnnamedService(
  services: Iterable<Service>,
  backsUpVolume: (service: Pick<Service, "id" | "spec">) => boolean,
): Service | undefined {
  const specsOf = ({ spec, previousSpec = {} }: Service): ServiceSpec[] => [spec, previousSpec];
  return [...services].find((service) =>
    specsOf(service).some((spec) => backsUpVolume({ id: service.id, spec })),
  );
}

/** True if only the record's service leads to the repository of its last backup. */
export function isPlacedByService({ last }: VolumeBackup): boolean {
  return last !== undefined && last.place === undefined;
}

/**
 * True if the backup went to this place. One without a place did, unless the secret is newer.
 * @param secret the one that names the place today
 */
export function wentToPlace(
  backup: GoodBackup,
  place: string,
  secret: Secret | undefined,
): boolean {
  if (backup.place !== undefined) return backup.place === place;
  return secret === undefined || secret.meta.createdMs <= backup.endedMs;
}
