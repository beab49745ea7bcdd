/**
 * Keeps a rollback or a deploy from bringing back a secret's data that `skep secret set` has
 * replaced, because those may have leaked. Data that a deploy has replaced go back like its specs.
 */

import { doubtFor, type Guard } from "../../shared/domain/api/guard.ts";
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

/** For the rollback of a service to an earlier spec. */
export function protectSecrets(
  tx: ReadTx,
  version: ServiceSpec,
  stored: Service | undefined,
  guard: Guard | undefined,
): { readonly doubts: readonly string[]; readonly notes: readonly string[] } {
  const { Name = "" } = version;
  const revived = revivedSecrets(tx, version, stored);
  const kept = rotatedSecretsOf(tx, version).filter((secret) => !revived.includes(secret));
  const command = sh`skep service rollback --yes ${Name}`;
  return {
    doubts: revived.map((secret) => rollbackDoubt(Name, secret, guard, command)),
    notes: kept.map((secret) => staleSecretText(Name, secret)),
  };
}

/**
 * @param name of the service or the stack that goes back
 * @param command makes the same rollback for a client that can't confirm
 */
export function rollbackDoubt(
  name: string,
  { spec }: Secret,
  guard: Guard | undefined,
  command: string,
): string {
  return doubtFor(guard, `${name} would get ${earlierData(spec)}`, {
    skep: "To go back anyway, add --yes",
    docker: `To go back anyway, use skep with --yes, as in \`${command}\``,
  });
}

/** For the data that a deploy sends. Its file may be older than a colleague's rotation. */
export function deployedSecretDoubts(
  tx: ReadTx,
  file: { readonly spec: SecretSpec; readonly data: Uint8Array | undefined },
  guard: Guard | undefined,
): readonly string[] {
  if (rotationAfter(tx, file) === undefined) return [];
  const update = "Put the new data into the secret's file";
  const set = sh`skep secret set ${file.spec.Name ?? ""} FILE`;
  const ahead = {
    skep: `${update} or variable. To deploy the earlier data anyway, add --yes`,
    docker: `${update}. To deploy the earlier data anyway, first run \`${set}\``,
  };
  return [doubtFor(guard, `this deploy has ${earlierData(file.spec)}`, ahead)];
}

export function staleSecretText(service: string, { spec }: Secret): string {
  const set = sh`skep secret set ${spec.Name ?? ""} FILE`;
  return `${service} still has ${earlierData(spec)}. To give it the new data, run \`${set}\` again`;
}

function secretIds(spec: ServiceSpec | undefined): readonly string[] {
  return (spec?.TaskTemplate?.ContainerSpec?.Secrets ?? []).map(({ SecretID = "" }) => SecretID);
}

function earlierData({ Name }: SecretSpec): string {
  return `earlier data of the secret ${Name}, which were replaced outside a deploy and may have leaked`;
}
