/**
 * Reads a stack's history. Other commands change a stack too, and store no version. So the history
 * ends with a version that is made from what runs, if that differs from the last stored one.
 */

import type {
  Service,
  SpecRevision,
  StackFile,
  StackService,
  StackVersion,
} from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { isSameSpec, keepUnchanged } from "../../../shared/domain/specs/same-spec.ts";
import {
  filesOf,
  networksOf,
  withFileIds,
  withForceUpdateOf,
  withReplicasOf,
} from "../../../shared/domain/specs/spec-parts.ts";
import { type NetworkId, specRevisionId } from "../../../shared/util/ids.ts";
import type { FileId } from "../../control/file-versions.ts";
import { isUndeployed } from "../../control/undeployed.ts";
import { runsToAnEnd } from "../../orchestrator/one-shot.ts";
import { changedFields } from "../../orchestrator/spec-changes.ts";
import { dataVersionOf } from "../../store/data-versions.ts";
import { newMeta } from "../../store/new-meta.ts";
import type { ReadTx } from "../../store/types.ts";
import { hasEarlierDeploy } from "./docker-deploys.ts";
import { hasMembers, membersOf, nameOf, stackOf } from "./members.ts";

const FOUND = { cause: "found running", origin: "found" } as const;
const CHANGED = { cause: "changed by other commands", origin: "other-commands" } as const;

export interface StackHistory {
  /** These are all versions, oldest first. The last one is what runs. */
  readonly versions: readonly StackVersion[];
  /** The store has this many of them, from the first on. */
  readonly stored: number;
  /** True if the last version pairs old specs with new files. Nobody may go back to it. */
  readonly endsUndeployed: boolean;
  /** True if the update to the last version waits or has failed. */
  readonly endsUnfinished: boolean;
}

/** What a version was made from. */
export type Inputs = Pick<StackVersion, "commit" | "isDirty" | "variables">;

type Origin = Pick<StackVersion, "cause" | "origin" | "client" | "sinceMs"> & Inputs;

/** @param running the last version */
export type IsFailing = (service: Service, running: StackVersion | undefined) => boolean;

/** @param isFailing decides `endsUnfinished` for the services that wait for no other */
export function historyOfStack(
  tx: ReadTx,
  stack: string,
  isFailing: IsFailing = () => false,
): StackHistory {
  // The versions of a removed stack are about to be forgotten.
  const kept = hasMembers(tx, stack) ? tx.by("stackVersion", "stack", stack) : [];
  const versions = kept.toSorted((a, b) => a.version - b.version);
  const services = membersOf(tx, "service", stack);
  const add = (contents: readonly StackService[], sinceMs: number): void => {
    const last = versions.at(-1);
    if (isSameStack(last, contents)) return;
    const kept = last?.variables && { variables: last.variables };
    const cause = last === undefined ? FOUND : changeSince(tx, last, services);
    const origin = { ...cause, client: "", sinceMs, ...kept };
    versions.push(versionAfter(tx, stack, last, { services: contents, declared: [], origin }));
  };
  const sinceMs = (version: (service: Service) => number | undefined): number =>
    Math.max(0, ...services.map((service) => writtenMs(tx, service, version(service))));
  if (kept.length === 0 && hasEarlierDeploy(tx, stack, services)) {
    add(
      services.map(previousOf),
      sinceMs(({ previousSpecVersion }) => previousSpecVersion),
    );
  }
  const presentMs = sinceMs(({ specVersion }) => specVersion) || (versions.at(-1)?.sinceMs ?? 0);
  add(
    services.map((one) => (isUndeployed(tx, one) ? previousOf(one) : one)),
    presentMs,
  );
  const deployed = versions.length;
  add(services, presentMs);
  const isFirst = kept.length === 1 && versions.length === 1;
  const before = isFirst ? undefined : versions[Math.max(kept.length, 2) - 2];
  return {
    versions,
    stored: kept.length,
    endsUndeployed: versions.length > deployed,
    endsUnfinished: isUnfinished(services, before, (one) => isFailing(one, versions.at(-1))),
  };
}

/** Tells Skep's own rollbacks from what commands have done. Neither is a deploy. */
function changeSince(
  tx: ReadTx,
  last: StackVersion,
  services: readonly Service[],
): Pick<Origin, "cause" | "origin"> {
  const originsOf = ({ id }: Service): readonly SpecRevision["origin"][] =>
    tx
      .by("specRevision", "service", id)
      .filter(({ meta }) => meta.versionIndex > last.meta.versionIndex)
      .toSorted((a, b) => a.specVersion - b.specVersion)
      .map(({ origin }) => origin);
  const changed = services.filter(({ spec }) => !runsAsIn(last, spec));
  const back = changed.filter((one) => originsOf(one).at(-1) === "automatic-rollback");
  if (back.length === 0) return CHANGED;
  const cause = `Skep rolled back ${back.map(nameOf).sort().join(", ")} after a failed update`;
  const isAlone =
    services.length === last.services.length &&
    changed.every((one) => back.includes(one) && originsOf(one).length === 1);
  return { ...CHANGED, cause: isAlone ? cause : `${CHANGED.cause}, and ${cause}` };
}

/** Counts only what has changed since `before`: an old fault says nothing about later versions. */
function isUnfinished(
  services: readonly Service[],
  before: StackVersion | undefined,
  isFailing: (service: Service) => boolean,
): boolean {
  const hasHolds = services.some(({ hold }) => hold !== undefined);
  return services.some((service) => {
    const { spec, hold } = service;
    const isAwaitedJob = hasHolds && runsToAnEnd(spec);
    const waits = hold !== undefined || isAwaitedJob;
    return (waits || isFailing(service)) && !runsAsIn(before, spec);
  });
}

/** Changes whenever a version is stored, or a service of the stack comes, goes or gets a new spec. */
export function basisOf(tx: ReadTx, stack: string, { versions }: StackHistory): string {
  const indexes = membersOf(tx, "service", stack).map(
    ({ id, specVersion }) =>
      tx.get("specRevision", specRevisionId(id, specVersion))?.meta.versionIndex ?? 0,
  );
  return [versions.at(-1)?.version, indexes.length, Math.max(0, ...indexes)].join(".");
}

function previousOf(service: Service): StackService {
  const { spec, previousSpec = spec, previousRegistryAuth = service.registryAuth } = service;
  return {
    spec: previousSpec,
    ...(previousRegistryAuth && { registryAuth: previousRegistryAuth }),
  };
}

function writtenMs(tx: ReadTx, { id, meta }: Service, specVersion = 0): number {
  return (tx.get("specRevision", specRevisionId(id, specVersion))?.meta ?? meta).createdMs;
}

/** @param declared files that belong to the version even if no service names them */
export function versionAfter(
  tx: ReadTx,
  stack: string,
  last: StackVersion | undefined,
  contents: {
    readonly services: readonly StackService[];
    readonly declared: readonly StackFile[];
    readonly origin: Origin;
  },
): StackVersion {
  const services = contents.services.map(({ spec, registryAuth }) => ({
    spec,
    ...(registryAuth && { registryAuth }),
  }));
  const version = (last?.version ?? 0) + 1;
  const files = ownFiles(tx, stack, services, contents.declared);
  const networks = [...new Set(services.flatMap(({ spec }) => networksOf(spec)))]
    .flatMap((id) => tx.get("network", id as NetworkId) ?? [])
    .map(({ id, spec }) => ({ id, spec }));
  return {
    ...contents.origin,
    id: `${stack}@${version}`,
    meta: newMeta(),
    stack,
    version,
    changes: describeChanges(last, { services, files }),
    services,
    files,
    networks,
  };
}

/** Returns one version of each file: the declared one, or else the newest that a service names. */
function ownFiles(
  tx: ReadTx,
  stack: string,
  services: readonly StackService[],
  declared: readonly StackFile[],
): readonly StackFile[] {
  const named = services
    .flatMap(({ spec }) => filesOf(spec))
    .flatMap((file) => {
      const found = tx.get(file.kind, file.id as FileId);
      return found && stackOf(found) === stack ? [{ file, age: dataVersionOf(found) }] : [];
    })
    .sort((a, b) => a.age - b.age);
  const all = [...named.map(({ file }) => file), ...declared];
  return [...new Map(all.map((file) => [`${file.kind} ${file.name}`, file])).values()];
}

export function isDeployed({ origin }: StackVersion): boolean {
  return origin !== "other-commands";
}

export function isOwnFile({ files }: Pick<StackVersion, "files">, file: StackFile): boolean {
  return files.some(({ kind, name }) => kind === file.kind && name === file.name);
}

export function specIn(version: StackVersion | undefined, name: string): ServiceSpec | undefined {
  return version?.services.find((service) => nameOf(service) === name)?.spec;
}

/** A restart changes no version, and neither does new data in a file from outside the stack. */
export function runsAsIn(version: StackVersion | undefined, spec: ServiceSpec): boolean {
  const then = specIn(version, spec.Name ?? "");
  if (version === undefined || then === undefined) return false;
  const plain = (one: ServiceSpec): ServiceSpec =>
    withFileIds(withForceUpdateOf({}, one), (file) => (isOwnFile(version, file) ? file.id : ""));
  return isSameSpec(plain(then), plain(spec));
}

/** True if the spec differs from the version's by its replicas at most. */
export function isScaledFrom(version: StackVersion | undefined, spec: ServiceSpec): boolean {
  const then = specIn(version, spec.Name ?? "");
  return then !== undefined && runsAsIn(version, withReplicasOf(then, spec));
}

function isSameStack(
  version: StackVersion | undefined,
  services: readonly StackService[],
): boolean {
  const hasAll = services.length === (version?.services.length ?? 0);
  return hasAll && services.every(({ spec }) => runsAsIn(version, spec));
}

/** Names fields without their values, because the environment may have passwords. */
function describeChanges(
  last: StackVersion | undefined,
  { services, files }: Pick<StackVersion, "services" | "files">,
): readonly string[] {
  const names = new Set(services.map(nameOf));
  const ofServices = services.flatMap((service) => {
    const before = specIn(last, nameOf(service));
    if (before === undefined) return [`new service ${nameOf(service)}`];
    if (runsAsIn(last, service.spec)) return [];
    const after = keepUnchanged(before, withForceUpdateOf(before, service.spec));
    const fields = changedFields(before, after).join(", ");
    return [fields === "" ? nameOf(service) : `${nameOf(service)}: ${fields}`];
  });
  const removed = (last?.services ?? []).map(nameOf).filter((name) => !names.has(name));
  const renewed = files.filter(
    (file) => last && isOwnFile(last, file) && !last.files.some(({ id }) => id === file.id),
  );
  return [
    ...ofServices,
    ...removed.map((name) => `removed service ${name}`),
    ...renewed.map(({ kind, name }) => `new data in ${kind} ${name}`),
  ];
}

/** A service that has gone back by itself runs an earlier version's file. */
export function versionRunBy(
  { versions }: StackHistory,
  { spec }: Service,
): StackVersion | undefined {
  const runs = (version: StackVersion): boolean =>
    isDeployed(version) && isScaledFrom(version, spec);
  return versions.findLast(runs) ?? versions.at(-1);
}
