/** Names the mounts that a service may write, and that its backups leave out. */
import { isSystemPath } from "../../../shared/domain/folders.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import type { Mount } from "../../../shared/domain/spec.ts";
import type { ReadTx } from "../../store/types.ts";
import { needsHome } from "../../volumes/policy.ts";
import { isBound } from "./bound.ts";
import { findJob, volumeOfMount } from "./jobs.ts";
import { isNotLocal, NOT_LOCAL, severalTasks } from "./lapse.ts";

type Described = Pick<Service, "id" | "spec">;

/** Each text is like `volume cache at /cache, because …`. */
export function leftOutMounts(tx: ReadTx, service: Described): readonly string[] {
  const mounts = service.spec.TaskTemplate?.ContainerSpec?.Mounts ?? [];
  return mounts.filter(holdsData).flatMap((mount) => {
    const { Type, Source, Target } = mount;
    const reason = whyLeftOut(tx, service, mount);
    const what = Source ? `${Type === "bind" ? "folder" : "volume"} ${Source}` : "the volume";
    return reason === undefined ? [] : `${what} at ${Target}, because ${reason}`;
  });
}

function holdsData({ Type = "bind", Source = "", ReadOnly, VolumeOptions }: Mount): boolean {
  if (ReadOnly || VolumeOptions?.DriverConfig?.Options?.["type"] === "tmpfs") return false;
  return Type === "bind" ? !isSystemPath(Source) : Type === "volume" || Type === "cluster";
}

function whyLeftOut(tx: ReadTx, service: Described, mount: Mount): string | undefined {
  const volume = volumeOfMount(service, mount, 1);
  if (volume !== undefined) {
    if (!needsHome(service.spec, volume)) return severalTasks(service.spec);
    if (isNotLocal(tx, volume.name)) return NOT_LOCAL;
    const owner = isBound(tx, service, 1, volume.name) && findJob(tx, volume.name)?.service;
    if (!owner || owner.id === service.id) return undefined;
    return `it binds a folder, which is backed up only on the node of ${owner.spec.Name}`;
  }
  const { Type, Source } = mount;
  if (!Source) return "it has no name";
  if (Source.includes("{{")) return "its name changes with the task or the node";
  return Type === "bind" ? "it is a bind mount without a home" : NOT_LOCAL;
}
