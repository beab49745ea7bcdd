/** Finds the services that have gone back to an earlier value of one of their stack's variables. */

import { utf8Text } from "../../../../shared/domain/api/json-bytes.ts";
import type { EntryUses } from "../../../../shared/domain/api/stack-variables.ts";
import type { DeployedVariables, Service } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import {
  type Expansion,
  expand,
  expandEntry,
  namesIn,
  withLiteralBraces,
} from "../../../../shared/domain/specs/interpolation.ts";
import { filesOf } from "../../../../shared/domain/specs/spec-parts.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { isSame } from "../../../../shared/util/is-same.ts";
import type { FileId } from "../../../control/file-versions.ts";
import { type ChangeRule, eachService } from "../../../judge/change.ts";
import { specsInUse } from "../../../protections/rotated-secrets.ts";
import type { ReadTx } from "../../../store/types.ts";
import { nameOf, stackOf } from "../members.ts";
import { historyOfStack, type StackHistory } from "../versions.ts";
import { differingNames, someNames, valuesOf } from "./record.ts";
import { REVIVED_VARIABLES } from "./restore.ts";
import { entryValue, namesOfEntry, takes } from "./uses.ts";

interface EarlierValue {
  readonly name: string;
  /** Undefined if the variable was not set. */
  readonly value: string | undefined;
}

const SET_AGAIN = "To keep the new value, deploy the earlier version's files instead";

export const EARLIER_VARIABLE: ChangeRule = {
  id: "earlier-variable",
  verdict: "asks",
  protects: "a variable's value that may have leaked",
  finds:
    "bring back a value that `skep env set` has replaced, by a rollback further than a service's last change",
  instead: "deploy the earlier version's files",
  check(change) {
    const leaked = "may be a key that has leaked";
    const [ofStack] = change.facts(REVIVED_VARIABLES);
    if (ofStack !== undefined) {
      const { stack: name, version, names } = ofStack;
      const text = `version ${version} has an earlier value of ${names.join(", ")}, which ${leaked}`;
      return names.length === 0 ? [] : [{ kind: "variables", name, text, ahead: SET_AGAIN }];
    }
    return eachService(["rollback"], ({ name, asked, stored }) => {
      const { revived = [] } = (stored && earlierNames(change.before, asked, stored)) ?? {};
      const text = `${name} would undo a change of the stack's ${revived.join(", ")}, whose earlier value ${leaked}`;
      return revived.length === 0 ? [] : [{ text, ahead: SET_AGAIN }];
    })(change);
  },
};

export function earlierValueWarnings(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service,
): readonly string[] {
  const [stack = "", { kept }] = [stackOf(stored), earlierNames(tx, spec, stored)];
  if (kept.length === 0) return [];
  return [
    `${nameOf(stored)} goes back to an earlier value of ${someNames(kept)}, but ${stack} keeps the new one for its next deploy. ` +
      `To change that, run \`${sh`skep env set -p ${stack} ${kept[0] ?? ""}`}\``,
  ];
}

/** A rollback may undo the service's last change. `revived` are the names for which it goes further. */
function earlierNames(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service,
): Readonly<Record<"revived" | "kept", readonly string[]>> {
  const stack = stackOf(stored);
  if (stack === undefined || !tx.get("stackVariables", stack)) return { revived: [], kept: [] };
  const history = historyOfStack(tx, stack);
  const earlier = earlierValuesIn(tx, history, spec);
  const recent = [stored.previousSpec, ...specsInUse(tx, stored)].flatMap((one) =>
    one === undefined ? [] : earlierValuesIn(tx, history, one),
  );
  const { values = [] } = history.versions.at(-1)?.variables ?? {};
  const names = [...new Set(earlier.map(({ name }) => name))].sort();
  const shared = earlier.filter((one) => recent.some((other) => isSame(one, other)));
  const revived = names
    .filter((name) => !shared.some((one) => one.name === name))
    .filter((name) => !values.find((one) => one.name === name)?.isOfDeploy);
  return { revived, kept: names.filter((name) => !revived.includes(name)) };
}

/** Lists the earlier versions' values that the spec has in place of the last one's. It may repeat them. */
export function earlierValuesIn(
  tx: ReadTx,
  { versions }: StackHistory,
  spec: ServiceSpec,
): readonly EarlierValue[] {
  const present = versions.at(-1)?.variables;
  if (present === undefined) return [];
  return versions
    .flatMap(({ variables }) => variables ?? [])
    .flatMap((then) =>
      differingNames(then.values, present.values)
        .filter((name) => hasValue(tx, spec, then, name))
        .map((name) => ({ name, value: valuesOf(then.values).get(name) })),
    )
    .filter(({ name }) => hasValue(tx, spec, present, name) === false);
}

/** Returns undefined unless the variable is in the spec's environment, secrets or configs. */
function hasValue(
  tx: ReadTx,
  spec: ServiceSpec,
  { uses, values: variables }: DeployedVariables,
  name: string,
): boolean | undefined {
  const values = valuesOf(variables);
  const own = uses.Services.find(({ Name }) => Name === spec.Name);
  const entries: readonly EntryUses[] = [
    ...(own?.Environment ?? []).filter((entry) => namesOfEntry(entry).includes(name)),
    ...(own && takes(own, name) ? [{ Name: name }] : []),
  ];
  const inEntries = entries.map(({ Name, Template }) => {
    const text = entryValue(spec, Name) ?? "";
    if (Template !== undefined) return isText(expandEntry(Template, values), text);
    return text === withLiteralBraces(values.get(Name) ?? "");
  });
  const inFiles = filesOf(spec).flatMap((file) => {
    const use = uses.Files.find(({ Kind, Name }) => Kind === file.kind && Name === file.name);
    const data = tx.get(file.kind, file.id as FileId)?.data;
    if (use === undefined || data === undefined || !namesIn(use.Template).includes(name)) return [];
    return isText(expand(use.Template, values), utf8Text(data));
  });
  const places = [...inEntries, ...inFiles];
  return places.length === 0 ? undefined : !places.includes(false);
}

function isText(expansion: Expansion, text: string): boolean {
  return "text" in expansion && expansion.text === text;
}
