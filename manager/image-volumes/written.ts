/** Keeps an anonymous volume of a single replica from the moment that it holds data. */

import { labelOf } from "../../shared/domain/labels/label-values.ts";
import type { Service, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import { isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import {
  asksToKeepImageVolumes,
  covers,
  isLasting,
  isScratch,
  keepsImageVolumes,
  MAX_PATHS,
  mayKeepImageVolumes,
  unnamedAmong,
  type VolumesByPath,
} from "../../shared/domain/volumes/image-volumes.ts";
import { mountsOf } from "../../shared/domain/volumes/kept-mounts.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import { isSame } from "../../shared/util/is-same.ts";
import { newMeta } from "../store/new-meta.ts";
import { ownerByLabel } from "../store/owners.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { recordOfVolume } from "../store/volume-patterns.ts";
import { VOLUME_LABEL } from "../volumes/labels.ts";
import { hasOwnData, newRecord, ownRecords, writeRecords } from "../volumes/mounts/records.ts";
import { clusterWaits } from "../volumes/policy.ts";
import { adoptInPlace, claimHomes, type Found, specOfTask, withFound } from "./adopt.ts";
import { isHeir, noteLastingVolumes, noteLeftBySuccessors } from "./removal.ts";

const UNKEPT_PATHS_LEVEL = 8;

/** Takes a node's report of the anonymous volumes that a task has written. */
export function keepWritten(tx: WriteTx, taskId: TaskId, written: VolumesByPath): void {
  const task = tx.get("task", taskId);
  const own = task && specOfTask(tx, task);
  if (task === undefined || own === undefined || !mayKeepImageVolumes(own)) return;
  const service = tx.get("service", task.serviceId) ?? successorOf(tx, task, own);
  if (service === undefined) return;
  // A new label counts at once, unless the node may be deleting the task's scratch volumes already.
  const labelled = isWanted(task) ? service.spec : own;
  const found = homelessAmong(tx, own, written).filter(([path]) => !isScratch(labelled, path));
  if (found.length === 0) return;
  if (!keepsVolumesOf(tx, service, task)) {
    noteUnkept(tx, task, found);
    return;
  }
  const open = found.filter(([path]) => !covers(service.spec, path));
  const next = { ...service, spec: withFound(service.spec, task, open, service) };
  // The node is only believed as far as an image could go.
  if (mountsOf(next.spec).filter(isLasting).length > MAX_PATHS) return;
  const { owner } = service;
  if (owner !== undefined)
    for (const [, id] of open) tx.create("ownedVolume", { id, meta: newMeta(), owner });
  if (tx.get("service", service.id) === undefined) {
    claimHomes(tx, task, open);
    noteLastingVolumes(tx, next);
    const names = open.map(([, name]) => name);
    noteLeftBySuccessors(tx, task, service, names);
    return;
  }
  if (open.length > 0) adoptInPlace(tx, service, task, open);
  const others = found.filter((volume) => !open.includes(volume));
  if (!isWanted(task)) noteLeft(tx, service, task, others);
}

/** The status names the volumes of several replicas, which have no home and so no backup. */
function noteUnkept(tx: WriteTx, task: Task, found: Found): void {
  const unkeptPaths = found.map(([path]) => path);
  if (tx.level >= UNKEPT_PATHS_LEVEL && !isSame(unkeptPaths, task.unkeptPaths))
    tx.update("task", { ...task, unkeptPaths });
}

/** A volume with a home or a team is somebody's already, so a node can't lead this service to it. */
export function homelessAmong(tx: ReadTx, own: ServiceSpec, volumes: VolumesByPath): Found {
  return Object.entries(unnamedAmong(own, volumes)).filter(
    ([, name], at, all) =>
      (tx.get("volumeHome", name) ?? recordOfVolume(tx, name)) === undefined &&
      all.findIndex(([, one]) => one === name) === at,
  );
}

/** For the ended task of a removed service: the next service of its name, or a stand-in for the removed one. */
function successorOf(tx: ReadTx, task: Task, own: ServiceSpec): Service | undefined {
  if (!isTerminal(task.status.state) || !keepsImageVolumes(own)) return undefined;
  const owner = ownerByLabel(tx, own);
  const { serviceId: id, meta, specVersion } = task;
  const removed: Service = { id, meta, spec: own, specVersion, ...(owner && { owner }) };
  const [next] = tx.by("service", "name", task.serviceName);
  if (next === undefined) return removed;
  return next.owner === owner && isHeir(next.spec, imageOf(own)) ? next : undefined;
}

/** True if what the task has written are the service's data. */
export function keepsVolumesOf(tx: ReadTx, service: Service, task: Task): boolean {
  const { spec } = service;
  if (!keepsImageVolumes(spec) || !hasOwnData(service) || !isAsked(tx, service)) return false;
  const own = specOfTask(tx, task) ?? {};
  if (task.desiredState === "remove" && !keepsImageVolumes(own)) return false;
  // A new version that starts beside the old one may yet fail, and be rolled back.
  const comesFirst = (other: Task): boolean =>
    other.slot !== task.slot ||
    (other.status.state === "running" && other.meta.createdMs < task.meta.createdMs);
  return !tx.by("task", "service", service.id).some((one) => isWanted(one) && comesFirst(one));
}

/** Under `volume-policy anywhere`, the docker CLI's services behave as in Swarm. */
function isAsked(tx: ReadTx, { spec, files }: Service): boolean {
  const hasLabel = (labelOf(spec, VOLUME_LABEL) ?? "anywhere") !== "anywhere";
  return clusterWaits(tx) || files !== undefined || hasLabel || asksToKeepImageVolumes(spec);
}

/** The service has gone on with other data, as when this task's node was cut off. That is a problem. */
function noteLeft(tx: WriteTx, service: Service, task: Task, found: Found): void {
  const givesUp = labelOf(service.spec, VOLUME_LABEL) === "anywhere";
  if (givesUp || !keepsImageVolumes(specOfTask(tx, task) ?? {})) return;
  // The node is only believed as far as an image could go.
  if (ownRecords(tx, service).filter(({ state }) => state === "left").length >= MAX_PATHS) return;
  claimHomes(tx, task, found);
  const records = found.map(([target, name]) =>
    newRecord(service, { target, name, subpath: "", origin: "image" }, { state: "left" }),
  );
  writeRecords(tx, [], records);
}
