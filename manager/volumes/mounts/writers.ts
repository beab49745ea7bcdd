/** Finds the other service that writes the same storage, and tells a rename from sharing. */

import type { Service, Task } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { mostReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { isStopped } from "../../../shared/domain/specs/stopped.ts";
import { isOnNode, isTerminal } from "../../../shared/domain/task-state.ts";
import type { TwinWriters } from "../../../shared/domain/verdict/problem.ts";
import { folderName, titleOf } from "../../../shared/domain/volumes/folders.ts";
import {
  contains,
  type Storage,
  sharesData,
  writtenBy,
} from "../../../shared/domain/volumes/storage.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { mountersNear } from "../../store/mounters.ts";
import { commonOwner } from "../../store/owners.ts";
import type { ReadTx } from "../../store/types.ts";
import { allowsSeveralWriters, hasOneUser } from "../policy.ts";
import { hasOwnData, isUntied, nodesFor, ownRecords, usedHomeOf } from "./records.ts";
import type { MountChange, Scene } from "./scene.ts";
import { baseName, programIn, stackOf, twinKeyOf } from "./twins.ts";

export interface OtherWriter {
  readonly other: Service;
  /** Why the two may be one service under two names. Only `renamed` is sure. */
  readonly sign: "renamed" | "orphan" | "twin";
}

/** How a service that begins to write a storage relates to another writer. */
export interface WriterFacts {
  /** The other is an orphan of the `same` files, or of `unknown` ones. */
  readonly origin: "same" | "unknown" | "other";
  readonly isNew: boolean;
  /** They have the same program, or mount the storage at the same path. */
  readonly takesItsPlace: boolean;
  /** They are twins (twins.ts), and the other is the storage's only writer among its tasks. */
  readonly isTwin: boolean;
  /** A third service with the other's program has been writing the storage beside it. A sidecar is none. */
  readonly hasCompany: boolean;
}

/**
 * |   | the other writer                      | this service                | sign      |
 * |---|---------------------------------------|-----------------------------|-----------|
 * | A | is as in B or C, but has company      |                             | `orphan`  |
 * | B | is an orphan of the same files        | is new, and takes its place | `renamed` |
 * | C | is an orphan of same or unknown files | is its twin                 | `renamed` |
 * | D | is an orphan of the same files        | is new                      | `orphan`  |
 * | E | is an orphan of unknown files         | is new, and takes its place | `orphan`  |
 * | F | is any service                        | is its twin                 | `twin`    |
 */
export function decideWriter(facts: WriterFacts): OtherWriter["sign"] | undefined {
  const { origin, isNew, takesItsPlace, isTwin, hasCompany } = facts;
  const isReplaced = origin === "same" && isNew;
  if ((isReplaced && takesItsPlace) || (origin !== "other" && isTwin))
    return hasCompany ? "orphan" : "renamed";
  if (isReplaced || (origin === "unknown" && isNew && takesItsPlace)) return "orphan";
  return isTwin ? "twin" : undefined;
}

/** Returns a surely renamed service, or else the oldest one that may be. */
export function otherWriterOf(
  { tx, files, changes }: Scene,
  { before, after: service }: MountChange,
  storage: Storage,
): OtherWriter | undefined {
  const { spec } = service;
  if (allowsSeveralWriters(spec)) return undefined;
  const services = mountersNear(tx, storage).toSorted(
    (a, b) => a.meta.createdMs - b.meta.createdMs,
  );
  const hasWritten = (third: Service): boolean => {
    const change = changes.find(({ after }) => after.id === third.id);
    const earlier = change ? change.before : third;
    if (!earlier || !writtenBy(earlier).some((one) => contains(one, storage))) return false;
    return hasOwnData(third) && mayWrite(tx, third);
  };
  const found = services.flatMap((other): OtherWriter | never[] => {
    const theirs = alsoWritten(tx, service, storage, other);
    if (theirs === undefined) return [];
    const isOrphan = files?.orphans.some(({ id }) => id === other.id) === true;
    // The files define both, or one request has created both.
    const cameTogether = files !== undefined || other.meta.createdMs === service.meta.createdMs;
    if (cameTogether && !isOrphan && stackOf(spec) && stackOf(other.spec) === stackOf(spec))
      return [];
    const sign = decideWriter({
      origin: isOrphan ? originOf(other, files?.names ?? []) : "other",
      isNew: before === undefined,
      takesItsPlace: programIn(service) === programIn(other) || theirs.target === storage.target,
      isTwin:
        twinKeyOf(service, storage) === twinKeyOf(other, theirs) && hasOneWriter(other, theirs),
      hasCompany: services.some(
        (third) =>
          third.id !== other.id && programIn(third) === programIn(other) && hasWritten(third),
      ),
    });
    return sign === undefined ? [] : { other, sign };
  });
  return found.find(({ sign }) => sign === "renamed") ?? found[0];
}

/** Finds the twins that write one storage, for the status. */
export function twinWritersOf(tx: ReadTx): readonly TwinWriters[] {
  const writers = [...tx.all("service")]
    .filter((service) => writtenBy(service).length > 0 && isWriter(tx, service))
    .flatMap((service) => writtenBy(service).map((storage) => ({ service, storage })));
  const groups = Map.groupBy(
    writers,
    ({ service, storage }) => `${storage.device ?? storage.name} ${twinKeyOf(service, storage)}`,
  );
  return [...groups.values()].flatMap((group) => {
    const twins = group.filter(({ service, storage }) =>
      group.some(({ service: other }) => {
        const theirs = !isInOneFile(service, other) && alsoWritten(tx, service, storage, other);
        if (!theirs || isAwaiting(tx, service) || isAwaiting(tx, other)) return false;
        return hasOneWriter(service, storage) || hasOneWriter(other, theirs);
      }),
    );
    const [first] = twins;
    if (first === undefined) return [];
    const names = new Set(twins.map(({ service }) => service.spec.Name ?? service.id));
    const owner = commonOwner(twins.map(({ service }) => service.owner));
    const services = [...names].sort(compareNames);
    return { storage: titleOf(first.storage.name), services, ...(owner && { owner }) };
  });
}

/** Tasks that share their storage with each other can take one more writer. */
function hasOneWriter({ spec }: Service, { name, local }: Storage): boolean {
  return hasOneUser(spec, local ?? { name, perSlot: false, writes: true });
}

/** Returns the other service's mount, if its tasks may write the service's storage too. */
function alsoWritten(
  tx: ReadTx,
  service: Service,
  storage: Storage,
  other: Service,
): Storage | undefined {
  // A plain bind mount may be a socket or an unused folder, unless the other's folder has a home.
  const counts = (one: Storage): boolean => {
    if (!storage.local?.folder?.isPlain) return !isUntied(tx, one);
    const folder = { service: other.spec.Name ?? other.id, path: one.device ?? "", writes: true };
    return usedHomeOf(tx, { name: folderName(folder) }) !== undefined;
  };
  const theirs = writtenBy(other).find((one) => sharesData(one, storage) && counts(one));
  if (!theirs || other.id === service.id || !isWriter(tx, other)) return undefined;
  return !storage.local || haveCommonNode(tx, service.spec, other.spec) ? theirs : undefined;
}

function isWriter(tx: ReadTx, service: Service): boolean {
  return !allowsSeveralWriters(service.spec) && hasOwnData(service) && mayWrite(tx, service);
}

/** For 0.7.0: true if the service may be waiting for an older twin, and so writes nothing. */
export function isAwaiting(tx: ReadTx, service: Service): boolean {
  const hasRecord = ownRecords(tx, service).some(({ state }) => state === "awaiting");
  return hasRecord && !tx.by("task", "service", service.id).some(isOnNode);
}

/** A deploy of the same files refuses a rename, so these files define both services. */
function isInOneFile(a: Service, b: Service): boolean {
  return stackOf(a.spec) === stackOf(b.spec) && originOf(a, b.files ?? []) === "same";
}

export function mayWrite(tx: ReadTx, service: Service): boolean {
  const tasks = tx.by("task", "service", service.id);
  return tasks.some(isOnNode) || mayStart(service, tasks);
}

/** A stopped service counts, because `skep start` starts it with the others. */
export function mayStart(service: Service, tasks: readonly Task[]): boolean {
  const { spec, schedule } = service;
  if (schedule !== undefined) return true;
  const hasEnded = tasks.length > 0 && tasks.every(({ status }) => isTerminal(status.state));
  if (spec.Mode?.ReplicatedJob !== undefined) return !hasEnded;
  const neverRestarts = spec.TaskTemplate?.RestartPolicy?.Condition === "none";
  // The next deploy of its stack gives a failed service another try.
  const isRetried = !!stackOf(spec) && tasks.some(({ status }) => status.state !== "complete");
  return (
    mostReplicas(spec) > 0 && !(hasEnded && neverRestarts && !isRetried && !isStopped(service))
  );
}

/** Services that constraints keep apart mean two volumes or folders by one name. */
function haveCommonNode(tx: ReadTx, a: ServiceSpec, b: ServiceSpec): boolean {
  const own = new Set(nodesFor(tx, a));
  return nodesFor(tx, b).some((node) => own.has(node));
}

/** Says whether these files have deployed the service. Another checkout or no record leaves a doubt. */
function originOf({ files = [] }: Service, names: readonly string[]): "same" | "other" | "unknown" {
  if (files.length === 0 || names.length === 0) return "unknown";
  if (files.every((file) => names.includes(file))) return "same";
  const given = names.map(baseName);
  return files.some((file) => given.includes(baseName(file))) ? "unknown" : "other";
}
