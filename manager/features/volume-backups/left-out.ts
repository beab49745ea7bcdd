/** Names the mounts that a service may write, and that its backups leave out. */

import type { Service, VolumeHome } from "../../../shared/domain/objects.ts";
import type { Mount } from "../../../shared/domain/spec.ts";
import type { Described } from "../../../shared/domain/volumes/storage.ts";
import { isSystemPath } from "../../../shared/domain/volumes/system-paths.ts";
import { shown } from "../../store/shown.ts";
import type { ReadTx } from "../../store/types.ts";
import { isAt } from "../../volumes/home.ts";
import { mayTouch } from "../../volumes/owner.ts";
import { needsHome } from "../../volumes/policy.ts";
import { isBound } from "./bound.ts";
import { type BackupJob, findJob, jobsOf, volumeOfMount } from "./jobs.ts";
import { isNotLocal, NOT_LOCAL, severalTasks } from "./lapse.ts";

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

/** A node's folder that no backup holds, because another node's has the volume's name too. */
export interface ShadowedFolder {
  readonly service: Service;
  /** The stand-in on the service's node. */
  readonly home: VolumeHome;
  /** The service whose node is backed up. */
  readonly owner: Service;
}

export function shadowedFolders(tx: ReadTx): readonly ShadowedFolder[] {
  const homesOf = ({ service, homes }: BackupJob) => homes.map((home) => ({ service, home }));
  const saved = new Map(
    jobsOf(tx)
      .flatMap(homesOf)
      .map((one) => [one.home.id, one]),
  );
  const wanted = [...tx.all("service")].flatMap((one) => jobsOf(tx, [one]).flatMap(homesOf));
  return wanted.flatMap(({ service, home }) => {
    const other = saved.get(home.id);
    if (other === undefined || isAt(other.home, home.nodeId, (id) => tx.get("node", id))) return [];
    // Without a task, the stand-in is only the node of the last backup.
    const wasThere = tx
      .by("task", "service", service.id)
      .some(({ nodeId }) => nodeId === home.nodeId);
    return wasThere ? { service, home, owner: other.service } : [];
  });
}

export function holdsData({ Type = "bind", Source = "", ReadOnly, VolumeOptions }: Mount): boolean {
  if (ReadOnly || VolumeOptions?.DriverConfig?.Options?.["type"] === "tmpfs") return false;
  return Type === "bind" ? !isSystemPath(Source) : Type === "volume" || Type === "cluster";
}

function whyLeftOut(tx: ReadTx, service: Described, mount: Mount): string | undefined {
  const volume = volumeOfMount(service, mount, 1);
  if (volume !== undefined) {
    if (!needsHome(service.spec, volume)) return severalTasks(service.spec.Name);
    if (isNotLocal(tx, volume.name)) return NOT_LOCAL;
    const stored = tx.get("service", service.id);
    if (stored && !mayTouch(tx, [stored], [volume.name])) return "it is in another stack";
    const owner = isBound(tx, service, 1, volume.name) && findJob(tx, volume.name)?.service;
    if (!owner || owner.id === service.id) return undefined;
    return `it binds a folder, which is backed up only on the node of ${shown(tx, "service", owner.spec.Name)}`;
  }
  const { Type, Source } = mount;
  if (!Source) return "it has no name";
  if (Source.includes("{{")) return "its name changes with the task or the node";
  return Type === "bind"
    ? "it is a bind mount without create_host_path or bind-create-src"
    : NOT_LOCAL;
}
