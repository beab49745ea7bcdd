/** Parses the requests that set variables. No refusal quotes a value. */

import {
  isComposeSetting,
  isVariableName,
  MAX_VALUE_BYTES,
  type VariableUses,
} from "../../../../shared/domain/api/stack-variables.ts";
import type { Values } from "../../../../shared/domain/specs/interpolation.ts";
import {
  anything,
  boolean,
  choice,
  conform,
  list,
  object,
  refuse,
  show,
  string,
  type TypeOf,
  uint64,
} from "../../../../shared/util/document.ts";

/** A value of the wrong type may still be a password, so `parseValues` checks it. */
const VALUES = list(object({ Name: string, Value: anything }));
const NAMES = list(string);
const USES = object({
  Services: list(
    object({
      Name: string,
      Environment: list(object({ Name: string, Template: string })),
      AllBut: NAMES,
      Fixed: NAMES,
    }),
  ),
  Files: list(object({ Kind: choice("secret", "config"), Name: string, Template: string })),
});
const OF_DEPLOY = object({ Revision: uint64, Set: VALUES, Uses: USES });
const CHANGE = object({
  Set: VALUES,
  Remove: NAMES,
  IsImport: boolean,
  ForPreviews: boolean,
  NoDeploy: boolean,
  Revision: uint64,
});

export interface GivenVariables {
  readonly revision: number;
  readonly set: Values;
  readonly uses: VariableUses;
}

export interface Change {
  readonly set: Values;
  readonly removed: readonly string[];
  readonly isImport: boolean;
  readonly isForPreviews: boolean;
  readonly deploys: boolean;
  readonly revision: number | undefined;
}

export function parseChange(document: unknown): Change {
  const given = conform(document, CHANGE, "");
  const set = parseValues(given.Set ?? [], "Set");
  const removed = given.Remove ?? [];
  const both = removed.find((name) => set.has(name));
  if (both !== undefined) refuse("Remove", `${show(both)}: expected a name that Set lacks`);
  return {
    set,
    removed,
    isImport: given.IsImport === true,
    isForPreviews: given.ForPreviews === true,
    deploys: given.NoDeploy !== true,
    revision: given.Revision,
  };
}

export function parseDeployVariables(document: unknown): GivenVariables | undefined {
  if (document === undefined || document === null) return undefined;
  const given = conform(document, OF_DEPLOY, "Variables");
  return {
    revision: given.Revision ?? 0,
    set: parseValues(given.Set ?? [], "Variables.Set"),
    uses: parseUses(given.Uses ?? {}),
  };
}

function parseValues(given: TypeOf<typeof VALUES>, field: string): Values {
  const values = new Map<string, string>();
  for (const { Name = "", Value } of given) {
    // What is no name may be a value that has lost its name.
    if (!isVariableName(Name))
      refuse(field, "a name is wrong: expected a letter or _, then letters, digits, _, . and -");
    if (isComposeSetting(Name))
      refuse(field, `${Name} is a setting of Compose, which stays on the machine that runs it`);
    if (values.has(Name)) refuse(field, `${Name}: expected each name once`);
    if (typeof Value !== "string" || Value.includes("\0") || !Value.isWellFormed())
      refuse(field, `the value of ${Name}: expected text without a NUL character`);
    const bytes = Buffer.byteLength(Value);
    if (bytes > MAX_VALUE_BYTES)
      refuse(field, `the value of ${Name} has ${bytes} bytes: expected at most ${MAX_VALUE_BYTES}`);
    values.set(Name, Value);
  }
  return values;
}

function parseUses({ Services = [], Files = [] }: TypeOf<typeof USES>): VariableUses {
  return {
    Services: Services.map(({ Name = "", Environment = [], AllBut, Fixed = [] }) => ({
      Name,
      Environment: Environment.map(({ Name = "", Template }) => ({
        Name,
        ...(Template !== undefined && { Template }),
      })),
      ...(AllBut && { AllBut }),
      Fixed,
    })),
    Files: Files.map(({ Kind, Name = "", Template = "" }) => ({
      Kind: Kind || "secret",
      Name,
      Template,
    })),
  };
}
