/** Finds the data that a service's next spec leaves behind. */

import type { MountRecord, Service, VolumeHome } from "../../../shared/domain/objects.ts";
import { hasOneTask, mostReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import { isAtOrIn, overlap } from "../../../shared/domain/volumes/folders.ts";
import {
  contains,
  isSamePlace,
  partAt,
  type Storage,
  sharesData,
  storageAt,
  storagesOf,
  writtenBy,
} from "../../../shared/domain/volumes/storage.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { mountersNear, mountersOfNames } from "../../store/mounters.ts";
import type { ReadTx } from "../../store/types.ts";
import { isAt } from "../home.ts";
import { needsHome } from "../policy.ts";
import {
  hasOwnData,
  imageVolumesOf,
  isAtVolume,
  newRecord,
  nodesFor,
  reaches,
  usedHomeOf,
} from "./records.ts";
import { type MountChange, replacedIn, type Scene } from "./scene.ts";
import { splitHomeOf } from "./splits.ts";
import { programOf } from "./twins.ts";
import { mayWrite } from "./writers.ts";

interface PartFacts {
  /** See `reaches`. */
  readonly isReached: boolean;
  /** A new writable mount below the record's target hides some of its files. */
  readonly hidesParts: boolean;
  /** See `hasMovedVolume`. */
  readonly hasMovedVolume: boolean;
}

/**
 * |   | first row that applies                  | what is left                           |
 * |---|-----------------------------------------|----------------------------------------|
 * | A | the next task does not reach the record | `all`                                  |
 * | B | new mounts hide parts of it             | `hidden-parts`                         |
 * | C | a new image has its `VOLUME` elsewhere  | `all-for-image`: the old one finds it  |
 * | D | anything else                           | `nothing`                              |
 */
export function decideParts(
  facts: PartFacts,
): "all" | "hidden-parts" | "all-for-image" | "nothing" {
  if (!facts.isReached) return "all";
  if (facts.hidesParts) return "hidden-parts";
  return facts.hasMovedVolume ? "all-for-image" : "nothing";
}

/** Returns the record, or those parts of it, that the next task won't find. */
export function leftParts(
  tx: ReadTx,
  { before, after }: MountChange,
  record: MountRecord,
  earlier: readonly MountRecord[],
): readonly MountRecord[] {
  const had = [...earlier, ...(before ? storagesOf(before) : [])].map(({ target }) => target);
  had.push(...(record.innerTargets ?? []));
  const isNewImage = imageOf(after.spec) !== record.image;
  // The same image had an anonymous volume at that path before it got a name.
  const added = writtenBy(after)
    .filter(({ target }) => !had.includes(target))
    .filter(({ origin }) => origin !== "image" || isNewImage);
  const hidden = added
    .filter(({ target }) => target.startsWith(`${record.target}/`))
    .filter(({ target }) => !had.some((one) => isBetween(one, record.target, target)))
    .map((one) => ({ one, part: partAt(record, one.target) }))
    .flatMap(({ one, part }) => (isSamePlace(part, one) ? [] : [part]));
  const named = added.flatMap(({ origin, target }) => (origin === "image" ? target : []));
  const left = decideParts({
    isReached: reaches(tx, after, record),
    hidesParts: hidden.length > 0,
    hasMovedVolume: isNewImage && hasMovedVolume(after, record, named, had),
  });
  return {
    all: [record],
    "hidden-parts": hidden,
    "all-for-image": [{ ...record, needsImage: true }],
    nothing: [],
  }[left];
}

/**
 * True if the new image has a `VOLUME` at another path, and none where the record's data are.
 * @param named the paths of its `VOLUME` that get a lasting mount now
 * @param had the paths at which the service had a mount
 */
function hasMovedVolume(
  service: Service,
  record: MountRecord,
  named: readonly string[],
  had: readonly string[],
): boolean {
  const { target, image } = record;
  const earlier = record.imageVolumes ?? service.imageVolumes?.find((one) => one.image === image);
  const [now, then] = [imageVolumesOf(service)?.paths, earlier?.paths];
  if (isAtVolume(service, record)) return false;
  if (then === undefined) return named.length > 0;
  const fresh = (now ?? named).filter((path) => !then.includes(path));
  const wasInDropped = then.some((path) => isAtOrIn(target, path) && !now?.includes(path));
  return fresh.some((path) => wasInDropped || (overlap(path, target) && !had.includes(path)));
}

function isBetween(path: string, outer: string, inner: string): boolean {
  return path.startsWith(`${outer}/`) && inner.startsWith(`${path}/`);
}

/** True if the data get an unrelated path, and nothing else in the change tells the program so. */
export function isMisplaced(
  scene: Scene,
  { before, after }: MountChange,
  record: MountRecord,
): boolean {
  const mounts = storagesOf(after).filter((storage) => sharesData(record, storage));
  if (mounts.some(({ target }) => overlap(target, record.target))) return false;
  if (mounts.length === 0 || isAtVolume(after, record)) return false;
  const writer = before ?? replacedIn(scene).find(({ spec }) => spec.Name === record.service);
  // Of a service that was removed earlier, only the image is known.
  if (writer === undefined) return imageOf(after.spec) === record.image;
  const hadPath = ({ target }: Storage): boolean =>
    storagesOf(writer).some((one) => one.target === target && sharesData(record, one));
  return !mounts.every(hadPath) && isSame(settingsOf(writer), settingsOf(after));
}

/** All that can tell a program where its data are. */
function settingsOf({ spec }: Service): readonly unknown[] {
  const { Image, Command, Args, Env, Dir, Configs, Secrets } =
    spec.TaskTemplate?.ContainerSpec ?? {};
  return [Image, Command, Args, Env, Dir, Configs, Secrets];
}

/** Returns the other services that write the record's data, if this one has only dropped its mount. */
export function keepersOf(tx: ReadTx, service: Service, record: MountRecord): readonly Service[] {
  const storages = storagesOf(service);
  if (record.nodeIds || storages.some((one) => isSamePlace(record, one))) return [];
  const there = storageAt(storages, record.target);
  const own = storages.find(({ target }) => target === record.target);
  const isReplaced = own
    ? own.origin !== "image"
    : there && !record.otherNames?.includes(there.name);
  if (isReplaced) return [];
  // A database gets an empty volume at its image's `VOLUME`, whatever its backup job still mounts.
  const isAtImageVolume =
    own !== undefined || imageVolumesOf(service)?.paths.includes(record.target);
  const program = programOf(record.image, record.writer);
  const hasData = (storage: Storage): boolean =>
    contains(storage, record) && usedHomeOf(tx, storage)?.nodeId === usedHomeOf(tx, record)?.nodeId;
  return mountersNear(tx, record)
    .filter(({ id, spec }) => id !== service.id && spec.Name !== record.writer)
    .filter((other) => writtenBy(other).some(hasData) && hasOwnData(other) && mayWrite(tx, other))
    .filter(({ spec }) => !isAtImageVolume || programOf(imageOf(spec), spec.Name) === program);
}

/** True if another service has mounted the volume before this request. */
function isMountedElsewhere({ tx, changes }: Scene, service: Service, name: string): boolean {
  const isNew = ({ id }: Service): boolean =>
    changes.some(({ before, after }) => after.id === id && before === undefined);
  return mountersOfNames(tx, [name])
    .filter((other) => other.id !== service.id && !isNew(other) && hasOwnData(other))
    .some((other) => storagesOf(other).some((storage) => storage.name === name));
}

interface StrandingFacts {
  /** Some nodes list a volume of this name. */
  readonly isListed: boolean;
  /** Some nodes are down, or have not sent their list. */
  readonly isUncertain: boolean;
  /** The constraints allow only nodes that list it. */
  readonly runsOnlyThere: boolean;
}

/**
 * Judges a newly mounted volume that the cluster knows nothing about.
 *
 * |   | first row that applies                      | record                      |
 * |---|---------------------------------------------|-----------------------------|
 * | A | it is listed, and the task runs only there  | `none`                      |
 * | B | it is listed                                | `left`, on those nodes      |
 * | C | a node that does not answer may have it     | `unseen`, without a warning |
 * | D | anything else                               | `none`                      |
 */
export function decideStranding(facts: StrandingFacts): "left" | "unseen" | "none" {
  if (facts.isListed) return facts.runsOnlyThere ? "none" : "left";
  return facts.isUncertain ? "unseen" : "none";
}

/** Returns records of the nodes that have a volume's data, if its one task may run on another. */
export function strandedData(
  scene: Scene,
  { before, after }: MountChange,
  storage: Storage,
): readonly MountRecord[] {
  const { tx, lists } = scene;
  const { local, name } = storage;
  if (!local || local.folder || !needsHome(after.spec, local)) return [];
  const old = before && storagesOf(before).find((one) => one.name === name);
  if (before !== undefined && old !== undefined) {
    const keepsOneTask = hasOneTask(after.spec) && mostReplicas(after.spec) > 0;
    const home = keepsOneTask ? splitHomeOf(tx, before, old) : undefined;
    const isLeft = home !== undefined && runsAwayFrom(tx, after, home);
    return isLeft ? [newRecord(after, storage, { nodeIds: [home.nodeId] })] : [];
  }
  const isForgotten = tx
    .by("mountRecord", "storage", name)
    .some(({ state }) => state === "forgotten");
  if (isForgotten || tx.get("volumeHome", name) !== undefined) return [];
  const nodes = [...tx.all("node")];
  const nodeIds = nodes.flatMap(({ id }) => (lists.has(id, name) ? id : []));
  const away = nodes.flatMap(({ id, status }) =>
    status.state === "down" || lists.isExpected?.(id) ? id : [],
  );
  const record = decideStranding({
    isListed: nodeIds.length > 0,
    isUncertain: away.length > 0,
    runsOnlyThere: nodesFor(tx, after.spec).every(({ id }) => nodeIds.includes(id)),
  });
  if (record === "none" || isMountedElsewhere(scene, after, name)) return [];
  return [
    newRecord(after, storage, record === "left" ? { nodeIds } : { state: "unseen", nodeIds: away }),
  ];
}

/** The last of several replicas stays where it runs, which need not be the home. */
function runsAwayFrom(tx: ReadTx, service: Service, home: VolumeHome): boolean {
  const tasks = tx.by("task", "service", service.id).filter(isWanted);
  const isAway = ({ nodeId }: { readonly nodeId: NodeId }): boolean =>
    nodeId !== "" && !isAt(home, nodeId, (id) => tx.get("node", id));
  return tasks.length > 0 && tasks.every(isAway);
}
