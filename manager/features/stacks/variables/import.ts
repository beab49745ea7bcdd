/** Keeps an old env file from undoing what was set or removed since it was written. */

import type { Harm } from "../../../../shared/node/judge.ts";
import type { ChangeRule, Fact } from "../../../judge/change.ts";
import type { ReadTx } from "../../../store/types.ts";
import type { StackWrite } from "../outcome.ts";
import { historyOfStack } from "../versions.ts";
import type { Change } from "./parse.ts";
import { valuesOf } from "./record.ts";

interface Import {
  readonly stack: string;
  readonly change: Change;
}

const IMPORTS: Fact<Import> = { name: "imports of variables" };

/** Nothing tells the age of a file, so every replacement counts. */
export const IMPORT_OVERWRITES: ChangeRule = {
  id: "import-overwrites",
  verdict: "asks",
  protects: "a stack's variables",
  finds: "replace a value, or bring back a removed variable, from a file that may be older",
  instead: "take those lines out of the file",
  check: ({ before, facts }) => facts(IMPORTS).flatMap((one) => overwritesOf(before, one)),
};

/** Leaves out the values that the stack has already, so those keep their author, and go on waiting if they wait. */
export function admitImport({ tx, stack, review }: StackWrite, given: Change): Change {
  if (tx.get("stackVariables", stack) === undefined) return given;
  const stored = storedValues(tx, { stack, change: given });
  const set = new Map([...given.set].filter(([name, value]) => stored.get(name) !== value));
  const change = { ...given, set };
  review.note(IMPORTS, { stack, change });
  return change;
}

function storedValues(tx: ReadTx, { stack, change }: Import): ReturnType<typeof valuesOf> {
  const { values = [], forPreviews = [] } = tx.get("stackVariables", stack) ?? {};
  return valuesOf(change.isForPreviews ? forPreviews : values);
}

function overwritesOf(tx: ReadTx, { stack, change }: Import): readonly Harm[] {
  const stored = storedValues(tx, { stack, change });
  const versions = change.isForPreviews ? [] : historyOfStack(tx, stack).versions;
  const earlier = valuesOf(versions.flatMap(({ variables }) => variables?.values ?? []));
  const replaced = [...change.set.keys()].filter((name) => stored.has(name));
  const revived = [...change.set.keys()].filter((name) => !stored.has(name) && earlier.has(name));
  const texts = [
    replaced.length > 0 &&
      `the import replaces the value of ${replaced.join(", ")}, which may be newer than the file`,
    revived.length > 0 && `the import brings back the removed ${revived.join(", ")}`,
  ].filter((text) => text !== false);
  const ahead = "Take those lines out of the file";
  return texts.map((text) => ({ kind: "variables", name: stack, text, ahead }));
}
