/**
 * Keeps the versions of secrets and configs, which control calls files. New data becomes a new
 * object with the same name. A service's spec names its files by id, so a rollback brings the data
 * back with the spec.
 */

import type { Config, Secret } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { ConfigId, SecretId } from "../../shared/util/ids.ts";
import { dataVersionOf, versionsOf } from "../store/data-versions.ts";
import { newMeta } from "../store/new-meta.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";

export type FileKind = "secret" | "config";
export const FILE_KINDS: readonly FileKind[] = ["secret", "config"];
export type FileId = SecretId & ConfigId;

/** Files that change within this time roll out together. */
export const ROLLOUT_DELAY_MS = 5_000;
/**
 * `docker stack deploy` sends a stack's files first, and its services one by one. A service waits
 * this long for its own update, which brings the new version together with the rest of its spec.
 */
export const DEPLOY_DELAY_MS = 300_000;
/** The store keeps this many versions that no service uses. */
export const KEPT_VERSIONS = 5;

export interface NewVersion {
  /** The id that a new version gets. */
  readonly id: string;
  readonly now: Instant;
}

/** Stores new data for a file. Its last services follow after `delayMs`. */
export function addVersion(
  tx: WriteTx,
  kind: FileKind,
  old: Secret | Config,
  { spec, data }: Pick<Secret & Config, "spec" | "data">,
  next: NewVersion,
  delayMs: number = ROLLOUT_DELAY_MS,
): void {
  const id = next.id as FileId;
  const replaced = { ...old, replacedBy: id, rolloutAtMs: next.now + delayMs };
  tx.update(kind, replaced);
  const owned = old.owner !== undefined && { owner: old.owner };
  tx.create(kind, { id, meta: newMeta(), spec, data, version: dataVersionOf(old) + 1, ...owned });
  forgetVersions(tx, kind, old.spec.Name ?? "");
}

/** Gives the newest version to the services that have gone back from it. */
export function repeatRollout(tx: WriteTx, kind: FileKind, name: string, now: Instant): void {
  const [, ...older] = versionsOf(tx, kind, name);
  if (older.some(({ rolloutAtMs }) => rolloutAtMs !== undefined)) return;
  const used = older.find(({ id }) => tx.by("service", kind, id).length > 0);
  if (used !== undefined) tx.update(kind, { ...used, rolloutAtMs: now + ROLLOUT_DELAY_MS });
}

/** Pairs the id of each older version with this version's id. */
export function replacedVersions(
  tx: ReadTx,
  kind: FileKind,
  { id, spec }: Secret | Config,
): readonly (readonly [string, string])[] {
  const versions = versionsOf(tx, kind, spec.Name ?? "").map((version): string => version.id);
  return versions.slice(versions.indexOf(id) + 1).map((older) => [older, id]);
}

/** @param changes maps each old id to its new id */
export function withFiles(spec: ServiceSpec, changes: ReadonlyMap<string, string>): ServiceSpec {
  const { Secrets, Configs, ...container } = spec.TaskTemplate?.ContainerSpec ?? {};
  const renewed = (id = ""): string => changes.get(id) ?? id;
  const files = {
    ...(Secrets && { Secrets: Secrets.map((s) => ({ ...s, SecretID: renewed(s.SecretID) })) }),
    ...(Configs && { Configs: Configs.map((c) => ({ ...c, ConfigID: renewed(c.ConfigID) })) }),
  };
  const template = { ...spec.TaskTemplate, ContainerSpec: { ...container, ...files } };
  return { ...spec, TaskTemplate: template };
}

/** Keeps the rolled-out versions when a client that read the spec earlier sends the old ones. */
export function keepVersions(tx: ReadTx, current: ServiceSpec, wanted: ServiceSpec): ServiceSpec {
  const changes = FILE_KINDS.flatMap((kind) =>
    fileIds(kind, current).flatMap((id) => {
      const file = tx.get(kind, id as FileId);
      return file === undefined ? [] : replacedVersions(tx, kind, file);
    }),
  );
  return withFiles(wanted, new Map(changes));
}

function forgetVersions(tx: WriteTx, kind: FileKind, name: string): void {
  const needed = new Set<string>();
  for (const { spec, previousSpec } of tx.all("service")) {
    for (const id of [...fileIds(kind, spec), ...fileIds(kind, previousSpec)]) needed.add(id);
  }
  // A rollback can bring back the files of any kept revision.
  for (const { spec } of tx.all("specRevision")) {
    for (const id of fileIds(kind, spec)) needed.add(id);
  }
  // So can the rollback of a stack.
  for (const { services, files } of tx.all("stackVersion")) {
    for (const id of services.flatMap(({ spec }) => fileIds(kind, spec))) needed.add(id);
    for (const { id } of files) needed.add(id);
  }
  const unused = versionsOf(tx, kind, name).filter(({ id }) => !needed.has(id));
  for (const { id, replacedBy } of unused.slice(KEPT_VERSIONS)) {
    if (replacedBy !== undefined) tx.remove(kind, id as FileId);
  }
}

export function fileIds(kind: FileKind, spec: ServiceSpec | undefined): readonly string[] {
  const container = spec?.TaskTemplate?.ContainerSpec;
  return kind === "secret"
    ? (container?.Secrets ?? []).map(({ SecretID = "" }) => SecretID)
    : (container?.Configs ?? []).map(({ ConfigID = "" }) => ConfigID);
}
