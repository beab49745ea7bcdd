/**
 * Derives a volume's home from its record and from the managers' placements. The scheduler decides
 * on the result, and the duty stores it, so neither has to wait for the other.
 */

import type { Task, VolumeHome } from "../../shared/domain/objects.ts";
import { isOnNode, isWanted } from "../../shared/domain/task-state.ts";
import { slotName } from "../../shared/domain/tasks/task-name.ts";
import { parseFolderName, titleOf } from "../../shared/domain/volumes/folders.ts";
import { EXTERNAL } from "../../shared/domain/volumes/volume-identity.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { binds, formerHome, hasRun, homeAt, isAt, isReachable, isTiedVolume } from "./home.ts";
import type { Use, VolumeView } from "./volume-view.ts";

/** Returns the stored record itself if that is right. */
export function currentHome(view: VolumeView, name: string): VolumeHome | undefined {
  // A folder that a service only read holds none of its data, so the next deploy starts afresh.
  if (parseFolderName(name)?.writes === false && view.usersOf(name).length === 0) return undefined;
  const uses = view.usesOf(name).filter(({ task }) => task.nodeId !== "");
  const homed = uses.filter((use) => view.isHomed(use));
  const home = confirmed(view, view.homes.get(name), uses);
  const isNeeded = (): boolean => uses.length > 0 || view.usersOf(name).length > 0;
  // Once nothing uses such a volume, a plain one may take its name.
  if (home?.identity === EXTERNAL) return isNeeded() || isTiedVolume(home) ? home : undefined;
  if (binds(home)) return followed(view, home, homed);
  const task = founderOf(homed, home === undefined);
  if (task !== undefined) return adopted(view, name, task, home);
  if (home === undefined) return labelledHome(view, name);
  return isNeeded() ? home : undefined;
}

/** The node on which the deploy saw the folder. */
function labelledHome(view: VolumeView, name: string): VolumeHome | undefined {
  const folder = view.usersOf(name)[0]?.volume.folder;
  if (folder?.Node === undefined) return undefined;
  const stored = view.homes.get(name);
  if (stored?.nodeId === folder.Node) return stored;
  // A folder that nobody makes must be there already.
  return { ...homeAt(name, folder.Node as NodeId, view.nodeOf, undefined), used: !folder.isMade };
}

export function isLive(task: Task): boolean {
  return isWanted(task) && isOnNode(task);
}

/** Gives a home up whose tasks have all ended before they ran, for example without their image. */
function confirmed(
  { nodeOf }: VolumeView,
  home: VolumeHome | undefined,
  uses: readonly Use[],
): VolumeHome | undefined {
  if (home === undefined || home.used) return home;
  // A predecessor that runs on has found that the volume is not local.
  const wasExternal = home.former?.identity === EXTERNAL;
  const there = uses
    .map(({ task }) => task)
    .filter((task) => isAt(home, task.nodeId, nodeOf) && !(wasExternal && hasRun(task)));
  // For a task without checks, whose report does not confirm its home.
  if (there.some((task) => isLive(task) && hasRun(task))) return { ...home, used: true };
  // Nobody knows how far an orphaned task got.
  const isOpen = there.some((task) => isOnNode(task) || task.status.state === "orphaned");
  return isOpen ? home : formerHome(home);
}

/** The task that runs with the volume, a writer if there is one; else the last one that did. */
function founderOf(uses: readonly Use[], readsHistory: boolean): Task | undefined {
  const last = readsHistory ? uses.filter(({ task }) => isOnNode(task) || hasRun(task)) : [];
  const live = uses.filter(({ task }) => isLive(task));
  const ran = (some: readonly Use[]): readonly Use[] => some.filter(({ task }) => hasRun(task));
  // Of several tasks that run, the oldest has had the data for the longest time.
  const ranked = [...ran(live).toReversed(), ...ran(last), ...live, ...last];
  const writer = ranked.find(({ task, volume }) => volume.writes && hasRun(task));
  const founder = (writer ?? ranked[0])?.task;
  // A scaling down to one replica leaves the lowest slot that runs.
  const [lowest] = live
    .map(({ task }) => task)
    .filter(
      ({ serviceId, status }) => serviceId === founder?.serviceId && status.state === "running",
    )
    .sort((a, b) => a.slot - b.slot);
  return founder && lowest && lowest.slot < founder.slot ? lowest : founder;
}

function adopted(
  view: VolumeView,
  name: string,
  task: Task,
  before: VolumeHome | undefined,
): VolumeHome {
  return { ...homeAt(name, task.nodeId, view.nodeOf, before), used: hasRun(task) };
}

/**
 * Moves a home to the only task that runs with the volume, so that the next task finds that one's
 * data. Such a task is the last of several replicas, or was kept when its node came back.
 */
function followed(view: VolumeView, home: VolumeHome, uses: readonly Use[]): VolumeHome {
  const { nodeOf } = view;
  const [task, ...others] = uses.map((use) => use.task).filter(isLive);
  if (task === undefined || others.length > 0 || task.status.state !== "running") return home;
  if (isAt(home, task.nodeId, nodeOf) || !isReachable(nodeOf(task.nodeId))) return home;
  if (view.usersOf(home.id).some(({ service }) => service.id !== task.serviceId)) return home;
  // The replica that waits for the data is the one that a scaling down leaves.
  const isWaiting = ({ task: other }: Use): boolean =>
    other.nodeId === "" && other.slot !== task.slot && isWanted(other);
  if (view.usesOf(home.id).some(isWaiting)) return home;
  const isBack = home.former !== undefined && isAt(home.former, task.nodeId, nodeOf);
  if (isBack) return formerHome(home) ?? home;
  // An older task ran beside the home's when that was adopted; `stack rm` may just end it last.
  if (task.volumes !== undefined || task.meta.createdMs < home.meta.createdMs) return home;
  const next = adopted(view, home.id, task, home);
  return { ...next, warning: newVolumeWarning(task, home.id, next.hostname, home.hostname) };
}

/** @param earlier the node that had the volume; the same one if the volume was removed there */
export function newVolumeWarning(
  task: Task,
  name: string,
  hostname: string,
  earlier: string,
): string {
  const start = `${slotName(task)} started on ${hostname} with a new ${titleOf(name)}`;
  return hostname === earlier ? start : `${start}; the earlier data are on ${earlier}`;
}
