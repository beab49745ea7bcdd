/**
 * Finds and stores the secrets of a place that `skep backup to` sets up.
 *
 * INVARIANT: no secret that holds a password is ever changed or removed here.
 */

import { utf8Bytes, utf8Text } from "../../../shared/domain/api/json-bytes.ts";
import type { BackupSecrets } from "../../../shared/domain/objects.ts";
import {
  SECRET_ROLES,
  type SecretRole,
} from "../../../shared/features/volume-backups/backup-secrets.ts";
import { placeHash, type SecretTexts } from "../../../shared/features/volume-backups/repository.ts";
import { refuse } from "../../../shared/util/document.ts";
import type { ClusterActionContext } from "../../api/action.ts";
import { addVersion } from "../../control/file-versions.ts";
import { createFile } from "../../control/file-writes.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { backupOf } from "../cluster-backups/record.ts";
import { placeText } from "../volume-backups/place.ts";

/** Skep makes these two once, and they go along to each later place. */
export type MadeRole = "password" | "sshKey";

const NAMES: Readonly<Record<SecretRole, string>> = {
  repository: "skep-backup-place",
  password: "skep-backup-password",
  credentials: "skep-backup-credentials",
  sshKey: "skep-backup-ssh-key",
  knownHosts: "skep-backup-known-hosts",
  ca: "skep-backup-ca",
};

const ANOTHER_PASSWORD =
  "the backups in this place have another password, which Skep keeps. Leave out --password-file. " +
  "To change the password, add the new one to each repository, and run `skep backup schedule --password SECRET`";

/** No stack's secret has such a name, because it lacks an underscore. */
function secretName(role: SecretRole, place?: string): string {
  return place === undefined ? NAMES[role] : `${NAMES[role]}-${placeHash(place)}`;
}

function textOf(tx: ReadTx, name: string | undefined): string | undefined {
  const [secret] = name === undefined ? [] : tx.by("secret", "name", name);
  return secret && utf8Text(secret.data);
}

export function isPresentPlace(tx: ReadTx, place: string): boolean {
  const { secrets } = backupOf(tx) ?? {};
  return secrets !== undefined && placeHash(placeText(tx, secrets)) === placeHash(place);
}

/** Returns the secret that serves the place if the request brings no text. One storage's keys never go to another. */
function keptSecret(tx: ReadTx, role: SecretRole, place: string): string | undefined {
  const present = backupOf(tx)?.secrets[role];
  const goesAlong = role === "password" || (role === "sshKey" && /^\s*sftp:/.test(place));
  const choices = [
    isPresentPlace(tx, place) ? present : undefined,
    secretName(role, place),
    ...(goesAlong ? [present, secretName(role)] : []),
  ];
  return choices.find((name) => textOf(tx, name) !== undefined);
}

/** Adds the stored texts to the given ones. Refuses a password that would lock snapshots away. */
export function completeTexts(tx: ReadTx, given: SecretTexts): SecretTexts {
  const { repository: place = "", password } = given;
  const kept = (role: SecretRole): string | undefined => textOf(tx, keptSecret(tx, role, place));
  const hasSnapshots = [...tx.all("backupRepository")].some(({ id }) =>
    id.startsWith(placeHash(place)),
  );
  const isFixed =
    (hasSnapshots && isPresentPlace(tx, place)) || textOf(tx, secretName("password", place));
  if (isFixed && password !== undefined && password.trim() !== kept("password")?.trim())
    refuse("", ANOTHER_PASSWORD, "FAILED_PRECONDITION");
  const texts = SECRET_ROLES.map((role) => [role, given[role] ?? kept(role)]);
  return Object.fromEntries(texts.filter(([, text]) => text !== undefined));
}

export function storeMade(
  tx: WriteTx,
  role: MadeRole,
  text: string,
  context: ClusterActionContext,
): void {
  writeSecret(tx, secretName(role), text, context);
}

/** Returns a name for each role, and an empty one for a role without a text. */
export function storeTexts(
  tx: WriteTx,
  texts: SecretTexts,
  context: ClusterActionContext,
): BackupSecrets {
  const { repository: place = "" } = texts;
  const names = SECRET_ROLES.map((role) => {
    const [text, kept] = [texts[role], keptSecret(tx, role, place)];
    if (text === undefined) return [role, ""];
    if (text.trim() === textOf(tx, kept)?.trim()) return [role, kept];
    writeSecret(tx, secretName(role, place), text, context);
    return [role, secretName(role, place)];
  });
  return Object.fromEntries(names);
}

function writeSecret(tx: WriteTx, Name: string, text: string, context: ClusterActionContext): void {
  const [stored] = tx.by("secret", "name", Name);
  const file = { spec: stored?.spec ?? { Name }, data: utf8Bytes(text) };
  const version = { id: context.newId(), now: context.now };
  if (stored === undefined) createFile(tx, "secret", file, version, context.features);
  else addVersion(tx, "secret", stored, file, version);
}
