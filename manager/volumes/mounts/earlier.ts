/** Finds the records that a service's mounts must go on with, also across a rename or a removal. */

import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { MountRecord, Service } from "../../../shared/domain/objects.ts";
import { hasOneTask } from "../../../shared/domain/specs/replica-range.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { overlap } from "../../../shared/domain/volumes/folders.ts";
import { sharesData, storagesOf, writtenBy } from "../../../shared/domain/volumes/storage.ts";
import { cached } from "../../../shared/util/cached.ts";
import { mountersNear } from "../../store/mounters.ts";
import type { ReadTx } from "../../store/types.ts";
import { hasRun } from "../home.ts";
import { clusterWaits, waitsForHome } from "../policy.ts";
import { isInheritedFolder } from "./inherited-folders.ts";
import {
  finds,
  hasOwnData,
  imageVolumesOf,
  impliedRecords,
  mayKnow,
  ownRecords,
  reaches,
  usedHomeOf,
  withId,
} from "./records.ts";
import { type MountChange, type MountRequest, replacedIn, type Scene } from "./scene.ts";
import { programIn, programOf, stackOf, twinKeyOf } from "./twins.ts";

/** The services that the request removes, or that its files no longer define. */
interface Replaced {
  readonly ids: ReadonlySet<string>;
  readonly names: ReadonlySet<string | undefined>;
  readonly byProgram: ReadonlyMap<string, readonly Service[]>;
}

interface StackRecords {
  readonly stored: readonly MountRecord[];
  /** Those of the replaced services. */
  readonly implied: readonly MountRecord[];
  /** Those of both lists whose service is removed or replaced. */
  readonly ownerless: ReadonlySet<MountRecord>;
}

/** Returns a function for each change of one request. It reads a stack's records only once. */
export function earlierRecordsIn(
  scene: MountRequest & Pick<Scene, "tx">,
): (change: MountChange) => readonly MountRecord[] {
  const { tx } = scene;
  const services = replacedIn(scene);
  const replaced: Replaced = {
    ids: new Set(services.map(({ id }) => id)),
    names: new Set(services.map(({ spec }) => spec.Name)),
    byProgram: Map.groupBy(services, programIn),
  };
  const stacks = new Map<string, StackRecords>();
  const readStack = (stack: string): StackRecords => {
    const stored = tx.by("mountRecord", "stack", stack);
    const implied = services.flatMap((service) => impliedRecords(tx, service));
    const isOwnerless = ({ service }: MountRecord): boolean =>
      tx.by("service", "name", service).every(({ id }) => replaced.ids.has(id));
    return { stored, implied, ownerless: new Set([...stored, ...implied].filter(isOwnerless)) };
  };
  return ({ before, after }) => {
    const own = [...ownRecords(tx, after), ...(before ? impliedRecords(tx, before) : [])];
    const stack = after.spec.Labels?.[STACK_LABEL];
    if (!stack || (before && !hasOnlyWaited(tx, before))) return own;
    const records = cached(stacks, stack, () => readStack(stack));
    return [...new Set([...own, ...recordsOfNew(tx, after, records, replaced)])];
  };
}

/** For 0.7.0: a service that has waited for its twin has yet to take over that one's data. */
function hasOnlyWaited(tx: ReadTx, service: Service): boolean {
  const isAwaiting = ({ state }: MountRecord): boolean => state === "awaiting";
  return (
    tx.by("mountRecord", "service", service.spec.Name ?? "").some(isAwaiting) &&
    !tx.by("task", "service", service.id).some(hasRun)
  );
}

function recordsOfNew(
  tx: ReadTx,
  heir: Service,
  { stored, implied, ownerless }: StackRecords,
  replaced: Replaced,
): readonly MountRecord[] {
  const { Name = "" } = heir.spec;
  const all = [...stored.filter((one) => mayKnow(heir, one)), ...implied];
  // Another service has taken this one's place, and has left its data.
  const written = all.filter(
    (one) => one.service !== Name && one.writer === Name && finds(heir, one),
  );
  const own = [...all.filter(({ service }) => service === Name), ...written];
  const wasSpreadBeside = (record: MountRecord): boolean =>
    isInheritedFolder(record, Name) &&
    own.some(({ state, device }) => state === "spread" && device === record.device);
  const gone = all.filter(
    (record) => ownerless.has(record) && !own.includes(record) && !wasSpreadBeside(record),
  );
  const ofGone = inherited({ tx, heir, own, gone, replaced });
  return [...own, ...ofGone, ...foldersOfTwins(tx, heir, replaced)];
}

/**
 * A renamed service may start beside its old self. Several replicas get no home of their own for a
 * plain folder, so they need a record to follow the old one's (inherited-folders.ts).
 */
function foldersOfTwins(tx: ReadTx, heir: Service, replaced: Replaced): readonly MountRecord[] {
  const { spec } = heir;
  if (hasOneTask(spec) || !waitsForHome(spec, clusterWaits(tx))) return [];
  const isTwin = (other: Service): boolean =>
    stackOf(other.spec) === stackOf(spec) && twinKeyOf(other) === twinKeyOf(heir);
  return writtenBy(heir)
    .filter(({ local }) => local?.folder?.isPlain)
    .flatMap((storage) =>
      mountersNear(tx, storage)
        .filter((other) => other.id !== heir.id && !replaced.ids.has(other.id) && isTwin(other))
        .flatMap((twin) => [...ownRecords(tx, twin), ...impliedRecords(tx, twin)])
        .filter((record) => record.target === storage.target && mayKnow(heir, record)),
    )
    .filter((record) => isInheritedFolder(record, spec.Name) && usedHomeOf(tx, record))
    .filter((record) => reaches(tx, heir, record))
    .map((record) => withId({ ...record, service: spec.Name ?? "" }));
}

/** How the record of a service that is gone relates to a path that a new service writes. */
export interface HeirFacts {
  /** The new service has a record of its own for the path, which is at least as new. */
  readonly isOutdated: boolean;
  /** A third service writes the data at that target, and the new one does not find them. */
  readonly isTaken: boolean;
  readonly isMounted: boolean;
  readonly isSameProgram: boolean;
  /** This very request drops the record's service. */
  readonly isReplaced: boolean;
}

/**
 * |   | the record                                              | may be inherited |
 * |---|---------------------------------------------------------|------------------|
 * | A | is outdated, or its data are taken                      | no               |
 * | B | has the data that the new service mounts there          | yes              |
 * | C | is of the same program, or of a service that is dropped | yes              |
 * | D | only has the same path, as many programs have `/data`   | no               |
 */
export function mayInherit(facts: HeirFacts): boolean {
  const { isOutdated, isTaken, isMounted, isSameProgram, isReplaced } = facts;
  if (isOutdated || isTaken) return false;
  return isMounted || isSameProgram || isReplaced;
}

interface Succession {
  readonly tx: ReadTx;
  /** The new service. */
  readonly heir: Service;
  readonly own: readonly MountRecord[];
  /** The records of the stack's services that are removed or replaced. */
  readonly gone: readonly MountRecord[];
  readonly replaced: Replaced;
}

/** A new service takes the place of the last one that wrote the same path, if that one is gone. */
function inherited(succession: Succession): readonly MountRecord[] {
  const { heir, gone, replaced } = succession;
  // A mount that has become read-only keeps its record, also through a rename.
  const read = storagesOf(heir).filter((storage) =>
    gone.some((record) => record.target === storage.target && sharesData(record, storage)),
  );
  // Nobody has read the image of the docker CLI's service, but the same program has the same `VOLUME`.
  const ofImage = (imageVolumesOf(heir) ? [] : gone).filter(
    (record) => record.origin === "image" && isSameProgram(record, heir),
  );
  const targets = [...read, ...ofImage].map(({ target }) => target);
  const paths = new Set([...writtenPaths(heir), ...targets]);
  const atItsPaths = [...paths].flatMap((path) => inheritedAt(succession, path));
  const predecessors = [
    ...atItsPaths.map((record) => record.service),
    ...(replaced.byProgram.get(programIn(heir)) ?? []).map(({ spec }) => spec.Name),
  ];
  // A rename accepts nothing, so the data that the old name has left stay left, at any path.
  const left = gone
    .filter(({ state, service }) => state === "left" && predecessors.includes(service))
    .filter((record) => !isTaken(succession, record));
  return [...atItsPaths, ...left];
}

/** Returns the records of the newest predecessor at this path. */
function inheritedAt(succession: Succession, path: string): readonly MountRecord[] {
  const { heir, own, gone, replaced } = succession;
  const storage = writtenBy(heir).find(({ target }) => target === path);
  const isMounted = (record: MountRecord): boolean => !!storage && sharesData(record, storage);
  const isHere = (record: MountRecord): boolean =>
    record.target === path || (overlap(record.target, path) && isMounted(record));
  const factsOf = (record: MountRecord): HeirFacts => ({
    isOutdated: own
      .filter(isHere)
      .some(({ state, sinceMs }) => state !== "awaiting" && sinceMs >= record.sinceMs),
    isTaken: isTaken(succession, record),
    isMounted: isMounted(record),
    isSameProgram: isSameProgram(record, heir),
    isReplaced: replaced.names.has(record.service),
  });
  const here = gone.filter(isHere);
  const newest = here
    .filter(({ state }) => state === "kept" || state === "left")
    .map((record) => ({ record, isFound: Number(finds(heir, record)) }))
    .sort((a, b) => b.record.sinceMs - a.record.sinceMs || b.isFound - a.isFound)
    .find(({ record }) => mayInherit(factsOf(record)));
  return here.filter(({ service }) => service === newest?.record.service);
}

/** A service may be named after its image before a rename or after it, as `postgres` is. */
function isSameProgram({ image, writer }: MountRecord, heir: Service): boolean {
  const isSameImage = programOf(image) === programOf(imageOf(heir.spec));
  return isSameImage || programOf(image, writer) === programIn(heir);
}

function isTaken({ tx, heir, replaced }: Succession, record: MountRecord): boolean {
  if (finds(heir, record)) return false;
  return mountersNear(tx, record)
    .filter((other) => hasOwnData(other) && other.id !== heir.id && !replaced.ids.has(other.id))
    .flatMap(writtenBy)
    .some((storage) => storage.target === record.target && sharesData(record, storage));
}

/** Several replicas get no lasting volume, but still write at the image's `VOLUME`. */
function writtenPaths(service: Service): readonly string[] {
  const mounted = storagesOf(service).flatMap(({ writes, target }) => (writes ? target : []));
  return [...new Set([...mounted, ...(imageVolumesOf(service)?.paths ?? [])])];
}
