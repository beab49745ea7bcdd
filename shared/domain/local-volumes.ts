/** Finds the named volumes of a spec whose data lie on the node that runs the task. */
import { cached } from "../cached.ts";
import { expandSpec } from "./expand-spec.ts";
import type { Mount, ServiceSpec } from "./spec.ts";
import { TemplateError } from "./template.ts";

export interface LocalVolume {
  /** Templates are expanded. */
  readonly name: string;
  /** Each slot has a volume of its own, as with `{{.Task.Slot}}` in the name. */
  readonly perSlot: boolean;
  /** False if the task mounts it read-only. */
  readonly writes: boolean;
}

/** With these options, the local driver mounts something else: NFS, a bind, a device, a tmpfs. */
const MOUNT_OPTIONS = ["type", "device"];

export function isLocalDriver(name: string | undefined, options: object | undefined): boolean {
  return (name || "local") === "local" && !MOUNT_OPTIONS.some((key) => key in (options ?? {}));
}

function isLocal({ Type, Source, VolumeOptions }: Mount): boolean {
  const driver = VolumeOptions?.DriverConfig;
  return Type === "volume" && !!Source && isLocalDriver(driver?.Name, driver?.Options);
}

export function mountsLocalVolume(spec: ServiceSpec): boolean {
  return spec.TaskTemplate?.ContainerSpec?.Mounts?.some(isLocal) === true;
}

/** By spec, then by service and slot, because templates are slow and a spec never changes. */
const known: WeakMap<ServiceSpec, Map<string, readonly LocalVolume[]>> = new WeakMap();

/** Leaves out names that depend on the node or the task's id: no later task would find them. */
export function localVolumesOf(
  spec: ServiceSpec,
  serviceId: string,
  slot: number,
): readonly LocalVolume[] {
  if (!mountsLocalVolume(spec)) return [];
  const bySlot = cached(known, spec, () => new Map<string, readonly LocalVolume[]>());
  return cached(bySlot, `${serviceId}.${slot}`, () => {
    const volumes = new Map<string, LocalVolume>();
    const mounts = spec.TaskTemplate?.ContainerSpec?.Mounts ?? [];
    for (const { Source = "", ReadOnly } of mounts.filter(isLocal)) {
      const nameIn = (inSlot: number, other: string): string =>
        expandName(Source, spec, serviceId, inSlot, other);
      const name = nameIn(slot, "a");
      if (name === "" || name !== nameIn(slot, "b")) continue;
      const writes = ReadOnly !== true || volumes.get(name)?.writes === true;
      volumes.set(name, { name, perSlot: name !== nameIn(slot + 1, "a"), writes });
    }
    return [...volumes.values()];
  });
}

/**
 * @param other stands for everything that differs between two tasks of a slot
 * @returns empty for a faulty template, which the agent reports when it rejects the task
 */
function expandName(
  Source: string,
  { Name = "", Labels = {} }: ServiceSpec,
  serviceId: string,
  slot: number,
  other: string,
): string {
  if (!Source.includes("{{")) return Source;
  try {
    const { TaskTemplate } = expandSpec(
      { TaskTemplate: { ContainerSpec: { Mounts: [{ Source }] } } },
      {
        service: { id: serviceId, name: Name, labels: Labels },
        node: { id: other, hostname: other, os: other, architecture: other },
        task: { id: other, slot },
      },
    );
    return TaskTemplate?.ContainerSpec?.Mounts?.[0]?.Source ?? "";
  } catch (error) {
    if (error instanceof TemplateError) return "";
    throw error;
  }
}
