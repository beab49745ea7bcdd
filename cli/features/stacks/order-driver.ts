/** Takes a command's place in the order of deploys, which the leader keeps. */

import {
  type CommandStart,
  START_PATH,
  type StartReport,
} from "../../../shared/domain/api/stack.ts";
import { SELF_PATH } from "../../../shared/features/access/api.ts";
import { duringAll } from "../../../shared/node/abort-with.ts";
import { stackPath } from "../../api/stack-api.ts";
import { withoutRoute } from "../../connection/api-client.ts";
import type { CliContext } from "../../context/context.ts";

/** Undefined if the server is no skepd, or one that is too old. The deploy says so later. */
function readStart(context: CliContext): Promise<StartReport | undefined> {
  return context.api().call(START_PATH, { signal: context.signal }).catch(withoutRoute);
}

function startIn(report: StartReport | undefined): CommandStart | undefined {
  return report && { Index: report.Index, Count: report.Count };
}

export async function askStart(context: CliContext): Promise<CommandStart | undefined> {
  return startIn(await readStart(context));
}

/**
 * Asks while Compose reads the project, which takes longer. A project's fault is reported at once.
 * @param read gets a function that says whether a stack keeps variables, without another request
 */
export function withStart<Read>(
  context: CliContext,
  read: (hasVariables: (stack: string) => Promise<boolean>) => Promise<Read>,
): Promise<readonly [Read, CommandStart | undefined]> {
  const { tunnel } = context.api().target;
  return duringAll([context.signal], async (signal) => {
    let asked: Promise<StartReport | undefined> | undefined;
    const ask = (): Promise<StartReport | undefined> => {
      asked ??= readStart({ ...context, signal });
      return asked;
    };
    const reading = read(async (stack) => (await ask())?.WithVariables?.includes(stack) === true);
    // An early login over ssh does not keep the process alive, and the request reports its failure.
    const loggedIn = tunnel?.("early").catch(() => reading);
    const asking = Promise.race([loggedIn, reading]).then(ask);
    await Promise.all([reading, Promise.allSettled([asking])]);
    return [await reading, startIn(await asking)];
  });
}

/** A deploy that is still building must not bring the stack back. */
export async function announceRemoval(context: CliContext, stack: string): Promise<void> {
  const self = await context.api().call(SELF_PATH).catch(withoutRoute);
  // For a limited login, a stack that is not its own does not exist.
  if (self === undefined || (self.Role !== "admin" && !self.Stacks.includes(stack))) return;
  await context.api().call(stackPath(stack, "removal"), { method: "POST", signal: context.signal });
}
