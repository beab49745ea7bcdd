/** Reads and writes the record of a stack's variables. */

import {
  MAX_VARIABLES,
  MAX_VARIABLES_BYTES,
} from "../../../../shared/domain/api/stack-variables.ts";
import type { StackVariables, Variable } from "../../../../shared/domain/objects.ts";
import type { Values } from "../../../../shared/domain/specs/interpolation.ts";
import { refuse } from "../../../../shared/util/document.ts";
import { isSame } from "../../../../shared/util/is-same.ts";
import { newMeta } from "../../../store/new-meta.ts";
import type { ReadTx, WriteTx } from "../../../store/types.ts";

type Lists = Partial<Pick<StackVariables, "values" | "forPreviews">>;

const NAMES_IN_TEXT = 5;

export function someNames(names: readonly string[]): string {
  const more = names.length - NAMES_IN_TEXT;
  return `${names.slice(0, NAMES_IN_TEXT).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}

export function valuesOf(variables: readonly Variable[]): Values {
  return new Map(variables.map(({ name, value }) => [name, value]));
}

/** Lists the variables that only one side has, or that have another value there. */
export function differingNames(a: readonly Variable[], b: readonly Variable[]): readonly string[] {
  const [left, right] = [valuesOf(a), valuesOf(b)];
  const names = new Set([...left.keys(), ...right.keys()]);
  return [...names].filter((name) => left.get(name) !== right.get(name)).sort();
}

/** Returns `base` with what `from` has for these names. A name that `from` lacks is removed. */
export function withVariablesOf(
  base: readonly Variable[],
  from: readonly Variable[],
  names: readonly string[],
): readonly Variable[] {
  const taken = new Set(names);
  return [
    ...base.filter(({ name }) => !taken.has(name)),
    ...from.filter(({ name }) => taken.has(name)),
  ].sort((a, b) => (a.name < b.name ? -1 : 1));
}

export function newVariables(tx: ReadTx, values: Values): readonly Variable[] {
  return [...values].map(([name, value]) => ({ name, value, setIndex: tx.index }));
}

/** Returns the record as it was stored, which is with the logins that have set its values. */
export function storeVariables(tx: WriteTx, stack: string, lists: Lists): StackVariables {
  const stored = tx.get("stackVariables", stack);
  const before = stored ?? { id: stack, meta: newMeta(), revision: 0, values: [], forPreviews: [] };
  const next = { ...before, ...lists };
  for (const variables of Object.values(lists)) checkSize(stack, variables);
  // Several writes may share an entry. The index keeps a removed record's revisions from coming back.
  const isChanged = stored === undefined || differingNames(before.values, next.values).length > 0;
  const revision = isChanged ? Math.max(before.revision + 1, tx.index) : before.revision;
  if (stored === undefined) tx.create("stackVariables", { ...next, revision });
  else if (!isSame(stored, next)) tx.update("stackVariables", { ...next, revision });
  return tx.get("stackVariables", stack) ?? next;
}

function checkSize(stack: string, variables: readonly Variable[]): void {
  const { length } = variables;
  if (length > MAX_VARIABLES)
    refuse("", `${stack} would have ${length} variables: expected at most ${MAX_VARIABLES}`);
  const bytes = variables.reduce((sum, one) => sum + Buffer.byteLength(one.name + one.value), 0);
  if (bytes <= MAX_VARIABLES_BYTES) return;
  const fault = `the variables of ${stack} would have ${bytes} bytes`;
  refuse("", `${fault}: expected at most ${MAX_VARIABLES_BYTES}. Put large values into secrets`);
}
