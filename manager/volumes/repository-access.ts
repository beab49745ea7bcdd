/** Reads the secrets of a volume's repository from the store, always in their newest version. */

import { createHmac } from "node:crypto";
import { utf8Text } from "../../shared/domain/api/json-bytes.ts";
import type { BackupSecrets } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import {
  backupSecretsOf,
  SECRET_LABELS,
  SECRET_ROLES,
} from "../../shared/features/volume-backups/backup-secrets.ts";
import {
  CLUSTER_REPOSITORY,
  parseAccess,
  type RepositoryAccess,
  type SecretTexts,
} from "../../shared/features/volume-backups/repository.ts";
import { refuse } from "../../shared/util/document.ts";
import { stackOfOwner } from "../store/owners.ts";
import type { ReadTx } from "../store/types.ts";

export function secretsOfLabels(tx: ReadTx, spec: ServiceSpec): BackupSecrets {
  return backupSecretsOf(spec, (name) => tx.by("secret", "name", name).length > 0);
}

/**
 * A team that names no secret gets the cluster's place, if an admin has opened that to teams. The
 * two never mix, or a team's own URL or CA could get the cluster's keys.
 * @param given these come before the secrets of the labels
 */
export function secretsOfService(
  tx: ReadTx,
  { spec, owner }: { readonly spec: ServiceSpec; readonly owner?: string | undefined },
  given: BackupSecrets = {},
): BackupSecrets {
  const named = { ...secretsOfLabels(tx, spec), ...given };
  const place = tx.get("clusterBackup", CLUSTER_REPOSITORY);
  if (Object.keys(named).length > 0 || !place?.servesTeams) return named;
  const team = stackOfOwner(tx, owner);
  return team === undefined ? named : { ...place.secrets, team };
}

/** Throws a ClusterError, which quotes nothing of a secret, if one is missing or faulty. */
export function accessOf(tx: ReadTx, secrets: BackupSecrets, volume: string): RepositoryAccess {
  const { team } = secrets;
  const access = parseAccess(textsOf(tx, secrets), volume, team);
  if (team === undefined) return access;
  // An admin can derive it without the cluster, and no node learns the cluster's password from it.
  return { ...access, password: createHmac("sha256", access.password).update(team).digest("hex") };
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
