/** Stores and forgets the versions of stacks. */
import type { StackFile, StackVersion } from "../../../shared/domain/objects.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { clientName } from "../../control/service-writes.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { collectConfigs, endNeedlessRollouts } from "./file-writes.ts";
import { hasMembers, membersOf } from "./members.ts";
import type { StackWrite } from "./outcome.ts";
import { versionBefore } from "./rollback-target.ts";
import { type Inputs, type StackHistory, versionAfter } from "./versions.ts";

export const KEPT_VERSIONS = 10;

/**
 * Ends a deploy or a rollback. If that has changed anything, it stores what ran before and what
 * runs from here on, and removes what no kept version needs.
 * @param history the stack's history before the write
 * @returns the stack's version, if it has one
 */
export function finishWrite(
  write: StackWrite,
  history: StackHistory,
  declared: readonly StackFile[],
  cause: Required<Pick<StackVersion, "cause" | "origin">>,
  { commit, isDirty, variables }: { readonly [Key in keyof Inputs]?: Inputs[Key] | undefined },
): number | undefined {
  const { tx, stack, outcome, now, client } = write;
  const last = history.versions.at(-1);
  const git = commit !== undefined && { commit, ...(isDirty !== undefined && { isDirty }) };
  const inputs = { ...(variables && { variables }) };
  const origin = { ...cause, client: clientName(client), sinceMs: now, ...git, ...inputs };
  if (outcome.refusals.length > 0) return last?.version;
  if (!outcome.isChanged) {
    if (last === undefined || history.endsUndeployed) return last?.version;
    const { variables: before, ...plain } = last;
    // The history shows that Skep has taken the stack over, so `skep diff` reads its file as Skep does.
    if (history.stored === 0) storeLast(tx, history, { ...plain, ...origin });
    else if (!isSame(before, variables)) storeLast(tx, history, { ...plain, ...inputs });
    return last.version;
  }
  const services = membersOf(tx, "service", stack);
  // A rollback from here must skip a deploy that has failed.
  const lastGood = history.endsUnfinished ? (versionBefore(history) ?? last) : undefined;
  const next = {
    ...versionAfter(tx, stack, last, { services, declared, origin }),
    ...(lastGood && { goesBackTo: lastGood.version }),
  };
  const earlier = history.endsUndeployed ? history.versions.slice(0, -1) : history.versions;
  const recent = [...earlier, next].slice(-KEPT_VERSIONS);
  const kept = lastGood && !recent.includes(lastGood) ? recent.with(0, lastGood) : recent;
  const stored = tx.by("stackVersion", "stack", stack);
  for (const old of stored) if (!kept.includes(old)) tx.remove("stackVersion", old.id);
  for (const version of kept) if (!stored.includes(version)) tx.create("stackVersion", version);
  endNeedlessRollouts(write, declared);
  collectConfigs(write, declared);
  return next.version;
}

/** Replaces the history's last version, and stores those that the store lacks. */
function storeLast(tx: WriteTx, { versions, stored }: StackHistory, last: StackVersion): void {
  if (stored === versions.length) tx.update("stackVersion", last);
  for (const version of versions.with(-1, last).slice(stored)) tx.create("stackVersion", version);
}

/** Lists the stacks that have versions, and no service, network, secret or config any more. */
export function removedStacks(tx: ReadTx): readonly string[] {
  const stacks = new Set([...tx.all("stackVersion")].map(({ stack }) => stack));
  return [...stacks].filter((stack) => !hasMembers(tx, stack));
}

export function forgetVersions(tx: WriteTx, stack: string): void {
  for (const { id } of tx.by("stackVersion", "stack", stack)) tx.remove("stackVersion", id);
}
