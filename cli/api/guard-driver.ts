/**
 * Guards a command that works but is probably a mistake. In a terminal Skep asks first, and in a
 * script it refuses. `--yes` accepts, and `--careful` or the setting `careful` refuses in both.
 */

import { type Command, Option } from "commander";
import { type Guard, guardRefusal } from "../../shared/domain/api/guard.ts";
import { SELF_PATH } from "../../shared/features/access/api.ts";
import { CliError, EXIT, RefusalError } from "../base/exit.ts";
import { confirm } from "../context/confirm-driver.ts";
import { type CliContext, warn } from "../context/context.ts";

export interface GuardOptions {
  /** If false, the cluster's setting decides. Absent for a command without the two flags. */
  readonly careful?: boolean;
  readonly yes?: boolean;
}

/** @param ownYes the help of a `--yes` that also answers another question, and so suits `--careful` */
export function withGuards(command: Command, ownYes?: string): Command {
  const help = "Refuse what is probably a mistake, instead of asking";
  return command
    .addOption(new Option("--careful", help).conflicts(ownYes === undefined ? "yes" : []))
    .option("-y, --yes", ownYes ?? "Accept what is probably a mistake, without a question")
    .setOptionValueWithSource("careful", false, "default");
}

export async function isCareful(context: CliContext, options: GuardOptions): Promise<boolean> {
  if (options.careful !== false || options.yes) return options.careful === true;
  try {
    const self = await context.api().call(SELF_PATH, { signal: context.signal });
    return self.Careful === true;
  } catch (error) {
    // A proxy may pass only Docker's routes.
    if (error instanceof RefusalError && error.exitCode !== EXIT.unavailable) return false;
    throw error;
  }
}

/** A CI job may have a terminal that nobody watches. `skep plan` sets the other variable. */
export function mayAsk({ interactive }: CliContext): boolean {
  const { CI = "", SKEP_PLAN } = process.env;
  const isWatched = ["", "0", "false"].includes(CI.toLowerCase());
  return interactive && process.stdin.isTTY === true && isWatched && SKEP_PLAN === undefined;
}

/** Each doubt names its own way ahead. Only a person who would have been asked hears of `--yes`. */
function refusalFor(context: CliContext, { careful }: GuardOptions, refusal: string): string {
  if (!mayAsk(context)) return refusal;
  const why = careful
    ? "Without --careful, Skep asks instead."
    : "The cluster's setting careful is on, so Skep does not ask. To go ahead, add --yes.";
  return `${refusal}\n${why}`;
}

/** What becomes of a doubt. */
export async function answerOf(context: CliContext, options: GuardOptions): Promise<Guard | "ask"> {
  if (options.yes && !options.careful) return "accept";
  return mayAsk(context) && !(await isCareful(context, options)) ? "ask" : "refuse";
}

async function ask(
  context: CliContext,
  doubts: readonly string[],
  question = "Go on?",
): Promise<void> {
  // `--quiet` drops notes, and would leave the person before a question that nobody can see.
  const { advise = String, rawNote } = context;
  const shown = { ...context, note: (text: string) => rawNote(advise(text)) };
  for (const doubt of doubts) warn(shown, doubt);
  await confirm(shown, question);
}

/** For the doubts that the CLI has found itself. */
export async function guard(
  context: CliContext,
  options: GuardOptions,
  doubts: readonly string[],
  question?: string,
): Promise<void> {
  if (doubts.length === 0) return;
  const answer = await answerOf(context, options);
  if (answer === "ask") return ask(context, doubts, question);
  if (answer === "refuse")
    throw new CliError(EXIT.failed, refusalFor(context, options, guardRefusal(doubts).message));
  for (const doubt of doubts) warn(context, doubt);
}

/** For the doubts that the leader finds. `send` puts its argument into the request's query. */
export async function guarded<Answer>(
  context: CliContext,
  options: GuardOptions,
  send: (query: { readonly guard: Guard }) => Promise<Answer>,
): Promise<Answer> {
  const answer = await answerOf(context, options);
  if (answer === "accept") return send({ guard: "accept" });
  try {
    return await send({ guard: "refuse" });
  } catch (error) {
    if (!(error instanceof RefusalError) || error.reason?.kind !== "guarded") throw error;
    const { exitCode, message, reason } = error;
    if (answer === "refuse" || reason.doubts.length === 0)
      throw new RefusalError(exitCode, refusalFor(context, options, message), reason);
    await ask(context, reason.doubts);
  }
  return send({ guard: "accept" });
}
