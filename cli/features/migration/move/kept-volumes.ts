/**
 * Names the anonymous volumes of a service's tasks in its spec. No data are copied: a template
 * gives each slot, or each node, the name that the engine once chose.
 */

import { STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";
import type { MigrationPlace } from "../../../../shared/domain/objects.ts";
import type { Mount, ServiceSpec } from "../../../../shared/domain/spec.ts";
import { isLasting, LASTING_LABEL } from "../../../../shared/domain/volumes/image-volumes.ts";
import {
  isKept,
  isUnnamed,
  KEPT_LABEL,
  mountsOf,
  targetOf,
  withMounts,
} from "../../../../shared/domain/volumes/kept-mounts.ts";

/** Marks a kept mount of a spec whose updates were start-first. */
const ORDER_LABEL = "skep.migrate.was-start-first";

/** @param idOf gives a place's node the id that it has in the spec's cluster */
export function withKeptVolumes(
  given: ServiceSpec,
  places: readonly MigrationPlace[],
  idOf: (nodeId: string) => string,
): ServiceSpec {
  const spec = withoutKeptVolumes(given);
  const targets = new Set(places.flatMap(({ volumes }) => volumes.map(({ target }) => target)));
  if (targets.size === 0) return spec;
  // The old and the new task of such an update would write the same volume.
  const startsFirst = spec.UpdateConfig?.Order === "start-first";
  const named = (mount: Mount, origin: string): Mount => {
    const Source = places.map((place) => sourceOf(place, targetOf(mount), idOf)).join("");
    const marks = { [KEPT_LABEL]: origin, ...(startsFirst && { [ORDER_LABEL]: "true" }) };
    const Labels = { ...mount.VolumeOptions?.Labels, ...marks };
    return { ...mount, Source, VolumeOptions: { ...mount.VolumeOptions, Labels } };
  };
  const mounts = mountsOf(spec);
  const ofImage = [...targets].filter((one) => !mounts.some((mount) => targetOf(mount) === one));
  const kept = withMounts(spec, [
    ...mounts.map((mount) =>
      isUnnamed(mount) && targets.has(targetOf(mount)) ? named(mount, "spec") : mount,
    ),
    ...ofImage.sort().map((Target) => named({ Type: "volume", Target }, "image")),
  ]);
  return startsFirst ? withOrder(kept, "stop-first") : kept;
}

/** Any other slot or node gets an empty name, which is a new anonymous volume. */
function sourceOf(
  { slot, nodeId, volumes }: MigrationPlace,
  target: string,
  idOf: (nodeId: string) => string,
): string {
  const name = volumes.find((volume) => volume.target === target)?.name;
  const owner = slot === 0 ? `.Node.ID "${idOf(nodeId)}"` : `.Task.Slot "${slot}"`;
  return name === undefined ? "" : `{{if eq ${owner}}}${name}{{end}}`;
}

/** True if a move or a deploy has named the volume, which its user left anonymous. */
export function wasAnonymous(mount: Mount): boolean {
  return isKept(mount) || isLasting(mount);
}

export function withoutKeptVolumes(spec: ServiceSpec): ServiceSpec {
  const mounts = mountsOf(spec);
  if (!mounts.some(wasAnonymous)) return spec;
  const unnamed = withMounts(spec, mounts.flatMap(asWritten));
  const startedFirst = mounts.some(({ VolumeOptions }) => VolumeOptions?.Labels?.[ORDER_LABEL]);
  return startedFirst ? withOrder(unnamed, "start-first") : unnamed;
}

function asWritten(mount: Mount): readonly Mount[] {
  const { Source: _name, VolumeOptions, ...rest } = mount;
  if (isLasting(mount)) {
    const { [LASTING_LABEL]: origin, [STACK_LABEL]: _, ...Labels } = VolumeOptions?.Labels ?? {};
    return origin === "image" ? [] : [{ ...rest, VolumeOptions: { ...VolumeOptions, Labels } }];
  }
  const { [KEPT_LABEL]: origin, [ORDER_LABEL]: _order, ...Labels } = VolumeOptions?.Labels ?? {};
  if (origin === undefined) return [mount];
  return origin === "image" ? [] : [{ ...rest, VolumeOptions: { ...VolumeOptions, Labels } }];
}

function withOrder(spec: ServiceSpec, Order: "start-first" | "stop-first"): ServiceSpec {
  return { ...spec, UpdateConfig: { ...spec.UpdateConfig, Order } };
}
