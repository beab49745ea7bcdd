/** Keeps `docker stack deploy`, which reads the shell's variables, from replacing the stack's. */

import type { ServiceUses } from "../../../../shared/domain/api/stack-variables.ts";
import type { Service, Variable } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { type Values, withLiteralBraces } from "../../../../shared/domain/specs/interpolation.ts";
import type { Harm } from "../../../../shared/node/judge.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { type ChangeRule, eachService } from "../../../judge/change.ts";
import type { ReadTx } from "../../../store/types.ts";
import { nameOf, stackOf } from "../members.ts";
import { historyOfStack, versionRunBy } from "../versions.ts";
import { someNames, valuesOf } from "./record.ts";
import { entryValue, namesOfEntry, takes } from "./uses.ts";

/** A text of the spec that a variable has filled in. `after` is undefined if the text is gone. */
interface Use {
  readonly before: string | undefined;
  readonly after: string | undefined;
}

export const STACK_VARIABLES: ChangeRule = {
  id: "stack-variables",
  verdict: "refuses",
  protects: "the variables that a stack keeps in the cluster",
  finds: "replace one of their values by the shell's",
  instead: "deploy with `skep up`, or first run `skep env rm --all`",
  clients: "It holds only for `docker stack deploy`, which reads the shell's variables",
  check: eachService(["file"], ({ stored, asked }, { before }) =>
    stored === undefined ? [] : lostValues(before, stored, asked),
  ),
};

function lostValues(tx: ReadTx, stored: Service, spec: ServiceSpec): readonly Omit<Harm, "name">[] {
  const stack = stackOf(stored);
  const record = stack === undefined ? undefined : tx.get("stackVariables", stack);
  if (stack === undefined || record === undefined) return [];
  const { variables } = versionRunBy(historyOfStack(tx, stack), stored) ?? {};
  const uses = variables?.uses.Services.find(({ Name }) => Name === nameOf(stored));
  if (variables === undefined || uses === undefined) return [];
  const present = valuesOf(record.values);
  const lost = variables.values.filter((variable) =>
    usesOf(variable.name, uses, stored.spec, spec).some((use) => loses(use, variable, present)),
  );
  if (lost.length === 0) return [];
  const names = someNames(lost.map(({ name }) => name));
  const text = `${stack} keeps its variables in the cluster, and ${nameOf(stored)} would lose the stack's value of ${names}`;
  const end = sh`skep env rm --all -p ${stack}`;
  const ahead = `Deploy with \`${sh`skep up ${stack}`}\`. To deploy with the shell's variables again, first run \`${end}\``;
  return [{ text, ahead }];
}

function usesOf(
  name: string,
  uses: ServiceUses,
  stored: ServiceSpec,
  spec: ServiceSpec,
): readonly Use[] {
  const inEntry = (key: string): Use => ({
    before: entryValue(stored, key),
    after: entryValue(spec, key),
  });
  const entries = uses.Environment.filter((entry) => namesOfEntry(entry).includes(name));
  return [
    // A file may drop its own entry, but one of `env_file` goes because the machine's file lacks it.
    ...entries.map(({ Name }) => inEntry(Name)).filter(({ after }) => after !== undefined),
    ...(takes(uses, name) ? [inEntry(name)] : []),
    ...(uses.Fixed.includes(name) ? [{ before: otherTexts(stored), after: otherTexts(spec) }] : []),
  ];
}

/** The rest of a longer text may change. A value that waits for a deploy may come with this one. */
function loses({ before, after }: Use, { name, value }: Variable, present: Values): boolean {
  const wanted = present.get(name);
  if (wanted === undefined || before === undefined || before === after) return false;
  const isWhole = before === withLiteralBraces(value);
  const has = (text: string | undefined, one: string): boolean =>
    isWhole ? text === withLiteralBraces(one) : text?.includes(withLiteralBraces(one)) === true;
  return has(before, value) && !has(after, value) && !has(after, wanted);
}

/** Joins the texts outside the environment, because a deploy does not say which field has a variable. */
function otherTexts(value: unknown): string {
  if (typeof value !== "object" || value === null) return String(value);
  return Object.entries(value)
    .flatMap(([key, inner]) => (key === "Env" ? [] : otherTexts(inner)))
    .join("\n");
}
