/**
 * Says which storage each mount last wrote. A stored service is its own record, so the store has a
 * `MountRecord` only for data that a service has left, or whose service is gone.
 */

import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import { runOf } from "../../../shared/domain/labels/run-label.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import { ownerOfStep } from "../../../shared/domain/labels/step-label.ts";
import type {
  MountRecord,
  Node,
  Service,
  Task,
  VolumeHome,
} from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { nodeMeets } from "../../../shared/domain/specs/constraint.ts";
import { isHeldForMigration } from "../../../shared/domain/specs/migration-stage.ts";
import { hasOneTask } from "../../../shared/domain/specs/replica-range.ts";
import { isPerNode } from "../../../shared/domain/specs/service-mode.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { overlap, parseFolderName } from "../../../shared/domain/volumes/folders.ts";
import { covers, discardsImageVolumes } from "../../../shared/domain/volumes/image-volumes.ts";
import { isMountFailure } from "../../../shared/domain/volumes/mount-failure.ts";
import { sharesHome } from "../../../shared/domain/volumes/shared-home.ts";
import {
  type Described,
  isSamePlace,
  type Place,
  partAt,
  type Storage,
  sharesData,
  storageAt,
  storagesOf,
  writtenBy,
} from "../../../shared/domain/volumes/storage.ts";
import { type NodeId, specRevisionId } from "../../../shared/util/ids.ts";
import { mountersNear } from "../../store/mounters.ts";
import { newMeta } from "../../store/new-meta.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { firstValuesOf } from "../first-values.ts";
import { binds, hasRun, isAt, isOnEveryNode } from "../home.ts";
import { VOLUME_LABEL } from "../labels.ts";
import { needsHome } from "../policy.ts";
import type { VolumeLists } from "./lists.ts";

/** Runs and steps use the data of another service. A Swarm answers for a service that it still runs. */
export function hasOwnData(service: Service): boolean {
  const { spec } = service;
  return !runOf(spec) && ownerOfStep(spec) === undefined && !isHeldForMigration(service);
}

/** True if the service's labels say that it can do without these data. */
export function givesUp({ spec }: Service, { origin }: Place): boolean {
  const isCache = origin === "image" && discardsImageVolumes(spec);
  return isCache || labelOf(spec, VOLUME_LABEL) === "anywhere";
}

/** Undefined unless a deploy has read the service's present image. */
export function imageVolumesOf({ spec, imageVolumes }: Service): MountRecord["imageVolumes"] {
  return imageVolumes?.find(({ image }) => image === imageOf(spec));
}

/** True if replicas write the service's data side by side, or did until it was scaled down. */
export function hasSeveralWriters(spec: ServiceSpec): boolean {
  return sharesHome(spec) || !(hasOneTask(spec) || isPerNode(spec));
}

export function newRecord(
  service: Service,
  { target, name, device, subpath, origin }: Place,
  fields: Partial<MountRecord> = {},
): MountRecord {
  const { spec, meta, owner } = service;
  const { Name = "", Labels } = spec;
  const imageVolumes = imageVolumesOf(service);
  const otherNames = storagesOf(service).flatMap((one) => (one.name === name ? [] : one.name));
  const innerTargets = storagesOf(service).flatMap((one) =>
    one.target.startsWith(`${target}/`) ? one.target : [],
  );
  return withId({
    id: "",
    meta: newMeta(),
    state: "kept",
    stack: Labels?.[STACK_LABEL] ?? "",
    service: Name,
    writer: Name,
    sinceMs: meta.createdMs,
    image: imageOf(spec),
    target,
    name,
    ...(device !== undefined && { device }),
    subpath,
    ...(origin !== undefined && { origin }),
    ...(innerTargets.length > 0 && { innerTargets }),
    ...(otherNames.length > 0 && { otherNames }),
    writers: hasSeveralWriters(spec) ? "several" : "one",
    ...(imageVolumes && { imageVolumes }),
    ...(owner !== undefined && { owner }),
    ...fields,
  });
}

export function withId(record: MountRecord): MountRecord {
  const { state, service, target, name, device = "", subpath, nodeIds } = record;
  const key = [state, service, target, name, device, subpath, nodeIds?.[0] ?? ""];
  return { ...record, id: JSON.stringify(key) };
}

export function isSameData(a: MountRecord, b: MountRecord): boolean {
  return a.target === b.target && isSamePlace(a, b) && !a.nodeIds === !b.nodeIds;
}

/** A team that gets a stack's name learns nothing of the team that had it before. */
export function mayKnow({ owner }: Service, record: MountRecord): boolean {
  return owner === undefined || record.owner === undefined || record.owner === owner;
}

export function ownRecords(tx: ReadTx, service: Service): readonly MountRecord[] {
  const named = tx.by("mountRecord", "service", service.spec.Name ?? "");
  return named.filter((record) => mayKnow(service, record));
}

/** Returns the home at which a task has last run with the storage. */
export function usedHomeOf(tx: ReadTx, { name }: Pick<Place, "name">): VolumeHome | undefined {
  const home = tx.get("volumeHome", name);
  if (!binds(home)) return undefined;
  if (home.used) return home;
  return home.former?.nodeId ? { ...home, ...home.former, used: true } : undefined;
}

/** The task's service with the spec that the task has, while the store has that. */
export function describedBy(tx: ReadTx, { serviceId, specVersion }: Task): Described | undefined {
  const spec = tx.get("specRevision", specRevisionId(serviceId, specVersion))?.spec;
  return spec && { id: serviceId, spec };
}

/** True for a plain bind mount in which no node has found data. It may be a socket or a share. */
export function isUntied(tx: ReadTx, storage: Storage): boolean {
  return storage.local?.folder?.isPlain === true && usedHomeOf(tx, storage) === undefined;
}

/** An engine mounts a share when it starts the container, and a wrong server fails or hangs there. */
function hadMounts(task: Task): boolean {
  const { state, container, err = "" } = task.status;
  return hasRun(task) && !isMountFailure(err) && (state !== "starting" || !!container?.pid);
}

function hasWritten(tx: ReadTx, service: Service, storage: Storage): boolean {
  if (usedHomeOf(tx, storage) !== undefined) return true;
  if (tx.get("volumeHome", storage.name)?.nodeId === "" || isUntied(tx, storage)) return false;
  const ran = tx.by("task", "service", service.id).filter(hadMounts);
  return ran
    .flatMap((task) => describedBy(tx, task) ?? [])
    .some((described) => writtenBy(described).some((one) => isSamePlace(one, storage)));
}

/** The records that follow from the service's spec. */
export function impliedRecords(tx: ReadTx, service: Service): readonly MountRecord[] {
  if (!hasOwnData(service)) return [];
  return writtenBy(service)
    .filter((storage) => hasWritten(tx, service, storage))
    .map((storage) => newRecord(service, storage));
}

export function recordsWithFirstValues(tx: ReadTx, service: Service): readonly MountRecord[] {
  return impliedRecords(tx, service).map((record) => {
    const firstValues = firstValuesOf(tx, service.spec, record.target);
    return Object.keys(firstValues).length === 0 ? record : { ...record, firstValues };
  });
}

/** True if the service mounts the record's data at its image's `VOLUME`. */
export function isAtVolume(service: Service, record: MountRecord): boolean {
  const paths = imageVolumesOf(service)?.paths ?? [];
  // A mount around or inside the old path shifts the files.
  return storagesOf(service)
    .filter(({ target }) => target === record.target || !overlap(target, record.target))
    .some((one) => paths.includes(one.target) && isSamePlace(record, one));
}

interface FindingFacts {
  /** The record counts only for another image than the service's. */
  readonly needsOtherImage: boolean;
  /** What the task sees at the record's target. An image's empty `VOLUME` is `other`. */
  readonly atTarget: "the-data" | "config-or-secret" | "other" | "nothing";
  readonly isPinned: boolean;
  /** The data are mounted at a `VOLUME` of the service's image. */
  readonly isAtVolume: boolean;
  /** The data are mounted at another path. One inside the target must not shift the files. */
  readonly isElsewhere: boolean;
}

/**
 * |   | first row that applies                            | the task finds the data |
 * |---|---------------------------------------------------|-------------------------|
 * | A | the record needs another image                    | only at a `VOLUME`      |
 * | B | the target has the data, or a config or a secret  | yes                     |
 * | C | the target has anything else                      | no                      |
 * | D | the record is pinned to its target                | only at a `VOLUME`      |
 * | E | anything else                                     | if they are elsewhere   |
 */
export function decideFinding(facts: FindingFacts): boolean {
  if (facts.needsOtherImage) return facts.isAtVolume;
  if (facts.atTarget !== "nothing") return facts.atTarget !== "other";
  return facts.isPinned ? facts.isAtVolume : facts.isElsewhere;
}

/** True if the service's tasks find the recorded data, as far as their mounts decide that. */
export function finds(service: Service, record: MountRecord): boolean {
  return decideFinding({
    needsOtherImage: record.needsImage === true && imageOf(service.spec) !== record.image,
    atTarget: seenAtTarget(service, record),
    isPinned: record.isPinned === true,
    isAtVolume: isAtVolume(service, record),
    isElsewhere: storagesOf(service).some((one) =>
      one.target.startsWith(`${record.target}/`)
        ? isSamePlace(partAt(record, one.target), one)
        : sharesData(record, one),
    ),
  });
}

function seenAtTarget(service: Service, record: MountRecord): FindingFacts["atTarget"] {
  const { target } = record;
  const there = storageAt(storagesOf(service), target);
  if (there !== undefined && isSamePlace(record, there)) return "the-data";
  if (there?.target !== target && covers(service.spec, target)) return "config-or-secret";
  const isImageVolume = imageVolumesOf(service)?.paths.includes(target) === true;
  return there !== undefined || isImageVolume ? "other" : "nothing";
}

/** Like `finds`, but a folder must be on the same node too. */
export function reaches(tx: ReadTx, service: Service, record: MountRecord): boolean {
  return finds(service, record) && !isOnOtherNode(tx, service, record);
}

/** Each service has a home of its own for a folder, so one path may mean two folders. */
function isOnOtherNode(tx: ReadTx, service: Service, record: MountRecord): boolean {
  const there = storageAt(storagesOf(service), record.target);
  const home = usedHomeOf(tx, record);
  if (!there?.local?.folder || there.name === record.name || !home || isOnEveryNode(home))
    return false;
  const first = tx.get("volumeHome", there.name)?.nodeId || there.local.folder.Node;
  const nodeIds = first ? [first as NodeId] : nodesFor(tx, service.spec).map(({ id }) => id);
  return !nodeIds.some((id) => isAt(home, id, (one) => tx.get("node", one)));
}

/** Returns the nodes that may get a task of the service, at present or after a drain. */
export function nodesFor(tx: ReadTx, spec: ServiceSpec): readonly Node[] {
  const constraints = spec.TaskTemplate?.Placement?.Constraints;
  return [...tx.all("node")].filter((node) => nodeMeets(constraints, node));
}

/** False once the data are deleted, also by the engine's own commands. */
export function exists(tx: ReadTx, lists: Pick<VolumeLists, "has">, record: MountRecord): boolean {
  const { name, nodeIds } = record;
  // A machine keeps its volumes when its node is removed.
  const mayHave = (id: NodeId): boolean =>
    tx.get("node", id) ? lists.has(id, name) !== false : record.state !== "unseen";
  if (nodeIds !== undefined) return nodeIds.some(mayHave);
  const home = usedHomeOf(tx, record);
  // After a move, the new home's list may not have the volume yet.
  const others = [...tx.by("volumeCopy", "volume", name), ...tx.by("volumeMove", "volume", name)];
  if (home === undefined || others.length > 0 || tx.get("volumeBackup", name)) return true;
  if (home.fault === "missing") return false;
  return parseFolderName(name) !== undefined || lists.has(home.nodeId, name) !== false;
}

/** Replaces these stored records. Does nothing while a manager would not understand them. */
export function writeRecords(
  tx: WriteTx,
  before: readonly MountRecord[],
  after: readonly MountRecord[],
): void {
  if (before.length + after.length === 0) return;
  for (const { id } of before.filter((one) => !after.includes(one))) {
    if (tx.get("mountRecord", id) !== undefined) tx.remove("mountRecord", id);
  }
  for (const record of after) {
    const stored = tx.get("mountRecord", record.id);
    if (stored === undefined) tx.create("mountRecord", record);
    else if (stored !== record) tx.update("mountRecord", { ...record, meta: stored.meta });
  }
}

/** True if a task of the service has run on another node than the home. */
export function hasRunAway(tx: ReadTx, { id }: Service, home: VolumeHome): boolean {
  return tx
    .by("task", "service", id)
    .some((task) => hasRun(task) && !isAt(home, task.nodeId, (one) => tx.get("node", one)));
}

/**
 * True if the volume has a home, but the service's replicas have data on other nodes too. Only their
 * tasks tell that, so a record must say it when those go.
 */
export function isSplitByTasks(tx: ReadTx, service: Service, storage: Storage): boolean {
  const { local } = storage;
  if (!local || local.folder || isPerNode(service.spec) || needsHome(service.spec, local))
    return false;
  const home = usedHomeOf(tx, storage);
  return home !== undefined && hasRunAway(tx, service, home);
}

/** A stack's records outlive their services. */
export function noteRemoval(tx: WriteTx, service: Service): void {
  const own = ownRecords(tx, service);
  const undone = own.filter(
    (one) =>
      one.state === "awaiting" ||
      (one.state === "left" && !one.nodeIds && reaches(tx, service, one)),
  );
  const splits = storagesOf(service)
    .filter((storage) => hasOwnData(service) && isSplitByTasks(tx, service, storage))
    .map((storage) => newRecord(service, storage, { state: "split" }));
  const kept = tx.level >= 8 ? recordsWithFirstValues : impliedRecords;
  const stack = service.spec.Labels?.[STACK_LABEL];
  if (stack)
    writeRecords(tx, undone, [
      ...kept(tx, service),
      ...splits,
      ...spreadFolders(tx, service, stack),
    ]);
  else writeRecords(tx, own, []);
}

/**
 * Several tasks get no home for a plain folder, and so imply no record. Without one, their service
 * would come back as the rename of another service that has written the same path beside it.
 */
function spreadFolders(tx: ReadTx, service: Service, stack: string): readonly MountRecord[] {
  if (hasOneTask(service.spec) || !hasOwnData(service)) return [];
  if (!tx.by("task", "service", service.id).some(hadMounts)) return [];
  const known = ownRecords(tx, service).map(({ device }) => device);
  const isWrittenInStack = (storage: Storage): boolean =>
    mountersNear(tx, storage)
      .flatMap((other) => impliedRecords(tx, other))
      .concat(tx.by("mountRecord", "stack", stack))
      .some((one) => one.stack === stack && one.state === "kept" && one.device === storage.device);
  return writtenBy(service)
    .filter((storage) => isUntied(tx, storage) && !known.includes(storage.device))
    .filter(isWrittenInStack)
    .map((storage) => newRecord(service, storage, { state: "spread" }));
}

/**
 * For a volume or a folder that is deleted or forgotten. A renamed service still awaits its twin,
 * because both would write the new storage too.
 */
export function endRecords(tx: WriteTx, name: string): void {
  const ended = tx.by("mountRecord", "storage", name).filter(({ state }) => state !== "awaiting");
  writeRecords(tx, ended, []);
}

/**
 * For a home that has got data of its own, from a move, a restore or a single writer.
 * @param writer if this service has been spread itself, it may spread again
 */
export function endSpread(tx: WriteTx, name: string, writer?: string): void {
  const spread = tx.by("mountRecord", "storage", name).filter(({ state }) => state === "spread");
  if (!spread.some(({ service }) => service === writer)) writeRecords(tx, spread, []);
}

/** Keeps the next service with this name from being told of the volume that a node still has. */
export function noteForgotten(tx: WriteTx, name: string): void {
  const empty = { stack: "", service: "", writer: "", image: "", target: "", subpath: "" };
  const record = { ...empty, id: "", meta: newMeta(), sinceMs: 0, name };
  writeRecords(tx, [], [withId({ ...record, state: "forgotten" })]);
}
