/** Keeps the new data of `skep secret set` through the undo of a failed deploy. */

import type { StackFile, StackService, StackVersion } from "../../../shared/domain/objects.ts";
import { withFileIds } from "../../../shared/domain/specs/spec-parts.ts";
import type { SecretId } from "../../../shared/util/ids.ts";
import { revivedSecrets, rotationAfter } from "../../protections/rotated-secrets.ts";
import type { ReadTx } from "../../store/types.ts";
import { nameOf } from "./members.ts";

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
