/** Begins and ends a team's hold on a stack's name. */
import { stackOrRunsStack } from "../../../../shared/features/run/label.ts";
import { newMeta } from "../../../store/new-meta.ts";
import type { ReadTx, WriteTx } from "../../../store/types.ts";
import { MEMBER_KINDS } from "../../stacks/members.ts";
import { forgetVersions } from "../../stacks/version-writes.ts";
import { ALL_STACKS } from "../rights.ts";

/** True if any object has the stack's label, whoever owns it. */
export function isStackInUse(tx: ReadTx, stack: string): boolean {
  return MEMBER_KINDS.some((kind) =>
    [...tx.all(kind)].some(({ spec }) => stackOrRunsStack(spec) === stack),
  );
}

/** Reserves the unused ones among a login's stacks. Returns a warning for each other one. */
export function claimStacks(
  tx: WriteTx,
  names: readonly string[],
  newId: () => string,
): readonly string[] {
  return names.flatMap((stack) => {
    if (stack === ALL_STACKS || tx.get("ownedStack", stack) !== undefined) return [];
    if (isStackInUse(tx, stack)) {
      return `the stack ${stack} exists already. Logins get it with: skep access hand-over ${stack}`;
    }
    // An earlier stack of that name may have been removed a moment ago.
    forgetVersions(tx, stack);
    tx.create("ownedStack", { id: stack, meta: newMeta(), owner: newId() });
    return [];
  });
}

/** Lists the teams' stacks that no login names and that have no object. */
export function abandonedStacks(tx: ReadTx): readonly string[] {
  const named = new Set([...tx.all("access")].flatMap(({ stacks }) => stacks));
  const unnamed = [...tx.all("ownedStack")].filter(({ id }) => !named.has(id));
  if (unnamed.length === 0) return [];
  const owners = new Set(MEMBER_KINDS.flatMap((kind) => [...tx.all(kind)].map((one) => one.owner)));
  return unnamed.filter(({ owner }) => !owners.has(owner)).map(({ id }) => id);
}
