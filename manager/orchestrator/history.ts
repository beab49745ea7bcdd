/**
 * A service's history: the specs that it can go back to. `Service.history` has the versions that an
 * update brought to all tasks, oldest first; their specs are kept as revisions. The current version
 * is the last one, unless its update is unfinished. A version keeps its number until it is dropped.
 */

import type { Service, SpecRevision } from "../../shared/domain/objects.ts";
import { isSameSpec } from "../../shared/domain/specs/same-spec.ts";
import { withForceUpdateOf } from "../../shared/domain/specs/spec-parts.ts";
import { cached } from "../../shared/util/cached.ts";
import { specRevisionId } from "../../shared/util/ids.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { compareSpecs } from "./dirty.ts";
import type { ServiceView } from "./service-view.ts";

export const MAX_VERSIONS = 10;
/** Of JSON, for the versions that nothing runs. A spec can have hundreds of kB. */
const MAX_BYTES = 1 << 20;

/** A service that was never updated has no list. */
export function historyOf({ history, specVersion }: Service): readonly number[] {
  return history ?? [specVersion];
}

export function isFinished(service: Service): boolean {
  return historyOf(service).at(-1) === service.specVersion;
}

/** True if the service's unfinished update only replaces its tasks, with the same settings. */
export function isOnlyRestarted(tx: ReadTx, service: Service): boolean {
  const version = historyOf(service).at(-1) ?? service.specVersion;
  const finished = tx.get("specRevision", specRevisionId(service.id, version))?.spec;
  return (
    finished !== undefined && isSameSpec(withForceUpdateOf(service.spec, finished), service.spec)
  );
}

/** A rollback is in the history from its start, so its status tells. */
export function hasUpdateEnded(service: Service): boolean {
  return service.updateStatus?.state.endsWith("completed") ?? isFinished(service);
}

/** True from the write of a new spec until its update ends or pauses. */
export function isUpdating(service: Service): boolean {
  return !hasUpdateEnded(service) && !service.updateStatus?.state.endsWith("paused");
}

export function withVersion(service: Service, version: number): readonly number[] {
  const others = historyOf(service).filter((one) => one !== version);
  return [...others, version].slice(-MAX_VERSIONS);
}

/** A change that replaces no task of a finished service, such as a scaling, is finished at once. */
export function historyAfter(service: Service, next: Service["spec"]): readonly number[] {
  const isSame = isFinished(service) && compareSpecs(service.spec, next) === "none";
  return isSame ? withVersion(service, service.specVersion + 1) : historyOf(service);
}

/**
 * Makes room in a full history by dropping the oldest scaling or rollback, whose tasks an earlier
 * version has too. Otherwise ten scalings would push out every version that is worth going back to.
 */
export function withRoomInHistory<Write extends { readonly service: Service }>(
  tx: ReadTx,
  write: Write,
): Write {
  const { service } = write;
  const history = historyOf(service);
  if (history.length < MAX_VERSIONS) return write;
  const earlier = history
    .slice(0, -1)
    .flatMap((version) => tx.get("specRevision", specRevisionId(service.id, version)) ?? []);
  const repeat = earlier.find(({ spec }, at) =>
    earlier.slice(0, at).some((before) => compareSpecs(before.spec, spec) === "none"),
  );
  if (repeat === undefined) return write;
  const kept = history.filter((version) => version !== repeat.specVersion);
  return { ...write, service: { ...service, history: kept } };
}

/** By revision, because a spec never changes. */
const sizes: WeakMap<SpecRevision, number> = new WeakMap();

function sizeOf(revision: SpecRevision): number {
  return cached(sizes, revision, () => JSON.stringify(revision.spec).length);
}

/** The revisions that neither tasks nor the history need. */
export function unneededRevisions(view: ServiceView): readonly SpecRevision[] {
  const { service, revisions, versions } = view;
  const unused = [...revisions.values()].filter(
    ({ specVersion }) => specVersion !== service?.specVersion && !versions.has(specVersion),
  );
  if (service === undefined || unused.length === 0) return unused;
  const history = new Set(historyOf(service));
  for (const version of service.completed ?? []) history.add(version);
  // Tasks that a canary or a hold leaves alone are restarted with the previous spec.
  const previous = (service.canary ?? service.hold) && service.previousSpecVersion;
  let bytes = 0;
  unused.sort((a, b) => b.specVersion - a.specVersion);
  return unused.filter((revision) => {
    if (revision.specVersion === previous) return false;
    if (!history.has(revision.specVersion)) return true;
    bytes += sizeOf(revision);
    return bytes > MAX_BYTES;
  });
}

export function keepRevision(tx: WriteTx, revision: SpecRevision): void {
  if (tx.get("specRevision", revision.id) === undefined) {
    tx.create("specRevision", revision);
  }
}
