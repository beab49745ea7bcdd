/** The one place where the CLI gets the values that a stack's Compose file is resolved with. */

import type { Values } from "../../../shared/domain/specs/interpolation.ts";
import { sh } from "../../../shared/util/command-line.ts";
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

/** @param set the values of `--set` */
export async function readValues(
  context: CliContext,
  stack: string,
  set: Values = new Map(),
): Promise<StackValues | undefined> {
  const { signal } = context;
  const path = stackPath(stack, "variables/values");
  const report = await context.api().call(path, { signal }).catch(withoutRoute);
  if (!report?.Revision) {
    if (set.size === 0) return undefined;
    const why = `${stack} keeps no variables yet. Once it does, it gets no others`;
    const first = sh`skep env import .env -p ${stack}`;
    throw new CliError(EXIT.failed, `--set: ${why}, so begin with all of them: \`${first}\``);
  }
  const kept = report.Variables.filter(({ Name, Value }) => (set.get(Name) ?? Value) === Value);
  return {
    revision: report.Revision,
    values: new Map([...kept.map(({ Name, Value = "" }) => [Name, Value] as const), ...set]),
    set,
    logins: new Map(kept.flatMap(({ Name, Login }) => (Login ? [[Name, Login]] : []))),
  };
}
