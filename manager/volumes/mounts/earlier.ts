/** Finds the records that a service's mounts must go on with, also across a rename or a removal. */

import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { MountRecord, Service } from "../../../shared/domain/objects.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { overlap } from "../../../shared/domain/volumes/folders.ts";
import type { ReadTx } from "../../store/types.ts";
import {
  finds,
  hasOwnData,
  imageVolumesOf,
  impliedRecords,
  mayKnow,
  ownRecords,
} from "./records.ts";
import { sharesData, storagesOf, writtenBy } from "./storage.ts";
import { programOf } from "./writers.ts";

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
  return [...new Set([...own, ...known, ...inherited(tx, after, known, all, replaced)])];
}

/** A new service takes the place of the last one that wrote the same path, if that one is gone. */
function inherited(
  tx: ReadTx,
  service: Service,
  own: readonly MountRecord[],
  all: readonly MountRecord[],
  replaced: readonly Service[],
): readonly MountRecord[] {
  const isReplaced = ({ id }: Service): boolean => replaced.some((one) => one.id === id);
  const gone = all.filter(
    (one) => !own.includes(one) && tx.by("service", "name", one.service).every(isReplaced),
  );
  if (gone.length === 0) return [];
  const others = [...tx.all("service")].filter(
    (one) => one.id !== service.id && !isReplaced(one) && hasOwnData(one),
  );
  const isTaken = (record: MountRecord): boolean =>
    !finds(service, record) &&
    others.some((other) =>
      writtenBy(other).some((one) => one.target === record.target && sharesData(record, one)),
    );
  const program = programOf(imageOf(service.spec), service.spec.Name);
  // Many programs have their data at /data.
  const isAlike = (record: MountRecord): boolean =>
    programOf(record.image, record.writer) === program ||
    replaced.some(({ spec }) => spec.Name === record.service);
  const atItsPaths = writtenPaths(service).flatMap((path) => {
    const storage = writtenBy(service).find(({ target }) => target === path);
    const isMounted = (record: MountRecord): boolean => !!storage && sharesData(record, storage);
    const isHere = (record: MountRecord): boolean =>
      record.target === path || (overlap(record.target, path) && isMounted(record));
    const ownSinceMs = Math.max(-1, ...own.filter(isHere).map(({ sinceMs }) => sinceMs));
    const rank = (record: MountRecord): number => Number(finds(service, record));
    const [last] = gone
      .filter(
        (one) => isHere(one) && ["kept", "left"].includes(one.state) && one.sinceMs > ownSinceMs,
      )
      .filter((one) => !isTaken(one) && (isMounted(one) || isAlike(one)))
      .sort((a, b) => b.sinceMs - a.sinceMs || rank(b) - rank(a));
    return gone.filter((one) => one.service === last?.service && isHere(one));
  });
  // A rename accepts nothing, so the data that the old name has left stay left, at any path.
  const formerNames = [
    ...atItsPaths.map((one) => one.service),
    ...replaced.flatMap(({ spec }) =>
      programOf(imageOf(spec), spec.Name) === program ? (spec.Name ?? []) : [],
    ),
  ];
  const left = gone.filter((one) => one.state === "left" && formerNames.includes(one.service));
  return [...atItsPaths, ...left.filter((one) => !isTaken(one))];
}

/** Several replicas get no lasting volume, but still write at the image's `VOLUME`. */
function writtenPaths(service: Service): readonly string[] {
  const mounted = storagesOf(service).flatMap(({ writes, target }) => (writes ? target : []));
  return [...new Set([...mounted, ...(imageVolumesOf(service)?.paths ?? [])])];
}
