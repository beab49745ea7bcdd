/** `skep up --rollback`: takes back a deploy whose own version has failed. */

import type { CommandStart } from "../../../shared/domain/api/stack.ts";
import { isBecause } from "../../../shared/util/error-reason.ts";
import { postToStack } from "../../api/stack-api.ts";
import { CliError, EXIT, RefusalError } from "../../base/exit.ts";
import { type CliContext, warn } from "../../context/context.ts";
import { DEFAULT_TIMEOUT_MS } from "../../project/convert/lifecycle.ts";
import { awaitStack, type NotUp } from "../../waiting/await-stack.ts";
import { isOwnFailure } from "../../waiting/own-failure.ts";
import { describeRollback } from "./commands.ts";

const DATA_STAYS = "Migrations and other changes of data are not undone.";
const BY_HAND =
  "You can confirm that only in a rollback that you start yourself: see `skep stack rollback --help`.";

/** Always throws, because the deploy has failed even if the version before runs again. */
export async function undoDeploy(
  context: CliContext,
  notUp: NotUp,
  began: CommandStart | undefined,
): Promise<never> {
  const { stack, result, timeoutMs } = notUp.ending;
  const { Version } = result;
  const refused = (why: string): CliError =>
    new CliError(EXIT.notConverged, `${notUp.message}\n\nNothing was rolled back: ${why}`);
  if (!isOwnFailure(notUp.ending)) throw refused("no task of this deploy's version has failed");
  if (Version === undefined || began === undefined) throw refused("a manager is too old");
  const body = { Undoes: { Version, Began: began }, WithSpecs: true };
  // Nobody has seen this rollback's findings, so neither --yes nor --accept answers them.
  const sent = postToStack(context, stack, "rollback", body, { guard: "refuse" });
  const back = await sent.catch((error: unknown) => {
    const byHand = isBecause(error, "guarded") ? `\n${BY_HAND}` : "";
    if (error instanceof RefusalError) throw refused(`${error.message}${byHand}`);
    context.note(`${notUp.failure}\n\n`);
    throw error;
  });
  context.note(`${notUp.failure}\n\n`);
  for (const { Kind, Name, Message } of back.Warnings) warn(context, `${Kind} ${Name}: ${Message}`);
  context.write(describeRollback(stack, back));
  const headline = `${stack} is up again, with version ${back.To}.`;
  await awaitStack(context, stack, back, Math.max(timeoutMs, DEFAULT_TIMEOUT_MS), headline).catch(
    (error: unknown) => {
      context.note(`${DATA_STAYS}\n`);
      throw error;
    },
  );
  const message = `version ${Version} of ${stack} has failed, and was rolled back. ${DATA_STAYS}`;
  throw new CliError(EXIT.notConverged, message);
}
