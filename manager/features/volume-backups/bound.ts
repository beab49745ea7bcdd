/**
 * Finds where to back up a volume that binds a folder (`type=none,o=bind,device=…`). Such a volume
 * has no home, because the folder may be on every node. Its backups go with its task instead, and
 * each node's folder has a series of its own.
 */

import type { Service, Task, VolumeHome } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { localVolumesOf, withPlainVolumes } from "../../../shared/domain/volumes/local-volumes.ts";
import type { Described } from "../../../shared/domain/volumes/storage.ts";
import { EXTERNAL } from "../../../shared/domain/volumes/volume-identity.ts";
import { boundSeries } from "../../../shared/features/volume-backups/repository.ts";
import { specRevisionId } from "../../../shared/util/ids.ts";
import type { ReadTx } from "../../store/types.ts";
import { binds, hasRun, homeAt } from "../../volumes/home.ts";

function mounts(spec: ServiceSpec, serviceId: string, slot: number, name: string): boolean {
  return localVolumesOf(spec, serviceId, slot).some((volume) => volume.name === name);
}

/** The options stand in the service's mount, or a node has found them on its volume. */
export function isBound(tx: ReadTx, { id, spec }: Described, slot: number, name: string): boolean {
  const home = tx.get("volumeHome", name);
  if (binds(home) && home.used) return false;
  // Each new task finds out again what kind of volume it is.
  if ((home?.used === false ? home.former : home)?.isBound === true) return true;
  return !mounts(spec, id, slot, name) && mounts(withPlainVolumes(spec), id, slot, name);
}

function lastUserOf(tx: ReadTx, name: string, tasks: readonly Task[]): Task | undefined {
  const hasUsedIt = (task: Task): boolean => {
    const { serviceId, specVersion, slot } = task;
    const { spec = {} } = tx.get("specRevision", specRevisionId(serviceId, specVersion)) ?? {};
    return hasRun(task) && mounts(withPlainVolumes(spec), serviceId, slot, name);
  };
  return tasks.filter(hasUsedIt).sort((a, b) => b.meta.createdMs - a.meta.createdMs)[0];
}

/**
 * Returns a stand-in for the home, which is never stored: the node where the slot last ran with the
 * volume. If no task is left that did, the service that has the backups keeps their last node.
 *
 * @param rivals returns the other services that want the volume backed up
 */
export function standInHome(
  tx: ReadTx,
  name: string,
  tasks: readonly Task[],
  rivals: () => readonly Service[],
): VolumeHome | undefined {
  const { last, serviceId } = tx.get("volumeBackup", name) ?? {};
  const comesFirst = ({ id }: Service): boolean =>
    id === serviceId || lastUserOf(tx, name, tx.by("task", "service", id)) !== undefined;
  const task = lastUserOf(tx, name, tasks);
  if (task === undefined && rivals().some(comesFirst)) return undefined;
  const nodeId =
    task?.nodeId ?? [...tx.all("node")].find(({ id }) => boundSeries(id) === last?.series)?.id;
  if (nodeId === undefined) return undefined;
  const home = homeAt(name, nodeId, (id) => tx.get("node", id), undefined);
  return { ...home, used: true, identity: EXTERNAL, isBound: true, series: boundSeries(nodeId) };
}
