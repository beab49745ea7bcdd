/**
 * Finds a spec's *plain folders*: the writable bind mounts that no deploy has placed, and the folders
 * that volumes bind with `o=bind`. Such a path may be a socket, a share or an unused folder, so it gets
 * a home only when its node finds data in it (manager/volumes/ties.ts).
 */

import { cached } from "../../util/cached.ts";
import { isBind } from "../labels/api-access.ts";
import { labelOf } from "../labels/label-values.ts";
import type { Mount, ServiceSpec } from "../spec.ts";
import { isAtOrIn, PATHS_LABEL } from "./folders.ts";
import { mountsOf, withMounts } from "./kept-mounts.ts";
import { boundFolderOf, type LocalVolume, localVolumesOf } from "./local-volumes.ts";
import { isSystemPath } from "./system-paths.ts";

const SCRATCH_TREES: readonly string[] = ["/var/log", "/var/cache", "/tmp"];

/** True for the places where stacks of Swarm keep logs and caches, which they expect to lose. */
export function isScratchPath(path: string): boolean {
  return SCRATCH_TREES.some((tree) => isAtOrIn(path, tree));
}

/** Returns the path of the node that a mount writes, if any. */
export function writtenPathOf(mount: Mount): string | undefined {
  if (mount.ReadOnly) return undefined;
  const { Name, Options } = mount.VolumeOptions?.DriverConfig ?? {};
  return isBind(mount) ? mount.Source : boundFolderOf(Name, Options);
}

/** By spec, then by service and slot. */
const known: WeakMap<ServiceSpec, Map<string, readonly LocalVolume[]>> = new WeakMap();

export function plainFoldersOf(
  spec: ServiceSpec,
  serviceId: string,
  slot: number,
): readonly LocalVolume[] {
  if (!mountsOf(spec).some(writtenPathOf)) return [];
  const bySlot = cached(known, spec, () => new Map<string, readonly LocalVolume[]>());
  return cached(bySlot, `${serviceId}.${slot}`, () => {
    const placed = localVolumesOf(spec, serviceId, slot).map(({ name }) => name);
    return localVolumesOf(withMadeFolders(spec), serviceId, slot)
      .filter(({ name }) => !placed.includes(name))
      .map((volume) => ({ ...volume, folder: { isMade: false, isPlain: true } }));
  });
}

/** A plain folder has the name that it would have if the node made it. */
function withMadeFolders(spec: ServiceSpec): ServiceSpec {
  const mounts = mountsOf(spec)
    .flatMap((mount) => writtenPathOf(mount) ?? [])
    .map((Source): Mount => ({ Type: "bind", Source, BindOptions: { CreateMountpoint: true } }));
  return withMounts(spec, mounts);
}

/** Returns all that may keep a slot's tasks on one node. */
export function localDataOf(
  spec: ServiceSpec,
  serviceId: string,
  slot: number,
): readonly LocalVolume[] {
  const [placed, plain] = [
    localVolumesOf(spec, serviceId, slot),
    plainFoldersOf(spec, serviceId, slot),
  ];
  return plain.length === 0 ? placed : [...placed, ...plain];
}

/**
 * True if data at this path of a plain folder would tie the service.
 * @param isOfFiles `skep` has deployed the service from Compose files
 */
export function mayTie(spec: ServiceSpec, path: string, isOfFiles: boolean): boolean {
  if (isOfFiles || !isScratchPath(path)) return true;
  return Object.keys(labelOf(spec, PATHS_LABEL) ?? {}).some((noted) => isAtOrIn(path, noted));
}

/**
 * The leader can't tell `skep service` from the docker CLI later. So `skep service` names the folders
 * that it adds below /tmp and the like in the label `skep.paths`, and those tie too.
 */
export function withNotedScratch(spec: ServiceSpec, before: ServiceSpec = {}): ServiceSpec {
  const had = mountsOf(before).map(writtenPathOf);
  const added = mountsOf(spec)
    .flatMap((mount) => writtenPathOf(mount) ?? [])
    .filter((path) => isScratchPath(path) && !isSystemPath(path) && !had.includes(path));
  if (added.length === 0) return spec;
  const notes = {
    ...Object.fromEntries(added.map((path) => [path, {}])),
    ...labelOf(spec, PATHS_LABEL),
  };
  return { ...spec, Labels: { ...spec.Labels, [PATHS_LABEL.name]: JSON.stringify(notes) } };
}
