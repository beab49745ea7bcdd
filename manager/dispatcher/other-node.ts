/**
 * Finds the tasks without a digest whose node can't know which image fits their data: their replica
 * has run on another node since, or they keep the image of an earlier version.
 */

import { isSameTemplate, isUnpinnedWriter } from "../../shared/domain/images/unpinned-writer.ts";
import type { Task, VolumeHome } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { compareTaskStates, isWanted } from "../../shared/domain/task-state.ts";
import { hasRun } from "../../shared/domain/tasks/milestones.ts";
import { localVolumesOf } from "../../shared/domain/volumes/local-volumes.ts";
import { type Storage, writtenBy } from "../../shared/domain/volumes/storage.ts";
import { EXTERNAL } from "../../shared/domain/volumes/volume-identity.ts";
import { cached } from "../../shared/util/cached.ts";
import { specOfTask } from "../image-volumes/adopt.ts";
import type { ReadTx } from "../store/types.ts";
import { needsHome } from "../volumes/policy.ts";
import { ranImageOf } from "../volumes/ran-images.ts";

interface Runs {
  readonly bySlot: ReadonlyMap<number, readonly Task[]>;
  /** The nodes on which a replica runs now. */
  readonly busyNodes: ReadonlySet<string>;
}

/** Returns the image, with its digest, that the store has for a task whose spec has none. */
export function storedImageOf(tx: ReadTx, { serviceId, specVersion }: Task): string | undefined {
  const service = tx.get("service", serviceId);
  return service && ranImageOf(service, specVersion);
}

/** True for the tasks whose node must ask the leader for their image. Valid only as long as `tx`. */
export function asksForImageIn(tx: ReadTx): (task: Task, spec: ServiceSpec) => boolean {
  const lastRunElsewhere = lastRunElsewhereIn(tx);
  return (task, spec) => {
    if (lastRunElsewhere(task, spec) !== undefined) return true;
    if (hasRun(task) || storedImageOf(tx, task) === undefined) return false;
    // A node keeps the image of its last task by itself, unless the template has changed.
    const [own] = tx
      .by("task", "service", task.serviceId)
      .filter((run) => run.nodeId === task.nodeId && hasRun(run))
      .sort((a, b) => b.meta.createdMs - a.meta.createdMs);
    return own === undefined || !isSameTemplate(specOfTask(tx, own) ?? {}, spec);
  };
}

/** The result reads each service's tasks once, so it is valid only as long as `tx`. */
export function lastRunElsewhereIn(
  tx: ReadTx,
): (task: Task, spec: ServiceSpec) => Task | undefined {
  const services = new Map<string, Runs>();
  return (task, spec) => {
    const { serviceId, slot, nodeId, status } = task;
    // A global service has no slots, and its tasks never change their node.
    if (slot === 0 || compareTaskStates(status.state, "running") >= 0) return undefined;
    if (!isUnpinnedWriter(task, spec)) return undefined;
    const { bySlot, busyNodes } = cached(services, serviceId, () => runsOf(tx, serviceId));
    const storages = writtenBy({ id: serviceId, spec });
    if (!storages.some((one) => mayBeConverted(spec, one, busyNodes.has(nodeId)))) return undefined;
    const runs = (bySlot.get(slot) ?? []).toSorted((a, b) => b.meta.createdMs - a.meta.createdMs);
    const [last] = runs;
    if (last?.nodeId === nodeId) return undefined;
    const own = runs.find((run) => run.nodeId === nodeId);
    if (own === undefined || !isSameTemplate(specOfTask(tx, own) ?? spec, spec)) return last;
    // The newer image may be why it has failed elsewhere, and then this node's image rescues it.
    const isRescued = runs
      .slice(0, runs.indexOf(own))
      .every((run) => run.status.state === "failed");
    return isRescued || hasLeftItsData(tx, task, spec) ? undefined : last;
  };
}

/** True if the replica has failed over without its volumes, so that it finds this node's old ones. */
function hasLeftItsData(tx: ReadTx, { serviceId, slot }: Task, spec: ServiceSpec): boolean {
  const storages = writtenBy({ id: serviceId, spec });
  if (storages.some(({ local }) => local === undefined || local.folder !== undefined)) return false;
  return localVolumesOf(spec, serviceId, slot)
    .filter((volume) => volume.writes && needsHome(spec, volume))
    .map(({ name }) => tx.get("volumeHome", name))
    .every(isHomeWithoutData);
}

/** After a move or a restore, the new home counts as used at once. */
function isHomeWithoutData(home: VolumeHome | undefined): boolean {
  return home?.used === false && home.former !== undefined && home.former.identity !== EXTERNAL;
}

function runsOf(tx: ReadTx, serviceId: string): Runs {
  const runs = tx.by("task", "service", serviceId).filter(hasRun);
  const running = runs.filter((run) => isWanted(run) && run.status.state === "running");
  return {
    bySlot: Map.groupBy(runs, ({ slot }) => slot),
    busyNodes: new Set(running.map(({ nodeId }) => nodeId)),
  };
}

/**
 * False if this node's image is known to fit the data: the volume is this node's own, or a sibling
 * here writes the same data.
 */
function mayBeConverted(spec: ServiceSpec, { name, local }: Storage, hasSibling: boolean): boolean {
  if (local?.perSlot || name.includes("{{")) return true;
  const isOfNode = local !== undefined && local.folder === undefined && !needsHome(spec, local);
  return !isOfNode && !hasSibling;
}
