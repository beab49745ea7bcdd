/**
 * Decides whether several tasks of a service would each have data of their own. Replicas share a
 * named volume that has a home (../sharing.ts), so that concerns global services, folders, an image's
 * `VOLUME`, and the volumes that are on each node already.
 */

import type { MountState, Service, Task, VolumeHome } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { hasOneTask } from "../../../shared/domain/specs/replica-range.ts";
import { isPerNode } from "../../../shared/domain/specs/service-mode.ts";
import { FOLDER_LABEL, whySplit } from "../../../shared/domain/volumes/folder-volumes.ts";
import { mountsOf } from "../../../shared/domain/volumes/kept-mounts.ts";
import type { Storage } from "../../../shared/domain/volumes/storage.ts";
import { mountersOfNames } from "../../store/mounters.ts";
import type { ReadTx } from "../../store/types.ts";
import { binds, isAt, isOnEveryNode, type NodeOf } from "../home.ts";
import { clusterWaits, homedVolumesOf, needsHome, waitsFor } from "../policy.ts";
import { nodesFor, usedHomeOf } from "./records.ts";

export interface SplitFacts {
  /** How many tasks the next spec has. */
  readonly tasks: "none" | "one" | "several";
  /** The state of the service's `split` or `spread` record for the storage. */
  readonly known: MountState | undefined;
  /** Under the previous spec, each node had a volume of its own, and no home had data. */
  readonly wasSpread: boolean;
  /** `isSplitByTasks` holds for the previous spec. */
  readonly wasSplit: boolean;
  /** `maySplit` holds for the next spec, and did not for the previous one. */
  readonly beginsToSplit: boolean;
}

/**
 * |   | tasks     | first case that applies | step                                       |
 * |---|-----------|-------------------------|--------------------------------------------|
 * | A | none      | a record is known       | `keep-record`                              |
 * | B | none, one | it was spread           | `note-spread`, so that it can spread again |
 * | C | none      | it was split            | `note-split`                               |
 * | D | several   | a split is accepted     | `keep-record`                              |
 * | E | any       | a record is known       | `nothing`, so the record ends              |
 * | F | several   | a split begins          | `split`: a guard, unless there are no data |
 * | G | any       | anything else           | `nothing`                                  |
 */
export function decideSplit(
  facts: SplitFacts,
): "keep-record" | "note-spread" | "note-split" | "split" | "nothing" {
  const { tasks, known, wasSpread, wasSplit, beginsToSplit } = facts;
  if (tasks === "none" && known !== undefined) return "keep-record";
  if (tasks !== "several" && (wasSpread || known === "spread")) return "note-spread";
  if (tasks === "none") return wasSplit ? "note-split" : "nothing";
  if (tasks === "several" && known === "split") return "keep-record";
  return known === undefined && beginsToSplit ? "split" : "nothing";
}

/** Returns the home of data that not all of the service's tasks are bound to. */
export function splitHomeOf(
  tx: ReadTx,
  service: Service,
  storage: Storage,
): VolumeHome | undefined {
  const { spec } = service;
  const { local, origin, name } = storage;
  if (local === undefined || hasOneTask(spec)) return undefined;
  const home = usedHomeOf(tx, storage);
  if (home === undefined || isOnEveryNode(home) || !waitsFor(spec, local, clusterWaits(tx)))
    return undefined;
  // Only the first replica has the volume at an image's `VOLUME`.
  if (origin !== undefined) return home;
  if (needsHome(spec, local) || local.perSlot || isSpread(tx, name)) return undefined;
  // A global service looks at each node's own volume, whichever service keeps one at a home.
  return isPerNode(spec) && isKeptAtHome(tx, name) ? undefined : home;
}

/** True if the volume has a home only because a service of several replicas is scaled to one or none. */
export function isSpread(tx: ReadTx, name: string): boolean {
  return tx.by("mountRecord", "storage", name).some(({ state }) => state === "spread");
}

export function isKeptAtHome(tx: ReadTx, name: string): boolean {
  return mountersOfNames(tx, [name]).some((one) =>
    homedVolumesOf(one).some((volume) => volume.name === name),
  );
}

interface ReachFacts {
  readonly storage: "volume" | "lasting-mount" | "folder";
  /** How many of the nodes that the constraints allow are not the home. */
  readonly awayNodes: "none" | "some" | "all";
  /** The service is global, or has a limit of replicas per node. */
  readonly mustSpread: boolean;
}

/**
 * |   | first row that applies                                  | several tasks may split    |
 * |---|---------------------------------------------------------|----------------------------|
 * | A | a lasting mount, which only the first replica gets      | yes                        |
 * | B | a folder whose home is allowed, if they need not spread | no, they follow it         |
 * | C | anything else                                           | if another node is allowed |
 */
export function decideMaySplit({ storage, awayNodes, mustSpread }: ReachFacts): boolean {
  if (storage === "lasting-mount") return true;
  if (storage === "folder" && awayNodes === "some" && !mustSpread) return false;
  return awayNodes !== "none";
}

/** True if the scheduler may give some of the service's tasks other data than those at the home. */
export function maySplit(tx: ReadTx, service: Service, storage: Storage): boolean {
  const { spec } = service;
  const { local, origin } = storage;
  const home = splitHomeOf(tx, service, storage);
  if (home === undefined) return false;
  const nodes = nodesFor(tx, spec);
  const away = nodes.filter(({ id }) => !isAt(home, id, (one) => tx.get("node", one)));
  return decideMaySplit({
    storage: origin !== undefined ? "lasting-mount" : local?.folder ? "folder" : "volume",
    awayNodes: away.length === 0 ? "none" : away.length < nodes.length ? "some" : "all",
    mustSpread: isPerNode(spec) || !!spec.TaskTemplate?.Placement?.MaxReplicas,
  });
}

/**
 * Returns the slot of the replica that stays with the data at a home: the lowest one whose last
 * task is there, or else the first while it has had no node.
 */
export function keeperSlotOf(
  home: VolumeHome,
  tasks: Iterable<Task>,
  nodeOf: NodeOf,
): number | undefined {
  if (!home.used || !binds(home) || nodeOf(home.nodeId) === undefined) return undefined;
  const last = new Map<number, Task>();
  for (const task of tasks) {
    if (task.nodeId === "" || task.desiredState === "remove") continue;
    const newestMs = last.get(task.slot)?.meta.createdMs ?? 0;
    if (task.meta.createdMs >= newestMs) last.set(task.slot, task);
  }
  const slots = [...last].filter(([, { nodeId }]) => isAt(home, nodeId, nodeOf));
  if (slots.length === 0) return last.has(1) ? undefined : 1;
  return slots.reduce((lowest, [slot]) => Math.min(lowest, slot), Number.POSITIVE_INFINITY);
}

/** A data folder's volume is never split. A service that is split already stays changeable. */
export function folderRefusal(
  tx: ReadTx,
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
): ReturnType<typeof whySplit> {
  for (const mount of mountsOf(spec)) {
    if (mount.VolumeOptions?.Labels?.[FOLDER_LABEL] === undefined) continue;
    const home = tx.get("volumeHome", mount.Source ?? "");
    const [nodes, nodeId] = [[...tx.all("node")], binds(home) ? home.nodeId : undefined];
    const why = whySplit(spec, mount, nodes, nodeId);
    const old = mountsOf(before ?? {}).find(({ Source }) => Source === mount.Source);
    if (why !== undefined && !(before && old && whySplit(before, old, nodes, nodeId))) return why;
  }
  return undefined;
}
