/** Finds the folders that services share: the same path, or one inside the other. */

import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import type { Service, Task, VolumeHome } from "../../shared/domain/objects.ts";
import { isPerNode } from "../../shared/domain/specs/service-mode.ts";
import { overlap, parseFolderName, shownName } from "../../shared/domain/volumes/folders.ts";
import { localVolumesOf } from "../../shared/domain/volumes/local-volumes.ts";
import { plainFoldersOf } from "../../shared/domain/volumes/plain-folders.ts";
import type { ReadTx } from "../store/types.ts";
import { currentHome, isLive } from "./current-home.ts";
import { binds, hasRun, isAt, isOnEveryNode, isTiedVolume } from "./home.ts";
import { needsHome, waitsForHome } from "./policy.ts";
import { tiedFoldersOf, tieFactsOf } from "./ties.ts";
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
  const stack = spec.Labels?.[STACK_LABEL];
  const homesAmong = (names: readonly string[]): readonly VolumeHome[] => {
    const homes = [...new Set(names)]
      .filter((name) => holdsData(view, name))
      .map((name) => currentHome(view, name))
      .filter(binds)
      .filter(mayUse);
    const ofStack = homes.filter(({ id }) => stack !== undefined && id.startsWith(`${stack}_`));
    return ofStack.length > 0 ? ofStack : homes;
  };
  const followed = [
    ...tiedVolumesOf(view, task),
    ...homesAmong(homeless.flatMap(({ name }) => overlapping(view, name))),
  ];
  return followed.length > 0 ? followed : withoutNamesakes(view, homesAmong(alike(view, task)));
}

function tiedVolumesOf(view: VolumeView, task: Task): readonly VolumeHome[] {
  return view
    .volumesOf(task)
    .filter((volume) => view.isHomed({ task, volume }) && view.rulesOf({ task, volume }).waits)
    .flatMap(({ name }) => view.homes.get(name) ?? [])
    .filter(isTiedVolume);
}

/**
 * A plain folder without a home follows only those of the very same path, as after a rename.
 * A path inside another folder may be a share or a socket. A task that waits for a home of its own
 * follows none: it would wait for two nodes. Several replicas may each mean their own node's folder,
 * so they follow only a home that their service has inherited.
 */
function alike(view: VolumeView, task: Task): readonly string[] {
  const { serviceId, specVersion, slot } = task;
  const present = view.service(serviceId)?.spec ?? {};
  if (!view.waits(present)) return [];
  const names = plainFoldersOf(view.specOf(serviceId, specVersion) ?? {}, serviceId, slot)
    .filter(({ name }) => !view.homes.has(name))
    .flatMap((volume) => {
      const homes = needsHome(present, volume)
        ? [...view.homes.keys()]
        : view.inherited.of(present).filter((name) => !hasSpread(view, volume.name, name));
      return homes.filter((name) => shownName(name) === shownName(volume.name));
    });
  return names.length === 0 || waitsForOwnHome(view, task) ? [] : names.sort();
}

/**
 * For 0.7.0: it spread a renamed service's replicas, which then wrote their own nodes' folders.
 * A task that is over and older than the home's last change may have run at an earlier home.
 */
function hasSpread(view: VolumeView, folder: string, inherited: string): boolean {
  const home = view.homes.get(inherited);
  if (home === undefined) return false;
  return view
    .usesOf(folder)
    .map(({ task }) => task)
    .filter((task) => hasRun(task) && (isLive(task) || task.meta.createdMs > home.meta.updatedMs))
    .some(({ nodeId }) => !!view.nodeOf(nodeId) && !isAt(home, nodeId, view.nodeOf));
}

function waitsForOwnHome(view: VolumeView, task: Task): boolean {
  return view.volumesOf(task).some((volume) => {
    const use = { task, volume };
    return view.isHomed(use) && view.rulesOf(use).waits && binds(currentHome(view, volume.name));
  });
}

/**
 * A path with homes on several nodes, such as /opt/certs, means each node's own folder. Of those,
 * a task follows only the ones that their services have left, as after a rename.
 */
function withoutNamesakes(view: VolumeView, homes: readonly VolumeHome[]): readonly VolumeHome[] {
  const hasNamesake = ({ id, nodeId }: VolumeHome): boolean =>
    homes.some((other) => shownName(other.id) === shownName(id) && other.nodeId !== nodeId);
  return homes.filter((home) => !hasNamesake(home) || view.usersOf(home.id).length === 0);
}

/** True if a task that moves would leave a folder behind that it or another service writes. */
export function staysAtFolder(tx: ReadTx, { id, spec }: Service): boolean {
  if (!waitsForHome(spec, true)) return false;
  if (tiedFoldersOf({ id, spec }, tieFactsOf(tx)).length > 0) return true;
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
