/** Finds all data that a cluster keeps on its nodes, and makes a recovered cluster await them. Pure. */

import type {
  AwaitedVolume,
  Service,
  Task,
  VolumeHome,
} from "../../../../shared/domain/objects.ts";
import { parseFolderName, shownName } from "../../../../shared/domain/volumes/folders.ts";
import { mountsOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import {
  boundFolderOf,
  isLocalDriver,
  withPlainVolumes,
} from "../../../../shared/domain/volumes/local-volumes.ts";
import { plainFoldersOf } from "../../../../shared/domain/volumes/plain-folders.ts";
import { isSystemPath } from "../../../../shared/domain/volumes/system-paths.ts";
import type { UnsavedMount } from "../../../../shared/features/cluster-backups/recovery.ts";
import { cached } from "../../../../shared/util/cached.ts";
import { compareNames } from "../../../../shared/util/compare-names.ts";
import { plainPath } from "../../../../shared/util/plain-path.ts";
import type { State } from "../../../store/state.ts";
import { onlyCluster } from "../../../store/the-cluster.ts";
import type { ReadTx } from "../../../store/types.ts";
import { currentHome } from "../../../volumes/current-home.ts";
import { binds, isTiedVolume } from "../../../volumes/home.ts";
import { tiedFoldersOf, tieFactsOf, trackedVolumesOf } from "../../../volumes/ties.ts";
import { VolumeView } from "../../../volumes/volume-view.ts";
import { standInHome } from "../../volume-backups/bound.ts";
import { volumeOfMount, volumesToBackUp } from "../../volume-backups/jobs.ts";
import { settingsOf } from "../../volume-backups/labels.ts";

export interface Mounter {
  readonly service: Service;
  readonly slot: number;
  readonly tasks: readonly Task[];
}

/** By the name of each volume or folder, also of those that have no home. */
export function mountersOf(tx: ReadTx): ReadonlyMap<string, readonly Mounter[]> {
  const mounters = new Map<string, Mounter[]>();
  const ties = tieFactsOf(tx);
  for (const service of tx.all("service")) {
    const spec = withPlainVolumes(service.spec);
    if (mountsOf(spec).length === 0) continue;
    const slots = Map.groupBy(tx.by("task", "service", service.id), ({ slot }) => slot);
    for (const slot of slots.size === 0 ? [1] : slots.keys()) {
      for (const { name } of trackedVolumesOf({ id: service.id, spec }, slot, ties))
        cached(mounters, name, () => []).push({ service, slot, tasks: slots.get(slot) ?? [] });
    }
  }
  return mounters;
}

function pathOf(name: string, [first]: readonly Mounter[]): string | undefined {
  const folder = parseFolderName(name);
  if (folder !== undefined || first === undefined) return folder?.path;
  const { service, slot } = first;
  const driver = service.spec.TaskTemplate?.ContainerSpec?.Mounts?.find(
    (mount) => volumeOfMount(service, mount, slot)?.name === name,
  )?.VolumeOptions?.DriverConfig;
  const device = boundFolderOf(driver?.Name, driver?.Options);
  // Another service may spell the same folder differently.
  return device && plainPath(device);
}

/** The earlier nodes of a volume that binds a folder have older data. */
function lastPlaceOf(
  tx: ReadTx,
  name: string,
  mounter: Mounter | undefined,
): VolumeHome | undefined {
  const hasOnePlace =
    mounter !== undefined && volumesToBackUp(mounter.service, mounter.slot).includes(name);
  return hasOnePlace ? standInHome(tx, name, mounter.tasks, () => []) : undefined;
}

/** Leaves out what no task can have written: it was never placed, and has no backups. */
function nodesData(tx: ReadTx): readonly AwaitedVolume[] {
  const view = VolumeView.of(tx);
  const mounters = mountersOf(tx);
  return [...new Set([...view.homes.keys(), ...mounters.keys()])].flatMap((name) => {
    const users = mounters.get(name) ?? [];
    const home = currentHome(view, name);
    const placed = users.flatMap(({ tasks }) => tasks.flatMap(({ nodeId }) => nodeId || []));
    const asker = users.find(({ service }) => settingsOf(service.spec) !== undefined);
    const hasBackups = asker !== undefined;
    const place = binds(home) ? home : lastPlaceOf(tx, name, asker ?? users[0]);
    const nodeIds = place === undefined ? [...new Set(placed)] : [place.nodeId];
    if (nodeIds.length === 0 && !hasBackups) return [];
    const path = pathOf(name, users);
    return { name, nodeIds, ...(path !== undefined && { path }) };
  });
}

/** Plain bind mounts without a home, and local volumes whose names change with the node or the task. */
export function unsavedMounts(tx: ReadTx): readonly UnsavedMount[] {
  return [...tx.all("service")].flatMap((service) =>
    (service.spec.TaskTemplate?.ContainerSpec?.Mounts ?? []).flatMap((mount) => {
      const { Type, Source = "", VolumeOptions: { DriverConfig: driver } = {} } = mount;
      const isLocal =
        Type === "volume" && Source !== "" && isLocalDriver(driver?.Name, driver?.Options);
      const hasData = isLocal || (Type === "bind" && !isSystemPath(Source));
      const isTied = tiedFoldersOf(service, tieFactsOf(tx)).some(
        ({ name }) => shownName(name) === plainPath(Source),
      );
      return hasData && !isTied && !volumeOfMount(service, mount, 1)
        ? { Service: service.spec.Name ?? "", Source }
        : [];
    }),
  );
}

/**
 * A volume that binds a folder is awaited and restored under its own name, so its tie must not keep
 * the task at the lost node. The node that gets the data ties the task again.
 */
function untieBoundVolumes(state: State): void {
  for (const service of state.all("service")) {
    const { id, spec } = service;
    const slots = new Set([1, ...state.by("task", "service", id).map(({ slot }) => slot)]);
    for (const slot of slots) {
      const ofBinds = plainFoldersOf(withPlainVolumes(spec), id, slot).map(({ name }) => name);
      for (const { name } of plainFoldersOf(spec, id, slot))
        if (!ofBinds.includes(name)) state.remove("volumeHome", name);
    }
  }
  for (const { series: _, ...home } of [...state.all("volumeHome")].filter(isTiedVolume))
    state.put("volumeHome", Object.freeze(home));
}

/** The backup may be that of a recovered cluster, which still awaited some volumes. */
export function awaitVolumes(state: State): void {
  const cluster = onlyCluster(state);
  untieBoundVolumes(state);
  const all = [...nodesData(state), ...(cluster.awaitedVolumes ?? []).filter((one) => !one.isHeld)];
  const awaitedVolumes = [...new Map(all.map((one) => [one.name, one])).values()];
  awaitedVolumes.sort((a, b) => compareNames(a.name, b.name));
  if (awaitedVolumes.length > 0)
    state.put("cluster", Object.freeze({ ...cluster, awaitedVolumes }));
  // No node has reached the restored cluster yet.
  for (const node of [...state.all("node")]) {
    if (node.status.state !== "ready") continue;
    state.put(
      "node",
      Object.freeze({ ...node, status: { ...node.status, state: "unknown" as const } }),
    );
  }
}
