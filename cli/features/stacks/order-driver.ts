/** Takes a command's place in the order of deploys, which the leader keeps. */

import { type CommandStart, START_PATH } from "../../../shared/domain/api/stack.ts";
import { SELF_PATH } from "../../../shared/features/access/api.ts";
import { duringAll } from "../../../shared/node/abort-with.ts";
import { stackPath } from "../../api/stack-api.ts";
import { withoutRoute } from "../../connection/api-client.ts";
import type { CliContext } from "../../context/context.ts";

/** Undefined if the server is no skepd, or one that is too old. The deploy says so later. */
export async function askStart(context: CliContext): Promise<CommandStart | undefined> {
  const { signal } = context;
  const report = await context.api().call(START_PATH, { signal }).catch(withoutRoute);
  return report && { Index: report.Index, Count: report.Count };
}

/**
 * Asks while Compose reads the project, which takes longer. A project's fault is reported at once.
 */
export function withStart<Read>(
  context: CliContext,
  read: () => Promise<Read>,
): Promise<readonly [Read, CommandStart | undefined]> {
  const { tunnel } = context.api().target;
  return duringAll([context.signal], async (signal) => {
    const reading = read();
    // An early login over ssh does not keep the process alive, and the request reports its failure.
    const loggedIn = tunnel?.("early").catch(() => reading);
    const asking = Promise.race([loggedIn, reading]).then(() => askStart({ ...context, signal }));
    await Promise.all([reading, Promise.allSettled([asking])]);
    return [await reading, await asking];
  });
}

/** A deploy that is still building must not bring the stack back. */
export async function announceRemoval(context: CliContext, stack: string): Promise<void> {
  const self = await context.api().call(SELF_PATH).catch(withoutRoute);
  // For a limited login, a stack that is not its own does not exist.
  if (self === undefined || (self.Role !== "admin" && !self.Stacks.includes(stack))) return;
  await context.api().call(stackPath(stack, "removal"), { method: "POST", signal: context.signal });
}
