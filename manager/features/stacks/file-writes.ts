/** Writes a stack's secrets and configs, which this folder calls files. */

import type { Config, FileKind, Secret, StackFile } from "../../../shared/domain/objects.ts";
import { SECRET_SPEC } from "../../../shared/domain/spec.ts";
import { differences } from "../../../shared/domain/specs/same-spec.ts";
import { filesOf } from "../../../shared/domain/specs/spec-parts.ts";
import { refuse } from "../../../shared/util/document.ts";
import { type FileId, ROLLOUT_DELAY_MS } from "../../control/file-versions.ts";
import { checkSecret, createFile, type FileSpec, updateFile } from "../../control/file-writes.ts";
import { dataVersionOf, versionsOf } from "../../store/data-versions.ts";
import { membersOf, nameOf, stackOf } from "./members.ts";
import type { StackWrite } from "./outcome.ts";

type File = Secret | Config;

/** Creates the file, or makes its newest version have this data. */
export function ensureFile(write: StackWrite, kind: FileKind, file: FileSpec): StackFile {
  const { tx, outcome, now } = write;
  const name = file.spec.Name ?? "";
  const [stored] = tx.by(kind, "name", name);
  const hasData = ({ data }: File): boolean => Buffer.compare(data, file.data ?? data) === 0;
  const isSame = (other: File): boolean =>
    hasData(other) && differences(other.spec, file.spec, SECRET_SPEC).length === 0;
  // New labels alone must not lead to an older version, whose id would replace tasks.
  const versions = stored && (hasData(stored) ? [stored] : versionsOf(tx, kind, nameOf(stored)));
  const known = versions?.find(isSame);
  if (known !== undefined) {
    // A stale file is checked like new data: its certificate may have expired.
    if (kind === "secret" && known !== stored) {
      const change = { stored: stored as Secret, data: known.data, now };
      checkSecret(tx, write.features, { kind: "deploy", ...change });
    }
    return reviveFile(write, { kind, id: known.id, name });
  }
  const fresh = write.newId();
  if (stored === undefined) createFile(tx, kind, file, { id: fresh, now }, write.features);
  else {
    const request = { id: stored.id, versionIndex: stored.meta.versionIndex, replaceData: false };
    updateFile(tx, kind, request, file, { id: fresh, now }, write.features);
  }
  const id = stored !== undefined && hasData(stored) ? stored.id : fresh;
  outcome.note(stored === undefined ? "create" : "update", kind, name, id);
  return { kind, id, name };
}

/**
 * Makes a version of a file the newest again. A copy would have another id, and so would replace
 * the tasks that have never left this version, as after a failed update.
 */
export function reviveFile({ tx, outcome, now }: StackWrite, file: StackFile): StackFile {
  const { kind, id, name } = file;
  const version = tx.get(kind, id as FileId);
  const [newest] = tx.by(kind, "name", name);
  if (version === undefined || newest === undefined) {
    return refuse("", "it was removed, with the data that this version had", "NOT_FOUND");
  }
  outcome.note(newest.id === id ? "none" : "update", kind, name, id);
  if (newest.id === id) return file;
  const { replacedBy, rolloutAtMs, isRotated, ...kept } = version as Secret;
  tx.update(kind, { ...newest, replacedBy: id, rolloutAtMs: now + ROLLOUT_DELAY_MS });
  tx.update(kind, { ...kept, version: dataVersionOf(newest) + 1 });
  return file;
}

/**
 * Ends the rollouts that no service outside the stack needs. The stack's services have their files
 * already, and a later rollout would give new data to one whose failed update has gone back.
 */
export function endNeedlessRollouts({ tx, stack }: StackWrite, files: readonly StackFile[]): void {
  for (const { kind, name } of files) {
    const [, ...older] = versionsOf(tx, kind, name);
    const users = older.flatMap(({ id }) => tx.by("service", kind, id));
    if (users.some((service) => stackOf(service) !== stack)) continue;
    for (const { rolloutAtMs, ...done } of older) {
      if (rolloutAtMs !== undefined) tx.update(kind, done);
    }
  }
}

/** Removes the stack's configs that no service, no kept spec and no version of a stack names. */
export function collectConfigs(write: StackWrite, declared: readonly StackFile[]): void {
  const { tx, stack, outcome } = write;
  const versions = [...tx.all("stackVersion")];
  const specs = [
    ...[...tx.all("service")].flatMap(({ spec, previousSpec = {} }) => [spec, previousSpec]),
    ...[...tx.all("specRevision")].map(({ spec }) => spec),
    ...versions.flatMap(({ services }) => services.map(({ spec }) => spec)),
  ];
  const named = [...declared, ...versions.flatMap(({ files }) => files), ...specs.flatMap(filesOf)];
  const needed = new Set(named.filter(({ kind }) => kind === "config").map(({ name }) => name));
  for (const config of membersOf(tx, "config", stack)) {
    const name = nameOf(config);
    if (needed.has(name) || config.replacedBy !== undefined) continue;
    for (const { id } of versionsOf(tx, "config", name)) tx.remove("config", id);
    outcome.note("remove", "config", name, config.id);
  }
}
