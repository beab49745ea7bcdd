/** Decides which plain folders the nodes must watch for data, and what a finding does to their homes. */

import { ownerOfStep } from "../../../shared/domain/labels/step-label.ts";
import type { Service, Task, VolumeHome } from "../../../shared/domain/objects.ts";
import { hasOneTask, mostReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { isTerminal } from "../../../shared/domain/task-state.ts";
import type { FolderWatch } from "../../../shared/domain/volumes/first-data-topic.ts";
import { shownName } from "../../../shared/domain/volumes/folders.ts";
import type { LocalVolume } from "../../../shared/domain/volumes/local-volumes.ts";
import { localDataOf, mayTie } from "../../../shared/domain/volumes/plain-folders.ts";
import { type Described, writtenBy } from "../../../shared/domain/volumes/storage.ts";
import { boundSeries } from "../../../shared/features/volume-backups/repository.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { isLive, newVolumeWarning } from "../../volumes/current-home.ts";
import { binds, hasRun, homeAt, isAt, isTiedVolume, writeHome } from "../../volumes/home.ts";
import {
  describedBy,
  givesUp,
  hasOwnData,
  newRecord,
  reaches,
  writeRecords,
} from "../../volumes/mounts/records.ts";
import { clusterWaits, needsHome, waitsForHome } from "../../volumes/policy.ts";

export interface WatchedFolder {
  /** The name of its home. */
  readonly name: string;
  readonly task: Task;
  /** The order's key. It changes when the task ends, so that the node looks once more. */
  readonly key: string;
  readonly order: FolderWatch;
}

interface Writer {
  readonly name: string;
  readonly task: Task;
  /** The folder's number in the task's spec. */
  readonly index: number;
}

/** How long after its last task a folder that the service no longer mounts is still looked at. */
const DROPPED_WATCH_MS = 60_000;

/** INVARIANT: a node is asked only about the folders of a task that the managers have run there. */
export function watchedFoldersOf(
  tx: ReadTx,
  service: Service,
  now: Instant,
): readonly WatchedFolder[] {
  const owner = hasOwnData(service) ? service : ownerOf(tx, service);
  if (owner === undefined) return [];
  const waits = waitsForHome(owner.spec, clusterWaits(tx));
  return [...Map.groupBy(writersOf(tx, service), ({ name }) => name)].flatMap(([name, writers]) => {
    const home = tx.get("volumeHome", name);
    const last = lastWriterOf(writers);
    // A home that exists follows a task that fails over, in case that the service waits again.
    if (last === undefined || !(waits || binds(home)) || !mayChange(tx, home, last.task)) return [];
    const { task, index } = last;
    const hasEnded = isTerminal(task.status.state);
    const isLongOver = hasEnded && now - task.status.timestampMs > DROPPED_WATCH_MS;
    if (isLongOver && isDropped(service, task, name)) return [];
    const order = {
      storage: shownName(name),
      countsScratch: service.files !== undefined,
      sinceMs: service.meta.createdMs,
      hasEnded,
    };
    return { name, task, key: `${task.id} ${index}${hasEnded ? " ended" : ""}`, order };
  });
}

/** A step of `pre_start` may fill the folder of a single replica before its first task. */
function ownerOf(tx: ReadTx, { spec }: Service): Service | undefined {
  const [owner] = tx.by("service", "name", ownerOfStep(spec) ?? "");
  return owner && hasOneTask(owner.spec) ? owner : undefined;
}

function isDropped({ id, spec }: Service, { slot }: Task, name: string): boolean {
  return !localDataOf(spec, id, slot).some((volume) => volume.name === name);
}

/** Returns the plain folders, and the volumes that a node has found to bind a folder. */
function unsureOf(tx: ReadTx, { id, spec }: Described, slot: number): readonly LocalVolume[] {
  return localDataOf(spec, id, slot).filter(({ name, folder, writes }) =>
    folder ? folder.isPlain : writes && tx.get("volumeHome", name)?.isBound,
  );
}

function writersOf(tx: ReadTx, service: Service): readonly Writer[] {
  const { id, spec, previousSpec = {}, files } = service;
  const unsure = [spec, previousSpec].flatMap((one) => unsureOf(tx, { id, spec: one }, 1));
  // Replicas that each write their node's folder have no home, however many tasks there are.
  if (!unsure.some((volume) => needsHome(spec, volume))) return [];
  return tx
    .by("task", "service", id)
    .filter(hasRun)
    .flatMap((task) => {
      const own = describedBy(tx, task)?.spec ?? {};
      const isScaledAway = !isLive(task) || mostReplicas(spec) === 0;
      return unsureOf(tx, { id, spec: own }, task.slot).flatMap((volume) => {
        const { name } = volume;
        const index = localDataOf(own, id, task.slot).indexOf(volume);
        const isAlone = needsHome(spec, volume) && (!isScaledAway || needsHome(own, volume));
        const counts =
          isAlone && (!volume.folder || mayTie(spec, shownName(name), files !== undefined));
        return counts ? { name, task, index } : [];
      });
    });
}

/** Returns undefined while tasks run on several nodes, as just after scaling down. */
function lastWriterOf(writers: readonly Writer[]): Writer | undefined {
  const live = writers.filter(({ task }) => isLive(task));
  if (new Set(live.map(({ task }) => task.nodeId)).size > 1) return undefined;
  return (live.length > 0 ? live : writers).toSorted(
    ({ task: a }, { task: b }) => b.meta.createdMs - a.meta.createdMs || (a.id < b.id ? -1 : 1),
  )[0];
}

/** What a task has left behind undoes no `skep volume forget` or `use`. */
function mayChange(tx: ReadTx, home: VolumeHome | undefined, task: Task): boolean {
  if (home === undefined) return true;
  const isThere = isAt(home, task.nodeId, (id) => tx.get("node", id));
  return home.isBound ? isThere && !isTiedVolume(home) : isLive(task) && !isThere;
}

/** Makes the task's node the home, unless the store has changed since the node was asked. */
export function tieFolder(tx: WriteTx, asked: WatchedFolder, identity: string, now: Instant): void {
  const { name, task, key } = asked;
  const service = tx.get("service", task.serviceId);
  if (!service || !watchedFoldersOf(tx, service, now).some((one) => one.key === key)) return;
  const before = tx.get("volumeHome", name);
  if (before?.isBound) {
    writeHome(tx, before, { ...before, series: boundSeries(before.nodeId) });
    return;
  }
  const home = homeAt(name, task.nodeId, (id) => tx.get("node", id), before);
  const { hostname } = home;
  const earlier = before?.hostname ?? hostname;
  const warning = earlier !== hostname && newVolumeWarning(task, name, hostname, earlier);
  writeHome(tx, before, { ...home, used: true, identity, ...(warning && { warning }) });
  if (isDropped(service, task, name)) noteLastWrite(tx, service, asked);
}

/** The check of mounts has let the folder go while it was empty. The second look reports its data. */
function noteLastWrite(tx: WriteTx, service: Service, { name, task }: WatchedFolder): void {
  const earlier = { ...service, ...describedBy(tx, task) };
  const records = writtenBy(earlier)
    .filter((storage) => storage.name === name && !givesUp(service, storage))
    .map((storage) => newRecord(earlier, storage))
    .filter((record) => !reaches(tx, service, record));
  writeRecords(tx, [], records);
}
