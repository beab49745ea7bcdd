/**
 * Keeps a rollback or a deploy from bringing back a secret's data that `skep secret set` has
 * replaced, because those may have leaked. Data that a deploy has replaced go back like its specs.
 */

import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import { hasUnmarkedRotation } from "../../shared/domain/migration/secrets.ts";
import type { Secret, Service } from "../../shared/domain/objects.ts";
import type { SecretSpec, ServiceSpec } from "../../shared/domain/spec.ts";
import { sh } from "../../shared/util/command-line.ts";
import { type SecretId, specRevisionId } from "../../shared/util/ids.ts";
import { historyOf, isFinished } from "../orchestrator/history.ts";
import { isOneOffJob } from "../orchestrator/policy.ts";
import { versionsOf } from "../store/data-versions.ts";
import type { ReadTx } from "../store/types.ts";

/** No deploy can replace a secret outside a stack, so such a secret needs no mark. */
function isRotated(tx: ReadTx, secret: Secret): boolean {
  const { Labels = {} } = secret.spec;
  if (secret.replacedBy === undefined) return false;
  if (secret.isRotated || !(STACK_LABEL in Labels)) return true;
  const revisions = versionsOf(tx, "secret", secret.spec.Name ?? "")
    .flatMap(({ id }) => tx.by("service", "secret", id))
    .filter((user) => user.spec.Labels?.[STACK_LABEL] === Labels[STACK_LABEL])
    .flatMap(({ id }) => tx.by("specRevision", "service", id));
  return hasUnmarkedRotation(secret, revisions);
}

/** Returns the id of the version that the last rotation has made, if the secret had these data before it. */
export function rotationAfter(
  tx: ReadTx,
  {
    spec: { Name = "" },
    data,
  }: { readonly spec: SecretSpec; readonly data: Uint8Array | undefined },
): string | undefined {
  const hasData = (version: Secret): boolean =>
    data === undefined || Buffer.compare(version.data, data) === 0;
  if (tx.by("secret", "name", Name).every(hasData)) return undefined;
  const versions = versionsOf(tx, "secret", Name);
  const since = versions.slice(0, versions.findIndex(hasData) + 1);
  return since.find((version) => isRotated(tx, version))?.replacedBy;
}

/** Lists the rotated versions that the spec names. A job keeps its data, since new data would run it again. */
export function rotatedSecretsOf(tx: ReadTx, spec: ServiceSpec): readonly Secret[] {
  if (isOneOffJob(spec)) return [];
  return [...new Set(secretIds(spec))]
    .flatMap((id) => tx.get("secret", id as SecretId) ?? [])
    .filter((secret) => rotationAfter(tx, secret) !== undefined);
}

/** Lists the rotated versions that an earlier spec would bring back. */
export function revivedSecrets(
  tx: ReadTx,
  version: ServiceSpec,
  stored: Service | undefined,
): readonly Secret[] {
  const inUse = (stored ? specsInUse(tx, stored) : []).flatMap(secretIds);
  return rotatedSecretsOf(tx, version).filter(({ id }) => !inUse.includes(id));
}

/**
 * A service has not left its earlier data while its update is unfinished. The new data may be why
 * its tasks fail, so it can go back, as it does automatically.
 */
export function specsInUse(tx: ReadTx, service: Service): readonly (ServiceSpec | undefined)[] {
  const { id, spec, previousSpec } = service;
  if (isFinished(service)) return [spec];
  const finished = tx.get("specRevision", specRevisionId(id, historyOf(service).at(-1) ?? 0));
  return [spec, previousSpec, finished?.spec];
}

export function staleSecretText(service: string, { spec }: Secret): string {
  const set = sh`skep secret set ${spec.Name ?? ""} FILE`;
  return `${service} still has ${earlierData(spec)}. To give it the new data, run \`${set}\` again`;
}

function secretIds(spec: ServiceSpec | undefined): readonly string[] {
  return (spec?.TaskTemplate?.ContainerSpec?.Secrets ?? []).map(({ SecretID = "" }) => SecretID);
}

export function earlierData({ Name }: SecretSpec): string {
  return `earlier data of the secret ${Name}, which were replaced outside a deploy and may have leaked`;
}
