/** Finds the records that a service's mounts must go on with, also across a rename or a removal. */

import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { MountRecord, Service } from "../../../shared/domain/objects.ts";
import { overlap } from "../../../shared/domain/volumes/folders.ts";
import type { ReadTx } from "../../store/types.ts";
import { mountersNear } from "./mounters.ts";
import {
  finds,
  hasOwnData,
  imageVolumesOf,
  impliedRecords,
  mayKnow,
  ownRecords,
} from "./records.ts";
import { sharesData, storagesOf, writtenBy } from "./storage.ts";
import { programIn, programOf } from "./writers.ts";

/**
 * @param before undefined for a new service
 * @param replaced the services that the same request removes, or that its files no longer define
 */
export function earlierRecords(
  tx: ReadTx,
  before: Service | undefined,
  after: Service,
  replaced: readonly Service[],
): readonly MountRecord[] {
  const { Name = "", Labels } = after.spec;
  const own = ownRecords(tx, after);
  if (before !== undefined) return [...own, ...impliedRecords(tx, before)];
  const stack = Labels?.[STACK_LABEL];
  if (!stack) return own;
  const stored = tx.by("mountRecord", "stack", stack).filter((one) => mayKnow(after, one));
  const all = [...stored, ...replaced.flatMap((service) => impliedRecords(tx, service))];
  // Another service has taken this one's place, and has left its data.
  const written = all.filter(
    (one) => one.service !== Name && one.writer === Name && finds(after, one),
  );
  const known = [...all.filter(({ service }) => service === Name), ...written];
  const isReplaced = ({ id }: Service): boolean => replaced.some((one) => one.id === id);
  const gone = all
    .filter((record) => !known.includes(record))
    .filter((record) => tx.by("service", "name", record.service).every(isReplaced));
  const succession = { tx, heir: after, own: known, gone, replaced };
  return [...new Set([...own, ...known, ...inherited(succession)])];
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
  readonly replaced: readonly Service[];
}

/** A new service takes the place of the last one that wrote the same path, if that one is gone. */
function inherited(succession: Succession): readonly MountRecord[] {
  const { heir, gone, replaced } = succession;
  // A mount that has become read-only keeps its record, also through a rename.
  const read = storagesOf(heir).filter((storage) =>
    gone.some((record) => record.target === storage.target && sharesData(record, storage)),
  );
  const paths = new Set([...writtenPaths(heir), ...read.map(({ target }) => target)]);
  const atItsPaths = [...paths].flatMap((path) => inheritedAt(succession, path));
  const predecessors = [
    ...atItsPaths.map((record) => record.service),
    ...replaced.filter((one) => programIn(one) === programIn(heir)).map(({ spec }) => spec.Name),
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
    isOutdated: own.filter(isHere).some(({ sinceMs }) => sinceMs >= record.sinceMs),
    isTaken: isTaken(succession, record),
    isMounted: isMounted(record),
    isSameProgram: programOf(record.image, record.writer) === programIn(heir),
    isReplaced: replaced.some(({ spec }) => spec.Name === record.service),
  });
  const here = gone.filter(isHere);
  const [newest] = here
    .filter((record) => ["kept", "left"].includes(record.state) && mayInherit(factsOf(record)))
    .sort((a, b) => b.sinceMs - a.sinceMs || Number(finds(heir, b)) - Number(finds(heir, a)));
  return here.filter(({ service }) => service === newest?.service);
}

function isTaken({ tx, heir, replaced }: Succession, record: MountRecord): boolean {
  if (finds(heir, record)) return false;
  return mountersNear(tx, record)
    .filter((other) => hasOwnData(other) && ![heir, ...replaced].some(({ id }) => id === other.id))
    .flatMap(writtenBy)
    .some((storage) => storage.target === record.target && sharesData(record, storage));
}

/** Several replicas get no lasting volume, but still write at the image's `VOLUME`. */
function writtenPaths(service: Service): readonly string[] {
  const mounted = storagesOf(service).flatMap(({ writes, target }) => (writes ? target : []));
  return [...new Set([...mounted, ...(imageVolumesOf(service)?.paths ?? [])])];
}
