/** Marks the mounts by which a migration names volumes that were anonymous. */
import type { Mount, ServiceSpec } from "../spec.ts";

/** A label among the mount's volume options. Its value says who asked for the volume. */
export const KEPT_LABEL = "skep.migrate.kept";

export function isKept({ VolumeOptions }: Mount): boolean {
  return VolumeOptions?.Labels?.[KEPT_LABEL] !== undefined;
}

export function isUnnamed({ Type, Source }: Mount): boolean {
  return Type === "volume" && !Source;
}

export function mountsOf(spec: ServiceSpec): readonly Mount[] {
  return spec.TaskTemplate?.ContainerSpec?.Mounts ?? [];
}

export function withMounts(spec: ServiceSpec, Mounts: readonly Mount[]): ServiceSpec {
  const { Mounts: _, ...container } = spec.TaskTemplate?.ContainerSpec ?? {};
  const ContainerSpec = Mounts.length === 0 ? container : { ...container, Mounts };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
}

/** Engines ignore doubled and trailing slashes. */
export function targetOf({ Target = "" }: Pick<Mount, "Target">): string {
  return `/${Target.split("/").filter(Boolean).join("/")}`;
}

/**
 * A stack file does not know the kept volumes, so its next deploy would start the tasks on empty
 * ones. They stay until the spec mounts something else at their targets.
 */
export function withKeptMounts(spec: ServiceSpec, stored: ServiceSpec | undefined): ServiceSpec {
  const kept = mountsOf(stored ?? {}).filter(isKept);
  if (kept.length === 0) return spec;
  const given = mountsOf(spec);
  const at = (mounts: readonly Mount[], mount: Mount): Mount | undefined =>
    mounts.find((other) => targetOf(other) === targetOf(mount));
  return withMounts(spec, [
    ...given.map((mount) => (isUnnamed(mount) && at(kept, mount)) || mount),
    ...kept.filter((mount) => at(given, mount) === undefined),
  ]);
}
