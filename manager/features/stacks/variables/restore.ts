/** Takes a stack's variables back with a rollback, so that the next deploy does not undo that. */

import { doubtFor } from "../../../../shared/domain/api/guard.ts";
import type { StackVersion } from "../../../../shared/domain/objects.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { raiseDoubt, type StackWrite } from "../outcome.ts";
import type { StackHistory } from "../versions.ts";
import { differingNames, someNames, storeVariables, valuesOf, withVariablesOf } from "./record.ts";
import { reaching } from "./uses.ts";

/**
 * Leaves a value that still waits for a deploy, and one that the target has no use for. A variable
 * that was added since stays too, because the cluster may have its only copy.
 * @param isUndo a failed deploy takes back only its own values. The others wait again.
 * @returns the names of the variables that have changed
 */
export function restoreVariables(
  write: StackWrite,
  { versions }: StackHistory,
  target: StackVersion,
  isUndo: boolean,
): readonly string[] {
  const { tx, stack, outcome } = write;
  const record = tx.get("stackVariables", stack);
  // A version from before the import is taken to have had the imported values.
  const then = versions.find((one) => one.version >= target.version && one.variables)?.variables;
  const running = versions.findLast(({ variables }) => variables)?.variables;
  if (record === undefined || then === undefined || running === undefined) return [];
  const users = target.services.map(({ spec }) => reaching(then.uses, spec));
  const changed = differingNames(then.values, running.values).filter((name) =>
    users.some((reaches) => reaches(name)),
  );
  const isOfDeploy = (name: string): boolean =>
    running.values.find((one) => one.name === name)?.isOfDeploy === true;
  const stored = valuesOf(record.values);
  const revived = then.values.filter(
    ({ name, value }) => changed.includes(name) && !isOfDeploy(name) && stored.get(name) !== value,
  );
  if (revived.length > 0 && !isUndo) {
    const names = revived.map(({ name }) => name).join(", ");
    const harm = `version ${target.version} has an earlier value of ${names}, which may be a key that has leaked`;
    const Message = doubtFor(write.guard, harm, "To go back anyway, add --yes");
    raiseDoubt(write, { Kind: "variables", Name: stack, Message });
  }
  const waiting = differingNames(running.values, record.values);
  const taken = changed.filter((name) => !waiting.includes(name) && (!isUndo || isOfDeploy(name)));
  // The command that is undone has brought its own values, so it has a copy.
  const added = isUndo ? [] : taken.filter((name) => !then.values.some((one) => one.name === name));
  if (added.length > 0) {
    const remove = sh`skep env rm -p ${stack} ${added[0] ?? ""}`;
    const fact = `version ${target.version} runs without ${someNames(added)}, which the stack keeps for its next deploy`;
    outcome.warn("variables", stack, [`${fact}. To remove a variable, run \`${remove}\``]);
  }
  const names = taken.filter((name) => !added.includes(name));
  storeVariables(tx, stack, { values: withVariablesOf(record.values, then.values, names) });
  return names;
}
