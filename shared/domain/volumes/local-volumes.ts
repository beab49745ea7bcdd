/** Finds the named volumes and the folders of a spec whose data lie on the task's node. */

import { cached } from "../../util/cached.ts";
import { labelOf } from "../labels/label-values.ts";
import { runOf } from "../labels/run-label.ts";
import { ownerOfStep } from "../labels/step-label.ts";
import type { Mount, ServiceSpec } from "../spec.ts";
import { expandSpec } from "../specs/expand-spec.ts";
import { TemplateError } from "../specs/template.ts";
import { folderName, PATHS_LABEL, type PathNote } from "./folders.ts";
import { isSystemPath } from "./system-paths.ts";

export interface LocalVolume {
  /** Templates are expanded. `folderName` gives that of a folder. */
  readonly name: string;
  /** Each slot has a volume of its own, as with `{{.Task.Slot}}` in the name. */
  readonly perSlot: boolean;
  /** False if the task mounts it read-only. */
  readonly writes: boolean;
  /** Set for a bind mount. */
  readonly folder?: LocalFolder;
}

interface LocalFolder extends PathNote {
  /** True if the agent makes the folder where it is missing. */
  readonly isMade: boolean;
  /** True if the folder gets its home only when it holds data (plain-folders.ts). */
  readonly isPlain?: boolean;
}

/** With these options, the local driver mounts something else: NFS, a bind, a device, a tmpfs. */
const MOUNT_OPTIONS = ["type", "device"];

export function isLocalDriver(name: string | undefined, options: object | undefined): boolean {
  return (name || "local") === "local" && !MOUNT_OPTIONS.some((key) => key in (options ?? {}));
}

type Options = Readonly<Record<string, string>>;

/** Returns the folder that a volume with these options binds, unless that is a system path. */
export function boundFolderOf(
  driver: string | undefined,
  options: Options = {},
): string | undefined {
  const { o = "", device = "" } = options;
  const isBind = (driver || "local") === "local" && /(^|,)r?bind(,|$)/.test(o);
  return isBind && device.startsWith("/") && !isSystemPath(device) ? device : undefined;
}

const plainSpecs: WeakMap<ServiceSpec, ServiceSpec> = new WeakMap();

/** Drops the options of the volumes that bind a folder. For backups, those are local volumes too. */
export function withPlainVolumes(spec: ServiceSpec): ServiceSpec {
  const isBound = ({ VolumeOptions }: Mount): boolean =>
    boundFolderOf(VolumeOptions?.DriverConfig?.Name, VolumeOptions?.DriverConfig?.Options) !==
    undefined;
  const container = spec.TaskTemplate?.ContainerSpec;
  const mounts = container?.Mounts;
  if (!mounts?.some(isBound)) return spec;
  return cached(plainSpecs, spec, () => {
    const Mounts = mounts.map((mount) =>
      isBound(mount) ? { ...mount, VolumeOptions: {} } : mount,
    );
    const ContainerSpec = { ...container, Mounts };
    return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
  });
}

function isLocal({ Type, Source, VolumeOptions }: Mount): boolean {
  const driver = VolumeOptions?.DriverConfig;
  return Type === "volume" && !!Source && isLocalDriver(driver?.Name, driver?.Options);
}

/** Leaves out Swarm's plain bind mount, whose task a node that lacks the path rejects. */
function folderOf(spec: ServiceSpec, mount: Mount): LocalFolder | undefined {
  const { Type, Source = "", BindOptions } = mount;
  if (Type !== "bind" || !Source.startsWith("/")) return undefined;
  const note = labelOf(spec, PATHS_LABEL)?.[Source];
  const isMade = BindOptions?.CreateMountpoint === true;
  if (note?.Node !== undefined) return { ...note, isMade };
  return isMade && !isSystemPath(Source) ? { isMade } : undefined;
}

export function mountsLocalVolume(spec: ServiceSpec): boolean {
  const mounts = spec.TaskTemplate?.ContainerSpec?.Mounts ?? [];
  return mounts.some((mount) => isLocal(mount) || folderOf(spec, mount) !== undefined);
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
    for (const mount of mounts) {
      const { Source = "", ReadOnly } = mount;
      const folder = folderOf(spec, mount);
      if (folder === undefined && !isLocal(mount)) continue;
      const nameIn = (inSlot: number, other: string): string =>
        expandName(Source, spec, serviceId, inSlot, other);
      const source = nameIn(slot, "a");
      if (source === "" || source !== nameIn(slot, "b")) continue;
      // A one-off run or a step has the folders of its service, and their homes.
      const service = runOf(spec)?.Service ?? ownerOfStep(spec) ?? spec.Name ?? serviceId;
      const name = folder ? folderName({ service, path: source, writes: !ReadOnly }) : source;
      const writes = ReadOnly !== true || volumes.get(name)?.writes === true;
      const perSlot = source !== nameIn(slot + 1, "a");
      volumes.set(name, { name, perSlot, writes, ...(folder && { folder }) });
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
