/** Carries a service's lasting mounts over to its next spec, whoever writes that. */

import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import type { Mount, ServiceSpec } from "../../shared/domain/spec.ts";
import { isPerNode } from "../../shared/domain/specs/service-mode.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import {
  covers,
  discardsImageVolumes,
  firstNameOf,
  hasLastingMounts,
  isEngineName,
  isLasting,
  isSingleReplica,
  LASTING_LABEL,
  type Origin,
  originOf,
} from "../../shared/domain/volumes/image-volumes.ts";
import {
  isKept,
  isUnnamed,
  mountsOf,
  targetOf,
  withMounts,
} from "../../shared/domain/volumes/kept-mounts.ts";
import { lastingName } from "../../shared/node/lasting-name.ts";

export function mountAt(mounts: readonly Mount[], path: string): Mount | undefined {
  return mounts.find((mount) => targetOf(mount) === path);
}

/** The name that a single replica's volume has unless it was adopted or renewed. */
export function usualNameOf({ Name = "" }: ServiceSpec, path: string): string {
  return lastingName(Name, path, "1");
}

/** True for the mount into which `skep up` turns an anonymous volume of its file. */
export function isPlaceholder(spec: ServiceSpec, mount: Mount): boolean {
  const isUsual = firstNameOf(mount) === usualNameOf(spec, mount.Target ?? "");
  return mount.Type === "volume" && !isLasting(mount) && isUsual;
}

/** Other slots get an empty name, which is a new anonymous volume. So scaling replaces no task. */
export function inFirstSlot(name: string): string {
  return `{{if eq .Task.Slot "1"}}${name}{{end}}`;
}

export function asLasting(spec: ServiceSpec, mount: Mount, Source: string, origin: Origin): Mount {
  const stack = spec.Labels?.[STACK_LABEL];
  const Labels = {
    ...(stack && { [STACK_LABEL]: stack }),
    ...mount.VolumeOptions?.Labels,
    [LASTING_LABEL]: origin,
  };
  return { ...mount, Source, VolumeOptions: { ...mount.VolumeOptions, Labels } };
}

/**
 * Gives the path a lasting mount, in place of the spec's unnamed one if it has that.
 * @param isOfSkep false for the docker CLI's mounts, which `insistsOnLastingMounts` knows by that
 */
export function withLastingMount(
  spec: ServiceSpec,
  path: string,
  Source: string,
  isOfSkep = true,
): ServiceSpec {
  const stacked = isOfSkep ? spec : {};
  const mounts = mountsOf(spec);
  const unnamed = mountAt(mounts, path);
  const mount = unnamed
    ? asLasting(stacked, unnamed, Source, "file")
    : asLasting(stacked, { Type: "volume", Target: path }, Source, "image");
  return withMounts(
    spec,
    unnamed ? mounts.with(mounts.indexOf(unnamed), mount) : [...mounts, mount],
  );
}

/**
 * A file does not know the lasting mounts, so its next deploy would start the task on an empty
 * volume. They stay until the spec mounts something else at their paths, or has the label.
 */
export function withLastingMounts(spec: ServiceSpec, stored: ServiceSpec | undefined): ServiceSpec {
  const had = mountsOf(stored ?? {}).filter((mount) => isLasting(mount) || isKept(mount));
  if (had.length === 0 && !hasLastingMounts(spec)) return spec;
  const given = mountsOf(spec).map((mount) => {
    const isAnonymous = isUnnamed(mount) || isPlaceholder(spec, mount);
    const old = isAnonymous ? mountAt(had, targetOf(mount)) : undefined;
    if (old === undefined || isDiscarded(spec, old)) return mount;
    const VolumeOptions = { ...mount.VolumeOptions, Labels: old.VolumeOptions?.Labels ?? {} };
    return { ...mount, Source: old.Source ?? "", VolumeOptions };
  });
  const missing = had.filter((old) => {
    const path = targetOf(old);
    return originOf(old) === "image" && !mountAt(given, path) && !covers(spec, path);
  });
  const mounts = [...given, ...missing].filter((mount) => !isDiscarded(spec, mount));
  return withMounts(
    spec,
    mounts.map((mount) => unshared(spec, mount)),
  );
}

function isDiscarded(spec: ServiceSpec, mount: Mount): boolean {
  return originOf(mount) === "image" && discardsImageVolumes(spec);
}

/** The volume of a replica that ran in another slot has its plain name, which suits every slot. */
function unshared(spec: ServiceSpec, mount: Mount): Mount {
  const { Source = "" } = mount;
  const isPlain = isLasting(mount) && !Source.includes("{{");
  const isShared = isPlain && !isPerNode(spec) && !isSingleReplica(spec);
  return isShared ? { ...mount, Source: inFirstSlot(Source) } : mount;
}

/**
 * Returns the spec that a rollback brings back. One from before the lasting mounts gets those whose
 * paths its image is known to have: a mount at any other path would hide that image's files.
 */
export function withPresentVolumes(version: ServiceSpec, present: ServiceSpec): ServiceSpec {
  const earlier = withoutRenewed(version, present);
  const isSameImage = imageOf(earlier) === imageOf(present);
  const needed = mountsOf(present).filter((mount) => {
    if (mount.Type !== "volume" || !isLasting(mount) || covers(earlier, targetOf(mount)))
      return false;
    const wasUnnamed = mountAt(mountsOf(earlier), targetOf(mount)) !== undefined;
    return isSameImage || wasUnnamed || isEngineName(firstNameOf(mount));
  });
  return withLastingMounts(earlier, withMounts(present, needed));
}

/** An update has dropped such a volume for its lack of data, and a later task has written another. */
function withoutRenewed(earlier: ServiceSpec, present: ServiceSpec): ServiceSpec {
  const adopted = mountsOf(present).filter(
    (mount) => originOf(mount) === "image" && isEngineName(firstNameOf(mount)),
  );
  const isRenewed = (mount: Mount): boolean => {
    const next = originOf(mount) === "image" ? mountAt(adopted, targetOf(mount)) : undefined;
    return next !== undefined && firstNameOf(next) !== firstNameOf(mount);
  };
  const mounts = mountsOf(earlier).filter((mount) => !isRenewed(mount));
  return mounts.length < mountsOf(earlier).length ? withMounts(earlier, mounts) : earlier;
}
