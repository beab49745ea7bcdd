/** Begins and ends a team's hold on a stack's name. */
import type { OwnedStack } from "../../../../shared/domain/objects.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { newMeta } from "../../../store/new-meta.ts";
import type { ReadTx, WriteTx } from "../../../store/types.ts";
import { MEMBER_KINDS } from "../../stacks/members.ts";
import { forgetDeployer } from "../../stacks/origin.ts";
import { forgetVersions } from "../../stacks/version-writes.ts";
import { isStackInUse } from "../needs/names.ts";
import { ALL_STACKS } from "../rights.ts";

/** Reserves the unused ones among a login's stacks. Returns a warning for each other one. */
export function claimStacks(
  tx: WriteTx,
  names: readonly string[],
  newId: () => string,
): readonly string[] {
  return names.flatMap((stack) => {
    if (stack === ALL_STACKS || tx.get("ownedStack", stack) !== undefined) return [];
    // Variables outlive their stack, and only an admin's word gives them to a team.
    if (isStackInUse(tx, stack) || tx.get("stackVariables", stack) !== undefined) {
      const handOver = sh`skep access hand-over ${stack}`;
      return `the stack ${stack} exists already. Logins get it with: ${handOver}`;
    }
    // An earlier stack of that name may have been removed a moment ago.
    forgetVersions(tx, stack);
    forgetDeployer(tx, stack);
    for (const { id } of tx.by("stackCommand", "stack", stack)) tx.remove("stackCommand", id);
    tx.create("ownedStack", { id: stack, meta: newMeta(), owner: newId() });
    return [];
  });
}

/** Lists the teams' stacks that no login names and that have no object. A preview has its own end. */
export function abandonedStacks(tx: ReadTx): readonly OwnedStack[] {
  const named = new Set([...tx.all("access")].flatMap(({ stacks }) => stacks));
  const unnamed = [...tx.all("ownedStack")].filter(({ id, preview }) => !named.has(id) && !preview);
  if (unnamed.length === 0) return [];
  const owners = new Set(MEMBER_KINDS.flatMap((kind) => [...tx.all(kind)].map((one) => one.owner)));
  return unnamed.filter(({ owner }) => !owners.has(owner));
}

/** The records of its volumes stay, so that no later stack of that name claims the data. */
export function releaseStack(tx: WriteTx, { id, owner }: OwnedStack): void {
  for (const image of tx.by("uploadedImage", "owner", owner)) tx.remove("uploadedImage", image.id);
  tx.remove("ownedStack", id);
}
