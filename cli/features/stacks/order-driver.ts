/** Takes a command's place in the order of deploys, which the leader keeps. */

import { type CommandStart, ORDER_LEVEL, START_PATH } from "../../../shared/domain/api/stack.ts";
import { SELF_PATH } from "../../../shared/features/access/api.ts";
import { duringAll } from "../../../shared/node/abort-with.ts";
import { managersLevel } from "../../api/api-verdict.ts";
import { stackPath } from "../../api/stack-api.ts";
import { type CliContext, filtersQuery } from "../../context/context.ts";

/** Trying the route would not do: 0.4.0 records a limited login's unknown route as a denial. */
async function keepsOrder({ api, signal }: CliContext): Promise<boolean> {
  const query = { filters: filtersQuery(["role=manager"]) };
  const nodes = await api().call("/nodes", { query, signal });
  return managersLevel(nodes) >= ORDER_LEVEL;
}

/** Undefined while a manager is too old. */
export async function askStart(context: CliContext): Promise<CommandStart | undefined> {
  if (!(await keepsOrder(context))) return undefined;
  return context.api().call(START_PATH, { signal: context.signal });
}

/** Asks while Compose reads the project, which takes longer. A project's fault is reported at once. */
export function withStart<Read>(
  context: CliContext,
  read: () => Promise<Read>,
): Promise<readonly [Read, CommandStart | undefined]> {
  const { tunnel } = context.api().target;
  const reading = read();
  // An early login over ssh does not keep the process alive, and the request reports its failure.
  const loggedIn = tunnel?.("early").catch(() => reading);
  return duringAll([context.signal], async (signal) => {
    const asking = Promise.race([loggedIn, reading]).then(() => askStart({ ...context, signal }));
    await Promise.all([reading, Promise.allSettled([asking])]);
    return [await reading, await asking];
  });
}

/** A deploy that is still building must not bring the stack back. */
export async function announceRemoval(context: CliContext, stack: string): Promise<void> {
  if (!(await keepsOrder(context))) return;
  // For a limited login, a stack that is not its own does not exist.
  const { Role, Stacks } = await context.api().call(SELF_PATH);
  if (Role !== "admin" && !Stacks.includes(stack)) return;
  await context.api().call(stackPath(stack, "removal"), { method: "POST", signal: context.signal });
}
