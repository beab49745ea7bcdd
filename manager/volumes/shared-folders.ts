/** Finds the folders that services share: the same path, or one inside the other. */

import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import type { Service, Task, VolumeHome } from "../../shared/domain/objects.ts";
import { isPerNode } from "../../shared/domain/specs/service-mode.ts";
import { overlap, parseFolderName } from "../../shared/domain/volumes/folders.ts";
import { localVolumesOf } from "../../shared/domain/volumes/local-volumes.ts";
import type { ReadTx } from "../store/types.ts";
import { currentHome } from "./current-home.ts";
import { binds, isOnEveryNode } from "./home.ts";
import { waitsForHome } from "./policy.ts";
import type { VolumeView } from "./volume-view.ts";

/** Returns the names of all folders that overlap this one, and none for a volume. */
function overlapping(view: VolumeView, name: string): readonly string[] {
  const own = parseFolderName(name);
  if (own === undefined) return [];
  return [...view.names()].sort().filter((one) => {
    const other = parseFolderName(one);
    return other !== undefined && overlap(own.path, other.path);
  });
}

/** True if a service writes the folder and keeps it on one node, or did so. */
function holdsData(view: VolumeView, name: string): boolean {
  if (parseFolderName(name)?.writes !== true) return false;
  const home = currentHome(view, name);
  return binds(home) ? !isOnEveryNode(home) : view.usersOf(name).length > 0;
}

/** Returns the folders that must be on one node with this one. Readers alone need no common node. */
export function foldersBeside(view: VolumeView, name: string): readonly string[] {
  const all = overlapping(view, name);
  return holdsData(view, name) ? all : all.filter((one) => holdsData(view, one));
}

/**
 * Returns the homes that a task follows, because it mounts their folders and has no home for them.
 * If its own stack has such homes, those of other stacks don't count.
 *
 * @param mayUse false for a home that the task's constraints exclude: its path means another folder
 */
export function followedHomes(
  view: VolumeView,
  task: Task,
  mayUse: (home: VolumeHome) => boolean,
): readonly VolumeHome[] {
  const spec = view.service(task.serviceId)?.spec;
  if (spec === undefined || isPerNode(spec)) return [];
  const homeless = view.volumesOf(task).filter((volume) => {
    if (volume.folder === undefined) return false;
    return !view.isHomed({ task, volume }) || !binds(currentHome(view, volume.name));
  });
  const homes = [...new Set(homeless.flatMap(({ name }) => overlapping(view, name)))]
    .filter((name) => holdsData(view, name))
    .map((name) => currentHome(view, name))
    .filter(binds)
    .filter(mayUse);
  const stack = spec.Labels?.[STACK_LABEL];
  const ofStack = homes.filter(({ id }) => stack !== undefined && id.startsWith(`${stack}_`));
  return ofStack.length > 0 ? ofStack : homes;
}

/** True if a task that moves would leave a folder behind that it or another service writes. */
export function staysAtFolder(tx: ReadTx, { id, spec }: Service): boolean {
  if (!waitsForHome(spec, true)) return false;
  return localVolumesOf(spec, id, 1).some(({ name, folder }) => {
    const own = parseFolderName(name);
    if (own === undefined || folder?.isMade !== true) return false;
    if (own.writes) return true;
    return [...tx.all("volumeHome")].some((home) => {
      const other = parseFolderName(home.id);
      return other?.writes === true && binds(home) && overlap(own.path, other.path);
    });
  });
}
