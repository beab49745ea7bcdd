/** Reads the secrets of a volume's repository from the store, always in their newest version. */

import { utf8Text } from "../../shared/domain/api/json-bytes.ts";
import type { BackupSecrets } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import {
  backupSecretsOf,
  SECRET_LABELS,
  SECRET_ROLES,
} from "../../shared/features/volume-backups/backup-secrets.ts";
import {
  parseAccess,
  type RepositoryAccess,
  type SecretTexts,
} from "../../shared/features/volume-backups/repository.ts";
import { refuse } from "../../shared/util/document.ts";
import type { ReadTx } from "../store/types.ts";

export function secretsOfService(tx: ReadTx, spec: ServiceSpec): BackupSecrets {
  return backupSecretsOf(spec, (name) => tx.by("secret", "name", name).length > 0);
}

/** Throws a ClusterError, which quotes nothing of a secret, if one is missing or faulty. */
export function accessOf(tx: ReadTx, secrets: BackupSecrets, volume: string): RepositoryAccess {
  return parseAccess(textsOf(tx, secrets), volume);
}

export function textsOf(tx: ReadTx, secrets: BackupSecrets): SecretTexts {
  const texts = SECRET_ROLES.flatMap((role) => {
    const name = secrets[role];
    if (name === undefined) return [];
    const [secret] = tx.by("secret", "name", name);
    if (secret === undefined) {
      const message = `${SECRET_LABELS[role].name}: secret not found: ${name}`;
      refuse("", `${message}. Create it with \`docker secret create\``, "FAILED_PRECONDITION");
    }
    return [[role, utf8Text(secret.data)]];
  });
  return Object.fromEntries(texts);
}
