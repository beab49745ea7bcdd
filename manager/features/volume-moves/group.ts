/** Finds what must move together with a volume, and what keeps that from moving. */

import { runOf } from "../../../shared/domain/labels/run-label.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Service, Task, VolumeHome } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { isPerNode } from "../../../shared/domain/specs/service-mode.ts";
import { reasonOf } from "../../../shared/domain/task-reasons/reason-of.ts";
import { isTerminal, isWanted } from "../../../shared/domain/task-state.ts";
import { slotName } from "../../../shared/domain/tasks/task-name.ts";
import { shownName } from "../../../shared/domain/volumes/folders.ts";
import type { LocalVolume } from "../../../shared/domain/volumes/local-volumes.ts";
import { sh } from "../../../shared/util/command-line.ts";
import type { NodeId, TaskId } from "../../../shared/util/ids.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { changeSince } from "../../orchestrator/dirty.ts";
import { ANY_NODE } from "../../orchestrator/new-task.ts";
import { isPaused } from "../../orchestrator/policy.ts";
import { shown, shownTask } from "../../store/shown.ts";
import { currentHome, isLive } from "../../volumes/current-home.ts";
import { binds, isAt, isReachable } from "../../volumes/home.ts";
import { needsHome } from "../../volumes/policy.ts";
import { followedHomes } from "../../volumes/shared-folders.ts";
import { trackedVolumesOf } from "../../volumes/ties.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";

/** A service's slot that mounts one of the group's volumes. */
export interface Sharer {
  readonly service: Service;
  readonly slot: number;
  /** True if the slot has a task that runs or is about to. */
  readonly isActive: boolean;
  /** The version of the spec that the task keeps through a move, if its update has failed. */
  readonly keptVersion?: number | undefined;
}

export interface Group {
  /** The volume's own home first, then those of the sharers' other volumes on the same node. */
  readonly homes: readonly VolumeHome[];
  readonly sharers: readonly Sharer[];
  /** The homes of the sharers' folders. */
  readonly folders: readonly VolumeHome[];
}

export function isActive(task: Task): boolean {
  return isWanted(task) && !isTerminal(task.status.state);
}

/** True if the task's node says that a Docker Swarm runs a container with the task's volume. */
export function awaitsSwarm({ status }: Task): boolean {
  const reason = reasonOf(status);
  return reason?.kind === "leftover-writer" && reason.swarmService !== undefined;
}

/** The tasks that mount one of these volumes, each one once. */
export function tasksOf(view: VolumeView, names: readonly string[]): readonly Task[] {
  return [...new Set(names.flatMap((name) => view.usesOf(name).map(({ task }) => task)))];
}

/** Returns the task that is about to make a new volume. A move waits for its start. */
export function firstTaskOf(view: VolumeView, name: string): Task | undefined {
  const home = currentHome(view, name);
  if (!binds(home) || home.used || home.former?.nodeId) return undefined;
  return tasksOf(view, [name]).find(isLive);
}

/** Returns a task as the sharer's next one would be, for the questions that take a task. */
export function standInFor(
  { service, slot }: Sharer,
  specVersion: number = service.specVersion,
): Task {
  return {
    id: `${service.id}.${slot}` as TaskId,
    meta: service.meta,
    serviceId: service.id,
    serviceName: service.spec.Name ?? "",
    slot,
    nodeId: ANY_NODE,
    specVersion,
    desiredState: "running",
    status: { state: "pending", timestampMs: 0, message: "" },
    networks: [],
    endpointPorts: [],
    assignedGeneric: [],
  };
}

/** New constraints still count, or a volume that follows would leave each node that it gets to. */
function keptVersionOf(view: VolumeView, service: Service, task: Task): number | undefined {
  const specOf = (version: number): ServiceSpec | undefined => view.specOf(service.id, version);
  if (!isPaused(service) || changeSince(service, task, specOf) !== "task") return undefined;
  const [own, wanted] = [specOf(task.specVersion), service.spec].map(
    (spec) => spec?.TaskTemplate?.Placement?.Constraints ?? [],
  );
  return isSame(own, wanted) ? task.specVersion : undefined;
}

export function sharersOf(view: VolumeView, names: readonly string[]): readonly Sharer[] {
  const sharers = new Map<string, Sharer>();
  const add = (service: Service, slot: number, task?: Task): void => {
    const keptVersion = task && keptVersionOf(view, service, task);
    sharers.set(`${service.id}.${slot}`, { service, slot, isActive: !!task, keptVersion });
  };
  for (const task of tasksOf(view, names).filter(isActive)) {
    const service = view.service(task.serviceId);
    if (service !== undefined) add(service, task.slot, task);
  }
  const active = new Set([...sharers.values()].map(({ service }) => service.id));
  for (const { service, slot } of names.flatMap((name) => view.mountersOf(name))) {
    if (!active.has(service.id)) add(service, slot);
  }
  return [...sharers.values()];
}

export function groupOf(view: VolumeView, first: VolumeHome): Group {
  const homes = new Map([[first.id, first]]);
  const folders = new Map<string, VolumeHome>();
  const add = (service: Service | undefined, volume: LocalVolume): void => {
    if (service === undefined || !needsHome(service.spec, volume)) return;
    const home = homes.has(volume.name) ? undefined : currentHome(view, volume.name);
    if (!binds(home)) return;
    if (volume.folder !== undefined) folders.set(home.id, home);
    else if (isAt(home, first.nodeId, view.nodeOf)) homes.set(home.id, home);
  };
  // The loop also visits what it adds to the map.
  for (const name of homes.keys()) {
    for (const sharer of sharersOf(view, [name])) {
      const { service, slot } = sharer;
      for (const volume of trackedVolumesOf(service, slot, view)) add(service, volume);
      for (const home of followedHomes(view, standInFor(sharer), () => true)) {
        folders.set(home.id, home);
      }
    }
    // A task whose update is paused has the mounts of an earlier spec.
    for (const task of tasksOf(view, [name]).filter(isActive)) {
      for (const volume of view.volumesOf(task)) add(view.service(task.serviceId), volume);
    }
  }
  const sharers = sharersOf(view, [...homes.keys()]);
  return { homes: [...homes.values()], sharers, folders: [...folders.values()] };
}

/** Says why the volume's users can't be stopped and started with one copy of it. */
export function sharingObstacle(view: VolumeView, name: string): string | undefined {
  const run = tasksOf(view, [name]).find(
    (task) =>
      runOf(view.service(task.serviceId)?.spec) !== undefined &&
      isLive(task) &&
      isReachable(view.nodeOf(task.nodeId)),
  )?.serviceName;
  if (run !== undefined) {
    const service = shown(view, "service", run);
    return `the one-off run ${service} uses ${name}; wait for its end, or run \`${sh`skep service rm ${service}`}\``;
  }
  const other = view
    .mountersOf(name)
    .find(({ service, volume }) => !needsHome(service.spec, volume));
  if (other !== undefined) {
    const Name = shown(view, "service", other.service.spec.Name);
    const remedy = isPerNode(other.service.spec) ? "remove that mount" : "scale it to 1";
    return `${Name} uses a volume ${name} on each node where it runs; ${remedy} first`;
  }
  const home = currentHome(view, name);
  if (!binds(home)) return undefined;
  const away = tasksOf(view, [name]).find(
    (task) => isLive(task) && !isAt(home, task.nodeId, view.nodeOf),
  );
  const node = away && view.nodeOf(away.nodeId);
  if (away === undefined || node === undefined) return undefined;
  return (
    `${shownTask(view, away, slotName(away))} runs on ${hostnameOf(node)} with another volume ${name} than ` +
    `that of ${home.hostname}; stop it first`
  );
}

/**
 * A restored cluster may not know that a service has gone back to a Swarm, but its waiting task
 * does. With other data on another node, that task would start beside the Swarm's.
 */
export function swarmObstacle(
  view: VolumeView,
  name: string,
  targetId: NodeId,
): string | undefined {
  const waiting = tasksOf(view, [name])
    .filter(({ nodeId }) => nodeId !== targetId && isReachable(view.nodeOf(nodeId)))
    .find((task) => isActive(task) && awaitsSwarm(task));
  if (waiting === undefined) return undefined;
  const service = shown(view, "service", waiting.serviceName);
  return `a Docker Swarm runs ${service} with ${name}; run \`${sh`skep migrate back ${service}`}\`, or scale it to 0 there`;
}

/** Says why the group's tasks can't leave their node. */
export function folderObstacle({ folders: [folder] }: Group): string | undefined {
  if (folder === undefined) return undefined;
  return (
    `its tasks also need the folder ${shownName(folder.id)} on ${folder.hostname}, and Skep moves ` +
    "no folders; put those data into a volume first"
  );
}
