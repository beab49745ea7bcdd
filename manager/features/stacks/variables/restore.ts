/** Takes a stack's variables back with a rollback, so that the next deploy does not undo that. */

import type { StackVersion } from "../../../../shared/domain/objects.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { Fact } from "../../../judge/change.ts";
import type { StackWrite } from "../outcome.ts";
import type { StackHistory } from "../versions.ts";
import { differingNames, someNames, storeVariables, valuesOf, withVariablesOf } from "./record.ts";
import { reaching } from "./uses.ts";

/** The variables that the rollback of a whole stack gives a value from before `skep env set`. */
export const REVIVED_VARIABLES: Fact<{
  readonly stack: string;
  readonly version: number;
  readonly names: readonly string[];
}> = { name: "revived variables" };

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
  const { tx, stack, outcome, review } = write;
  const record = tx.get("stackVariables", stack);
  // A version from before the import is taken to have had the imported values.
  const then = versions.find((one) => one.version >= target.version && one.variables)?.variables;
  const running = versions.findLast(({ variables }) => variables)?.variables;
  const noteRevived = (names: readonly string[]): void =>
    review.note(REVIVED_VARIABLES, { stack, version: target.version, names });
  if (record === undefined || then === undefined || running === undefined) {
    noteRevived([]);
    return [];
  }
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
  noteRevived(isUndo ? [] : revived.map(({ name }) => name));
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
