/** Applies the rule of ../../protections/rotated-secrets.ts to a stack's own secrets. */

import type { StackFile, StackService, StackVersion } from "../../../shared/domain/objects.ts";
import { withFileIds } from "../../../shared/domain/specs/spec-parts.ts";
import { sh } from "../../../shared/util/command-line.ts";
import type { SecretId } from "../../../shared/util/ids.ts";
import type { FileSpec } from "../../control/file-writes.ts";
import {
  deployedSecretDoubts,
  revivedSecrets,
  rollbackDoubt,
  rotationAfter,
} from "../../protections/rotated-secrets.ts";
import type { ReadTx } from "../../store/types.ts";
import { nameOf } from "./members.ts";
import { raiseDoubt, type StackWrite } from "./outcome.ts";

/** Call it before the deploy writes the secret. */
export function guardDeployedSecret(write: StackWrite, file: FileSpec): void {
  for (const Message of deployedSecretDoubts(write.tx, file, write.guard))
    raiseDoubt(write, { Kind: "secret", Name: file.spec.Name ?? "", Message });
}

/** Call it before the rollback makes this version of the secret the newest version again. */
export function guardRevivedSecret(write: StackWrite, { id, name }: StackFile): void {
  const { tx, stack, guard } = write;
  const secret = tx.get("secret", id as SecretId);
  if (secret === undefined || rotationAfter(tx, secret) === undefined) return;
  const Message = rollbackDoubt(stack, secret, guard, sh`skep stack rollback --yes ${stack}`);
  raiseDoubt(write, { Kind: "secret", Name: name, Message });
}

/** A failed deploy takes back only its own changes, so the rotations before it stay. */
export function withRotations(tx: ReadTx, version: StackVersion): StackVersion {
  const rotatedId = ({ kind, id }: StackFile): string => {
    const secret = kind === "secret" ? tx.get(kind, id as SecretId) : undefined;
    return (secret && rotationAfter(tx, secret)) ?? id;
  };
  const withNewData = (then: StackService): StackService => {
    const [stored] = tx.by("service", "name", nameOf(then));
    const revived: readonly string[] = revivedSecrets(tx, then.spec, stored).map(({ id }) => id);
    const idOf = (file: StackFile): string =>
      revived.includes(file.id) ? rotatedId(file) : file.id;
    return { ...then, spec: withFileIds(then.spec, idOf) };
  };
  return {
    ...version,
    files: version.files.map((file) => ({ ...file, id: rotatedId(file) })),
    services: version.services.map(withNewData),
  };
}
