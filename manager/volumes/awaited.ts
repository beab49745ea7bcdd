/**
 * The volumes and folders that a recovered cluster has not got back (../features/cluster-backups).
 * No task is placed with one, whatever its service's policy, until a node that had it returns, a
 * restore gives it a new home, or the operator forgets it.
 */

import type { AwaitedVolume, Node, Task, VolumeMove } from "../../shared/domain/objects.ts";
import { type TaskError, taskError } from "../../shared/domain/task-reasons/words.ts";
import { shownName } from "../../shared/domain/volumes/folders.ts";
import { withPlainVolumes } from "../../shared/domain/volumes/local-volumes.ts";
import { localDataOf } from "../../shared/domain/volumes/plain-folders.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { WriteTx } from "../store/types.ts";
import { binds, isAt } from "./home.ts";
import { keeperOf, type VolumeRecords } from "./records.ts";
import type { VolumeView } from "./volume-view.ts";

/** True if the node is up, and has told the restored managers what it has. */
export function isHeard({ restored }: VolumeRecords, node: Node | undefined): boolean {
  if (node?.status.state !== "ready") return false;
  return node.heardRestoreMs === restored?.atMs;
}

/** True if the volume is restored, and waits for a person to deal with its dump. */
export function isHeld(
  records: VolumeRecords,
  { name, nodeIds, path, isHeld }: AwaitedVolume,
): boolean {
  const home = records.homeOf(name);
  return isHeld === true && (path !== undefined || (binds(home) && !nodeIds.includes(home.nodeId)));
}

export function isBack(records: VolumeRecords, volume: AwaitedVolume): boolean {
  const home = records.homeOf(volume.name);
  if (isHeld(records, volume)) return false;
  if (binds(home)) return home.fault === undefined && isHeard(records, keeperOf(records, home));
  return volume.nodeIds.some((id) => isHeard(records, records.nodeOf(id)));
}

/**
 * Call it with a node's first list after the restore. A volume may have left its home since the
 * cluster's backup, so the node's return alone does not bring it back.
 */
export function noteMissing(tx: WriteTx, node: Node, hasVolume: (name: string) => boolean): void {
  for (const { name, path } of theCluster(tx)?.awaitedVolumes ?? []) {
    const home = tx.get("volumeHome", name);
    const isHere = binds(home) && home.used && isAt(home, node.id, (id) => tx.get("node", id));
    if (isHere && path === undefined && !hasVolume(name))
      tx.update("volumeHome", { ...home, fault: "missing" });
  }
}

/** Returns the entries that it has removed. */
export function stopAwaiting(
  tx: WriteTx,
  test: (volume: AwaitedVolume) => boolean,
): readonly AwaitedVolume[] {
  const stored = theCluster(tx);
  const ended = stored?.awaitedVolumes?.filter(test) ?? [];
  if (stored === undefined || ended.length === 0) return [];
  const { awaitedVolumes: before = [], ...cluster } = stored;
  const awaitedVolumes = before.filter((one) => !ended.includes(one));
  tx.update("cluster", awaitedVolumes.length === 0 ? cluster : { ...cluster, awaitedVolumes });
  return ended;
}

export function awaitedReason(view: VolumeView, task: Task): TaskError | undefined {
  const { serviceId, specVersion, slot } = task;
  const spec = view.awaited.size === 0 ? undefined : view.specOf(serviceId, specVersion);
  if (spec === undefined) return undefined;
  const awaited = localDataOf(withPlainVolumes(spec), serviceId, slot).flatMap(
    ({ name }) => view.awaited.get(name) ?? [],
  );
  if (awaited.length === 0) return undefined;
  const kind = awaited.every((one) => isHeld(view, one)) ? "dump-only" : "not-recovered";
  return taskError({ kind, volumes: awaited.map(({ name }) => shownName(name)) });
}

/** Gives up the restore of an awaited volume when a node turns up that has newer data. */
export function returnObstacle(
  view: VolumeView,
  move: VolumeMove,
  name: string,
): string | undefined {
  const isRestore = move.volumes.some((one) => one.name === name && one.snapshot !== undefined);
  if (!isRestore || !view.awaited.has(name)) return undefined;
  const home = view.homeOf(name);
  if (binds(home) && move.isSourceLost && keeperOf(view, home)?.status.state === "ready")
    return `${home.hostname} is back, with newer data than the backup`;
  const rival = view
    .recordedCopiesOf(name)
    .find(({ isDisputed, meta }) => isDisputed && meta.createdMs > move.meta.createdMs);
  return rival && `${rival.hostname} has turned up with a copy that may be newer than the backup`;
}
