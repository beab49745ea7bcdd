/** Keeps an old env file from undoing what was set or removed since it was written. */

import { doubtFor, passGuard } from "../../../../shared/domain/api/guard.ts";
import type { StackWrite } from "../outcome.ts";
import type { StackHistory } from "../versions.ts";
import type { Change } from "./parse.ts";
import { someNames, valuesOf } from "./record.ts";

/**
 * Returns the change without the values that the stack has already, so those keep their author, and
 * go on waiting if they wait. Nothing tells the age of a file, so every replacement is guarded.
 */
export function admitImport(
  { tx, stack, guard, outcome }: StackWrite,
  { versions }: StackHistory,
  change: Change,
): Change {
  const record = tx.get("stackVariables", stack);
  if (record === undefined) return change;
  const stored = valuesOf(change.isForPreviews ? record.forPreviews : record.values);
  const set = new Map([...change.set].filter(([name, value]) => stored.get(name) !== value));
  const earlier = valuesOf(
    change.isForPreviews ? [] : versions.flatMap(({ variables }) => variables?.values ?? []),
  );
  const replaced = [...set.keys()].filter((name) => stored.has(name));
  const revived = [...set.keys()].filter((name) => !stored.has(name) && earlier.has(name));
  const harms = [
    replaced.length > 0 &&
      `the import replaces the value of ${someNames(replaced)}, which may be newer than the file`,
    revived.length > 0 && `the import brings back the removed ${someNames(revived)}`,
  ].filter((harm) => harm !== false);
  const ahead = "Take those lines out of the file, or add --yes";
  const doubts = harms.map((harm) => doubtFor(guard, harm, ahead));
  outcome.warn("variables", stack, passGuard(doubts, guard));
  return { ...change, set };
}
