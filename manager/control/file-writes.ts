/** Writes secrets and configs, whose labels and data may change. */

import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import type { Secret } from "../../shared/domain/objects.ts";
import {
  type ConfigSpec,
  MAX_FILE_BYTES,
  SECRET_SPEC,
  type SecretSpec,
} from "../../shared/domain/spec.ts";
import { sh } from "../../shared/util/command-line.ts";
import { checkLabels, conform, refuse } from "../../shared/util/document.ts";
import type { ManagerFeature, SecretWrite } from "../api/feature.ts";
import type { UpdateRequest } from "../api/requests.ts";
import { versionsOf } from "../store/data-versions.ts";
import { newMeta } from "../store/new-meta.ts";
import type { WriteTx } from "../store/types.ts";
import {
  addVersion,
  DEPLOY_DELAY_MS,
  type FileId,
  type FileKind,
  type NewVersion,
  ROLLOUT_DELAY_MS,
  repeatRollout,
} from "./file-versions.ts";
import { find } from "./find.ts";
import { refuseInUse } from "./in-use.ts";
import { checkFileName } from "./name-rules.ts";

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

export function createFile(
  tx: WriteTx,
  kind: FileKind,
  file: FileSpec,
  { id, now }: NewVersion,
  features: readonly ManagerFeature[],
): void {
  const { spec, data = new Uint8Array(0) } = file;
  checkSize(kind, data);
  const name = spec.Name ?? "";
  if (tx.by(kind, "name", name).length > 0) {
    refuse("", `${kind} ${name} already exists`, "ALREADY_EXISTS", {
      kind: "exists",
      object: kind,
      name,
    });
  }
  const stored = { id: id as FileId, meta: newMeta(), spec, data };
  tx.create(kind, stored);
  // A label may mean the new secret from here on, in place of one outside its stack.
  if (kind === "secret") checkSecret(tx, features, { kind: "set", stored, data, now });
}

function checkSize(kind: FileKind, data: Uint8Array): void {
  const most = MAX_FILE_BYTES[kind];
  if (data.length >= 1 && data.length < most) return;
  const expected = `${kind} data must be larger than 0 and less than ${most} bytes`;
  refuse("Data", `${expected}, got ${data.length}`);
}

/**
 * New data becomes a new version of the file. Outside a stack the client must ask for that
 * (`replaceData`): Docker's API promises its clients that an update changes labels only.
 */
export function updateFile(
  tx: WriteTx,
  kind: FileKind,
  { id, versionIndex, replaceData }: Pick<UpdateRequest, "id" | "versionIndex" | "replaceData">,
  { spec, data }: FileSpec,
  next: NewVersion,
  features: readonly ManagerFeature[],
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
    if (replaceData && data !== undefined) repeatRollout(tx, kind, found.spec.Name ?? "", next.now);
    return;
  }
  if (!takesData) {
    const set = sh`skep ${kind} set`;
    refuse("", `only updates to Labels are allowed: use \`${set}\` for new data`);
  }
  checkSize(kind, data);
  if (kind === "secret") {
    const write = { stored: found as Secret, data, now: next.now };
    checkSecret(tx, features, { kind: replaceData ? "set" : "deploy", ...write });
  }
  addVersion(
    tx,
    kind,
    kind === "secret" && replaceData ? { ...old, isRotated: true } : old,
    { spec: labelled, data },
    next,
    replaceData ? ROLLOUT_DELAY_MS : DEPLOY_DELAY_MS,
  );
}

/** Removes a file with its old versions. */
export function removeFile(
  tx: WriteTx,
  kind: FileKind,
  id: string,
  features: readonly ManagerFeature[],
): void {
  const found = find(tx, kind, id as FileId);
  const { spec } = found;
  const versions = versionsOf(tx, kind, spec.Name ?? "");
  const users = new Set(
    versions
      .flatMap((version) => tx.by("service", kind, version.id))
      .map((service) => service.spec.Name ?? service.id),
  );
  if (users.size > 0) refuseInUse(tx, kind, spec.Name ?? "", [...users]);
  if (kind === "secret") checkSecret(tx, features, { kind: "remove", stored: found as Secret });
  for (const version of versions) tx.remove(kind, version.id as FileId);
}

export function checkSecret(
  tx: WriteTx,
  features: readonly ManagerFeature[],
  write: SecretWrite,
): void {
  for (const feature of features) feature.checkSecret?.(tx, write);
}

function sameDriver(a: SecretSpec["Templating"], b: SecretSpec["Templating"]): boolean {
  return (a?.Name ?? "") === (b?.Name ?? "");
}
