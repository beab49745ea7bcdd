/**
 * Remembers the git repository that has last deployed a stack, and the first one that deployed each
 * of its volumes. Only a client can tell two repositories apart, because that takes git.
 */

import type { Checkout, GitRepository } from "../../../shared/domain/api/stack.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { Repository, StackOrigin } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { mountsOf } from "../../../shared/domain/volumes/kept-mounts.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { newMeta } from "../../store/new-meta.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { mayBeSame, patternOf } from "../../store/volume-patterns.ts";
import { binds } from "../../volumes/home.ts";
import { hasMembers, membersOf } from "./members.ts";
import type { StackWrite } from "./outcome.ts";
import type { Deploy } from "./parse-deploy.ts";

/**
 * Call it before the services are written, while their new volumes are still unknown.
 * @param changed the services that are about to be written
 */
export function noteOrigin(
  { tx, stack }: StackWrite,
  { checkout, found, isPart }: Deploy,
  changed: readonly { readonly spec: ServiceSpec }[],
): void {
  const stored = tx.get("stackOrigin", stack);
  const last = lastOf(stored);
  const own = checkout && repositoryOf(checkout, last);
  const repository = isPart ? (last ?? own) : (own ?? last);
  if (repository === undefined) return;
  const mounted = membersOf(tx, "service", stack).flatMap(({ spec }) => volumesOf(spec, stack));
  const exists = (name: string): boolean =>
    mounted.includes(name) || found.Names.includes(name) || isStored(tx, name);
  const volumes = (stored?.volumes ?? []).filter(({ name }) => exists(name));
  for (const name of [...mounted, ...changed.flatMap(({ spec }) => volumesOf(spec, stack))]) {
    // A volume without a record, as after a deploy without git, is that of the stack's repository.
    const first = exists(name) ? (last ?? own) : own;
    if (first && !volumes.some((one) => one.name === name))
      volumes.push({ name, repository: first });
  }
  const next = { id: stack, meta: stored?.meta ?? newMeta(), repository, volumes };
  if (stored === undefined) tx.create("stackOrigin", next);
  else if (!isSame(stored, next)) tx.update("stackOrigin", next);
}

/** A team that gets the name of a removed stack learns nothing of it. Its volumes stay protected. */
export function forgetDeployer(tx: WriteTx, stack: string): void {
  const origin = tx.get("stackOrigin", stack);
  const repository = { commit: "", root: "", remotes: [] };
  if (origin !== undefined) tx.update("stackOrigin", { ...origin, repository });
}

function lastOf(origin: StackOrigin | undefined): Repository | undefined {
  return origin?.repository.commit ? origin.repository : undefined;
}

/** Nothing tells the repository of a shallow clone without a remote. */
function repositoryOf(
  { Commit: commit, Root, Remotes: remotes }: Checkout,
  last: Repository | undefined,
): Repository | undefined {
  const root = Root ?? (remotes.some((one) => last?.remotes.includes(one)) ? last?.root : "");
  return root || remotes.length > 0 ? { commit, root: root ?? "", remotes } : undefined;
}

/** Leaves out external volumes. A template has one name, with `#` for each slot. */
function volumesOf(spec: ServiceSpec, stack: string): readonly string[] {
  return mountsOf(spec).flatMap(({ Source, VolumeOptions }) =>
    Source && VolumeOptions?.Labels?.[STACK_LABEL] === stack
      ? (patternOf(Source, spec.Name) ?? [])
      : [],
  );
}

/** True if some node has the volume, as far as the leader knows. */
function isStored(tx: ReadTx, name: string): boolean {
  const has = (one: string): boolean =>
    binds(tx.get("volumeHome", one)) || tx.by("mountRecord", "storage", one).length > 0;
  if (!name.includes("#")) return has(name);
  const names = [
    ...Array.from(tx.all("volumeHome"), ({ id }) => id),
    ...Array.from(tx.all("mountRecord"), (record) => record.name),
  ];
  return names.some((one) => mayBeSame(name, one) && has(one));
}

/** The record outlives its stack for as long as one of its volumes does. */
function hasEnded(tx: ReadTx, { id, volumes }: StackOrigin): boolean {
  return !hasMembers(tx, id) && !volumes.some(({ name }) => isStored(tx, name));
}

export function endedOrigins(tx: ReadTx): readonly StackOrigin[] {
  return [...tx.all("stackOrigin")].filter((origin) => hasEnded(tx, origin));
}

export function deployerOf(tx: ReadTx, stack: string): GitRepository | undefined {
  const origin = tx.get("stackOrigin", stack);
  const last = origin && !hasEnded(tx, origin) ? lastOf(origin) : undefined;
  return last && reportOf(last);
}

export function creatorOf(tx: ReadTx, stack: string, volume: string): GitRepository | undefined {
  const found = tx.get("stackOrigin", stack)?.volumes.find(({ name }) => mayBeSame(name, volume));
  return found && reportOf(found.repository);
}

function reportOf({ commit, root, remotes }: Repository): GitRepository {
  return { Commit: commit, ...(root !== "" && { Root: root }), Remotes: remotes };
}
