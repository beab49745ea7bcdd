/** The one place where the CLI gets the values that a stack's Compose file is resolved with. */

import {
  firstImportAdvice,
  isComposeSetting,
  isVariableName,
} from "../../../shared/domain/api/stack-variables.ts";
import type { Values } from "../../../shared/domain/specs/interpolation.ts";
import { isBecause } from "../../../shared/util/error-reason.ts";
import { stackPath } from "../../api/stack-api.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { withoutRoute } from "../../connection/api-client.ts";
import type { CliContext } from "../../context/context.ts";

export interface StackValues {
  /** Of the deployed stack's own variables. The leader refuses the deploy if they have changed. */
  readonly revision: number;
  /** All that Compose gets. */
  readonly values: Values;
  /** Those of `values` that are stored with the deploy. */
  readonly set: Values;
  /** By a variable's name: the login that has set it, unless that was an admin. */
  readonly logins: ReadonlyMap<string, string>;
}

/** Returns undefined if the stack gets this machine's variables. */
export type ValuesSource = (stack: string) => Promise<StackValues | undefined>;

export interface SetOption {
  readonly set?: readonly string[];
}

/** A refusal quotes no argument, which may be a value that has lost its name. */
export function splitAssignment(text: string): readonly [name: string, value: string | undefined] {
  const [, name = "", value] = /^([^=]*)(?:=(.*))?$/s.exec(text) ?? [];
  if (isVariableName(name)) return [name, value];
  const expected = "a letter or _, then letters, digits, _, . and -";
  throw new CliError(EXIT.usage, `expected NAME=VALUE, where a name has ${expected}`);
}

export function parseSetOption({ set = [] }: SetOption): Values {
  const pairs = set.map(splitAssignment).map(([name, value = process.env[name]]) => {
    if (isComposeSetting(name))
      throw new CliError(EXIT.usage, `--set ${name}: Compose's own settings are not stored`);
    if (typeof value === "string") return [name, value] as const;
    throw new CliError(
      EXIT.usage,
      `--set ${name}: expected ${name}=VALUE, or a variable of this shell`,
    );
  });
  return new Map(pairs);
}

/** For a command that works without a cluster too. */
export async function mayHaveVariables(context: CliContext, stack: string): Promise<boolean> {
  try {
    return Boolean((await context.api().find(stackPath(stack, "variables")))?.Revision);
  } catch (error) {
    if (!(error instanceof CliError) || context.signal.aborted) throw error;
    if (!isBecause(error, "not-sent", "no-swarm", "not-manager", "is-worker")) throw error;
    return false;
  }
}

/**
 * @param set the values of `--set`
 * @param parent the stack from which a preview gets its first variables
 */
export async function readValues(
  context: CliContext,
  stack: string,
  set: Values = new Map(),
  parent: string = stack,
): Promise<StackValues | undefined> {
  const { signal } = context;
  const path = stackPath(stack, "variables/values");
  const report = await context.api().call(path, { signal }).catch(withoutRoute);
  if (!report?.Revision) {
    if (set.size === 0) return undefined;
    const why = `${parent} keeps no variables yet. Once it does, it gets no others`;
    throw new CliError(EXIT.failed, `--set: ${why}. ${firstImportAdvice(parent)}`);
  }
  const kept = report.Variables.filter(({ Name, Value }) => (set.get(Name) ?? Value) === Value);
  return {
    revision: report.Revision,
    values: new Map([...kept.map(({ Name, Value = "" }) => [Name, Value] as const), ...set]),
    set,
    logins: new Map(kept.flatMap(({ Name, Login }) => (Login ? [[Name, Login]] : []))),
  };
}
