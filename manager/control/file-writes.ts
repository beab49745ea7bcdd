/** Writes secrets and configs, whose labels and data may change. */
import type { Instant } from "../../shared/clock.ts";
import { checkLabels, conform, refuse } from "../../shared/document.ts";
import type { Config, Secret } from "../../shared/domain/objects.ts";
import { STACK_LABEL } from "../../shared/domain/service-labels.ts";
import {
  type ConfigSpec,
  SECRET_SPEC,
  type SecretSpec,
  type ServiceSpec,
} from "../../shared/domain/spec.ts";
import type { ConfigId, SecretId } from "../../shared/ids.ts";
import { newMeta } from "../store/new-meta.ts";
import type { ReadTx, Tables, WriteTx } from "../store/types.ts";
import { find } from "./find.ts";
import { checkFileName } from "./name-rules.ts";
import type { UpdateRequest } from "./requests.ts";

export type FileKind = "secret" | "config";
export const FILE_KINDS: readonly FileKind[] = ["secret", "config"];
const MAX_BYTES = { secret: 512_000, config: 1_024_000 } as const;

export interface FileSpec {
  readonly spec: SecretSpec & ConfigSpec;
  readonly data: Uint8Array | undefined;
}

export function parseFile(document: unknown): FileSpec {
  const { Data: encoded, ...spec } = conform(document, SECRET_SPEC, "");
  checkFileName(spec.Name);
  checkLabels(spec.Labels, "Labels");
  const templating = spec.Templating?.Name ?? "";
  if (templating !== "" && templating !== "golang") {
    refuse("Templating.Name", `${templating}: expected golang`);
  }
  if ((spec.Driver?.Name ?? "") !== "") {
    refuse("Driver", "secret drivers are not supported", "UNIMPLEMENTED");
  }
  const data = encoded === undefined ? undefined : new Uint8Array(Buffer.from(encoded, "base64"));
  return { spec, data };
}

export interface NewVersion {
  /** The id that a new version gets. */
  readonly id: string;
  readonly now: Instant;
}

type FileId = SecretId & ConfigId;

/**
 * Deploying a stack sends its files first and its services within seconds. They then change to the
 * new version together with the rest of their spec.
 */
export const ROLLOUT_DELAY_MS = 5_000;
/** Versions that no service uses, apart from the newest. */
const KEPT_VERSIONS = 5;

export function createFile(tx: WriteTx, kind: FileKind, id: string, file: FileSpec): void {
  const { spec, data = new Uint8Array(0) } = file;
  checkSize(kind, data);
  const name = spec.Name ?? "";
  if (tx.by(kind, "name", name).length > 0) {
    refuse("", `${kind} ${name} already exists`, "ALREADY_EXISTS");
  }
  tx.create(kind, { id: id as FileId, meta: newMeta(), spec, data });
}

function checkSize(kind: FileKind, data: Uint8Array): void {
  const most = MAX_BYTES[kind];
  if (data.length >= 1 && data.length < most) return;
  const expected = `${kind} data must be larger than 0 and less than ${most} bytes`;
  refuse("Data", `${expected}, got ${data.length}`);
}

/**
 * New data becomes a new object with the same name. A service's spec names its files by id, so a
 * rollback brings the data back with the spec. file-rollout.ts changes the services that use the
 * old version.
 *
 * Outside a stack the client must ask for that (`replaceData`): Docker's API promises its clients
 * that an update changes labels only.
 */
export function updateFile(
  tx: WriteTx,
  kind: FileKind,
  { id, versionIndex, replaceData }: Pick<UpdateRequest, "id" | "versionIndex" | "replaceData">,
  { spec, data }: FileSpec,
  next: NewVersion,
): void {
  const found = find(tx, kind, id as FileId);
  if (found.replacedBy !== undefined) {
    const message = `${kind} ${id} is an old version of ${found.spec.Name}: expected the newest`;
    refuse("", message, "FAILED_PRECONDITION");
  }
  const sameTemplating =
    spec.Templating === undefined || sameDriver(spec.Templating, found.spec.Templating);
  const takesData = replaceData || found.spec.Labels?.[STACK_LABEL] !== undefined;
  if (spec.Name !== found.spec.Name || !sameTemplating) {
    refuse("", `only updates to Labels ${takesData ? "and Data " : ""}are allowed`);
  }
  const old = { ...found, meta: { ...found.meta, versionIndex } };
  const labelled = { ...found.spec, Labels: spec.Labels ?? {} };
  // As in Swarm, an update may omit the data.
  if (data === undefined || Buffer.compare(data, found.data) === 0) {
    tx.update(kind, { ...old, spec: labelled });
    return;
  }
  if (!takesData) {
    refuse("", `only updates to Labels are allowed: use \`skep ${kind} set\` for new data`);
  }
  checkSize(kind, data);
  const newest = next.id as FileId;
  tx.update(kind, { ...old, replacedBy: newest, rolloutAtMs: next.now + ROLLOUT_DELAY_MS });
  const version = dataVersionOf(found) + 1;
  tx.create(kind, { id: newest, meta: newMeta(), spec: labelled, data, version });
  forgetVersions(tx, kind, found.spec.Name ?? "");
}

/** Newest first. */
export function versionsOf<Kind extends FileKind>(
  tx: ReadTx,
  kind: Kind,
  name: string,
): readonly Tables[Kind][] {
  const all = [...tx.all(kind)].filter(({ spec }) => spec.Name === name);
  return all.sort((a, b) => dataVersionOf(b) - dataVersionOf(a));
}

/** Maps the versions before this one to it. */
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

/** For a client that read the service before a rollout, and sends the old versions back. */
export function keepVersions(tx: ReadTx, current: ServiceSpec, wanted: ServiceSpec): ServiceSpec {
  const changes = FILE_KINDS.flatMap((kind) =>
    fileIds(kind, current).flatMap((id) => {
      const file = tx.get(kind, id as FileId);
      return file === undefined ? [] : replacedVersions(tx, kind, file);
    }),
  );
  return withFiles(wanted, new Map(changes));
}

export function dataVersionOf({ version = 1 }: Secret | Config): number {
  return version;
}

function forgetVersions(tx: WriteTx, kind: FileKind, name: string): void {
  const needed = new Set<string>();
  for (const { spec, previousSpec } of tx.all("service")) {
    for (const id of [...fileIds(kind, spec), ...fileIds(kind, previousSpec)]) needed.add(id);
  }
  // Services can go back to these.
  for (const { spec } of tx.all("specRevision")) {
    for (const id of fileIds(kind, spec)) needed.add(id);
  }
  const unused = versionsOf(tx, kind, name).filter(({ id }) => !needed.has(id));
  for (const { id, replacedBy } of unused.slice(KEPT_VERSIONS)) {
    if (replacedBy !== undefined) tx.remove(kind, id as FileId);
  }
}

function fileIds(kind: FileKind, spec: ServiceSpec | undefined): readonly string[] {
  const container = spec?.TaskTemplate?.ContainerSpec;
  return kind === "secret"
    ? (container?.Secrets ?? []).map(({ SecretID = "" }) => SecretID)
    : (container?.Configs ?? []).map(({ ConfigID = "" }) => ConfigID);
}

/** Removes a file with its old versions. */
export function removeFile(tx: WriteTx, kind: FileKind, id: string): void {
  const { spec } = find(tx, kind, id as FileId);
  const versions = versionsOf(tx, kind, spec.Name ?? "");
  const users = new Set(
    versions
      .flatMap((version) => tx.by("service", kind, version.id))
      .map((service) => service.spec.Name ?? service.id),
  );
  if (users.size > 0) {
    const services = `service${users.size > 1 ? "s" : ""}: ${[...users].join(", ")}`;
    refuse("", `${kind} '${spec.Name}' is in use by the following ${services}`);
  }
  for (const version of versions) tx.remove(kind, version.id as FileId);
}

function sameDriver(a: SecretSpec["Templating"], b: SecretSpec["Templating"]): boolean {
  return (a?.Name ?? "") === (b?.Name ?? "");
}
