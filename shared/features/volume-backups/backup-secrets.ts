/** The labels that name the secrets of a service's backups. No task gets these secrets. */
import { labelOf } from "../../domain/labels/label-values.ts";
import { fullNamesOf, type Label, lacks } from "../../domain/labels/service-labels.ts";
import type { BackupSecrets } from "../../domain/objects.ts";
import type { ServiceSpec } from "../../domain/spec.ts";

export const BACKUP_LABEL_NAME = "skep.backup";
/** This value of the label says that the service's volumes need no backup. */
export const NO_BACKUP = "none";

export function needsNoBackup({ Labels }: ServiceSpec): boolean {
  return Labels?.[BACKUP_LABEL_NAME] === NO_BACKUP;
}

/** For clients, which don't parse the schedule. */
export function asksForBackups(spec: ServiceSpec): boolean {
  return spec.Labels?.[BACKUP_LABEL_NAME] !== undefined && !needsNoBackup(spec);
}

export type SecretRole = Exclude<keyof BackupSecrets, "team">;

function secretLabel(suffix: string, example: string, holds: string): Label<string> {
  return {
    name: `${BACKUP_LABEL_NAME}.${suffix}`,
    expected: "the name of a secret",
    examples: [example],
    parse: (text) => (isSecretName(text) ? text : undefined),
    misplaced: (spec) => lacks(spec, BACKUP_LABEL_NAME),
    about: `This secret holds [${holds}](../guides/volume-backups.md#repositories).`,
  };
}

export const SECRET_LABELS: Readonly<Record<SecretRole, Label<string>>> = {
  repository: secretLabel("repository", "backup_url", "the place of the backups"),
  password: secretLabel("password", "backup_password", "the password of the backups"),
  credentials: secretLabel("credentials", "backup_keys", "the keys of the storage"),
  sshKey: secretLabel("ssh-key", "backup_ssh_key", "the private key for SFTP"),
  knownHosts: secretLabel("known-hosts", "backup_hosts", "the SFTP server's public key"),
  ca: secretLabel("ca", "backup_ca", "the certificate of the storage's own CA"),
};

export const SECRET_ROLES: readonly SecretRole[] = Object.keys(SECRET_LABELS) as SecretRole[];

export function isSecretName(text: string): boolean {
  return /^[a-zA-Z0-9][\w.-]{0,63}$/.test(text);
}

/** Returns the full names of the secrets that the labels name. */
export function backupSecretsOf(
  spec: ServiceSpec,
  exists: (name: string) => boolean,
): BackupSecrets {
  const names = SECRET_ROLES.flatMap((role) => {
    const name = labelOf(spec, SECRET_LABELS[role]);
    return name === undefined ? [] : [[role, fullNamesOf(spec, name).find(exists) ?? name]];
  });
  return Object.fromEntries(names);
}
