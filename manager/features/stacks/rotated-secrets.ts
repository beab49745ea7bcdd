/** Guards a rollback against data of a secret that somebody has replaced outside a deploy. */

import type { StackRemark } from "../../../shared/domain/api/stack.ts";
import type { StackFile } from "../../../shared/domain/objects.ts";
import { versionsOf } from "../../control/file-versions.ts";
import type { StackWrite } from "./outcome.ts";
import { isDeployed, type StackHistory } from "./versions.ts";

/** Call it before the rollback makes this version of the secret the newest version again. */
export function guardRotatedSecret(
  write: StackWrite,
  { versions }: StackHistory,
  { id, name }: StackFile,
): void {
  const ids: readonly string[] = versionsOf(write.tx, "secret", name).map((one) => one.id);
  const isOfDeploy = (newer: string): boolean => {
    const first = versions.find(({ files }) => files.some((file) => file.id === newer));
    return first !== undefined && isDeployed(first);
  };
  // A secret that was removed and made again has no such version, which the rollback refuses.
  if (!ids.includes(id) || ids.slice(0, ids.indexOf(id)).every(isOfDeploy)) return;
  const Message = `that version has earlier data of the secret ${name}, which were replaced outside a deploy and may have leaked`;
  guardRevival(write, { Kind: "secret", Name: name, Message });
}

/** Refuses to bring back a value that may have leaked, unless the client accepts that. */
export function guardRevival({ outcome, guard }: StackWrite, remark: StackRemark): void {
  const Message = `${remark.Message}. To go back anyway, add --yes`;
  if (guard === "accept") outcome.warnings.push(remark);
  else outcome.refusals.push({ ...remark, Message, IsGuarded: true });
}
