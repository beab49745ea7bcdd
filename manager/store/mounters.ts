/**
 * Finds the services that may mount a storage, by the store's index `storage`. A check that runs for
 * each service of a stack must not read all services of the cluster.
 */

import type { Service } from "../../shared/domain/objects.ts";
import { localVolumesOf, withPlainVolumes } from "../../shared/domain/volumes/local-volumes.ts";
import { type Described, type Place, storagesOf } from "../../shared/domain/volumes/storage.ts";
import type { ReadTx } from "./types.ts";

/** Deeper folders count as their ancestor at this depth, so that a long path has few keys. */
const MAX_DEPTH = 12;

/** A device's path and those around it, outermost first. */
function pathsTo(device: string): readonly string[] {
  const names = device.split("/", MAX_DEPTH);
  return names.map((_, at) => names.slice(0, at + 1).join("/"));
}

/** The keys of a service in the index. They follow from its present spec and its first slot. */
export function storageKeys(service: Described): readonly string[] {
  const storages = storagesOf(service);
  if (storages.length === 0) return [];
  const volumes = localVolumesOf(withPlainVolumes(service.spec), service.id, 1);
  const devices = storages.flatMap(({ device }) => (device === undefined ? [] : [pathsTo(device)]));
  return [
    ...[...storages, ...volumes].map(({ name }) => `name ${name}`),
    ...devices.flatMap((paths) => [`at ${paths.at(-1)}`, ...paths.map((path) => `in ${path}`)]),
  ];
}

/** Returns the services that mount a volume or folder of one of these names, ordered by id. */
export function mountersOfNames(
  tx: Pick<ReadTx, "by">,
  names: readonly string[],
): readonly Service[] {
  return servicesUnder(
    tx,
    names.map((name) => `name ${name}`),
  );
}

/** Returns every service with a mount for which `sharesData` holds, and perhaps a few more. */
export function mountersNear(
  tx: Pick<ReadTx, "by">,
  { name, device }: Pick<Place, "name" | "device">,
): readonly Service[] {
  if (device === undefined) return mountersOfNames(tx, [name]);
  const paths = pathsTo(device);
  const around = paths.map((path) => `at ${path}`);
  return servicesUnder(tx, [`name ${name}`, `in ${paths.at(-1)}`, ...around]);
}

function servicesUnder(tx: Pick<ReadTx, "by">, keys: readonly string[]): readonly Service[] {
  const found = keys.flatMap((key) => tx.by("service", "storage", key));
  const byId = new Map(found.map((service) => [service.id, service]));
  return [...byId.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}
