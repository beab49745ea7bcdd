/** Reads the secrets of a volume's repository from the store, always in their newest version. */

import { createHmac } from "node:crypto";
import { utf8Text } from "../../shared/domain/api/json-bytes.ts";
import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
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
  repositoryName,
  type SecretTexts,
} from "../../shared/features/volume-backups/repository.ts";
import { refuse } from "../../shared/util/document.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { ownerOfVolume, stackOfOwner } from "../store/owners.ts";
import type { ReadTx } from "../store/types.ts";
import { VolumeView } from "./volume-view.ts";

export function secretsOfLabels(tx: ReadTx, spec: ServiceSpec): BackupSecrets {
  return backupSecretsOf(spec, (name) => tx.by("secret", "name", name).length > 0);
}

/**
 * A service that names no secret gets the cluster's place, if an admin has opened that to it. The
 * two never mix, or a team's own URL or CA could get the cluster's keys.
 * @param given these come before the secrets of the labels
 */
export function secretsOfService(
  tx: ReadTx,
  { spec, owner }: { readonly spec: ServiceSpec; readonly owner?: string | undefined },
  given: BackupSecrets = {},
): BackupSecrets {
  const named = { ...secretsOfLabels(tx, spec), ...given };
  if (Object.keys(named).length > 0) return named;
  return inClusterPlace(tx, owner, () => sectionOf(spec));
}

/** For a volume that no service backs up now. Only the cluster's place may still have its backups. */
export function secretsOfVolume(tx: ReadTx, name: string): BackupSecrets {
  return inClusterPlace(tx, ownerOfVolume(tx, name), () => {
    const known = [...tx.all("backupRepository")].filter(({ volume }) => volume === name);
    const sections = known
      .sort((a, b) => b.endedMs - a.endedMs)
      .flatMap(({ place }) => /\.(.+)/.exec(place)?.[1] ?? []);
    // The state of a recovery may be older than the volume's first backup.
    const user = VolumeView.of(tx).mountersOf(name)[0]?.service;
    return sections[0] ?? (user && user.owner === undefined ? sectionOf(user.spec) : undefined);
  });
}

/** @param section names the part of the place for what belongs to no team */
function inClusterPlace(
  tx: ReadTx,
  owner: string | undefined,
  section: () => string | undefined,
): BackupSecrets {
  const place = tx.get("clusterBackup", CLUSTER_REPOSITORY);
  if (!(owner === undefined ? place?.servesStacks : place?.servesTeams)) return {};
  const team = owner === undefined ? section() : stackOfOwner(tx, owner);
  return team === undefined ? {} : { ...place?.secrets, team };
}

/**
 * A stack has the same section as with a team, so a hand-over keeps its backups. A service outside
 * a stack gets a name that no stack can have. The stack's label is any text, and becomes a path.
 */
function sectionOf({ Name, Labels }: ServiceSpec): string | undefined {
  const stack = Labels?.[STACK_LABEL];
  return stack ? repositoryName(stack) : Name && `_${Name}`;
}

/** Throws a ClusterError, which quotes nothing of a secret, if one is missing or faulty. */
export function accessOf(tx: ReadTx, secrets: BackupSecrets, volume: string): RepositoryAccess {
  const { team } = secrets;
  const access = parseAccess(textsOf(tx, secrets), volume, team);
  if (team === undefined) return access;
  // An admin can derive it without the cluster, and no node learns the cluster's password from it.
  return { ...access, password: createHmac("sha256", access.password).update(team).digest("hex") };
}

/** For a caller that reports faulty secrets instead of failing: returns the refusal's message. */
export function orRefusal<Result extends object>(step: () => Result): Result | string {
  try {
    return step();
  } catch (error) {
    if (error instanceof ClusterError) return error.message;
    throw error;
  }
}

export function textsOf(tx: ReadTx, secrets: BackupSecrets): SecretTexts {
  const texts = SECRET_ROLES.flatMap((role) => {
    const name = secrets[role];
    if (name === undefined) return [];
    const [secret] = tx.by("secret", "name", name);
    if (secret === undefined) {
      const message = `${SECRET_LABELS[role].name}: secret not found: ${name}`;
      const remedy = "Create it with `docker secret create`";
      refuse("", `${message}. ${remedy}`, "FAILED_PRECONDITION");
    }
    return [[role, utf8Text(secret.data)]];
  });
  return Object.fromEntries(texts);
}
