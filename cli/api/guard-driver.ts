/**
 * Guards a command that works but is probably a mistake: a terminal asks first, a script gets a
 * warning, and `--careful` or the cluster's setting `careful` refuses before any change.
 */

import { type Command, Option } from "commander";
import { GUARD_LEVEL, type Guard, guardRefusal } from "../../shared/domain/api/guard.ts";
import { SELF_PATH } from "../../shared/features/access/api.ts";
import { advising, type Sentence, sentenceText } from "../../shared/util/sentence.ts";
import { CliError, EXIT, RefusalError } from "../base/exit.ts";
import { confirm } from "../context/confirm-driver.ts";
import { type CliContext, warn } from "../context/context.ts";
import { requireLevel } from "./node-versions.ts";

export interface GuardOptions {
  /** If false, the cluster's setting decides. Absent for a command without the two flags. */
  readonly careful?: boolean;
  readonly yes?: boolean;
}

/** @param ownYes the help of a `--yes` that also answers another question, and so suits `--careful` */
export function withGuards(command: Command, ownYes?: string): Command {
  const help = "Refuse what is probably a mistake, instead of warning of it";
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
    // An older plan lacks the route, and a proxy may pass only Docker's routes.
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

function withWayAhead(refusal: Sentence, { careful }: GuardOptions): Sentence {
  const how = careful
    ? "To go ahead, run the command with --yes instead of --careful."
    : "The cluster's setting careful is on. To go ahead, add --yes.";
  return advising`${refusal}\n${how}`;
}

/** For the doubts that the CLI has found itself. */
export async function guard(
  context: CliContext,
  options: GuardOptions,
  doubts: readonly Sentence[],
  question = "Go on?",
): Promise<void> {
  if (doubts.length === 0) return;
  if (await isCareful(context, options))
    throw new CliError(EXIT.failed, withWayAhead(guardRefusal(doubts).sentence, options));
  const asks = !options.yes && mayAsk(context);
  // `--quiet` drops notes, and would leave the person before a question that nobody can see.
  const { advise = sentenceText, rawNote } = context;
  const shown = asks ? { ...context, note: (text: Sentence) => rawNote(advise(text)) } : context;
  for (const doubt of doubts) warn(shown, doubt);
  if (asks) await confirm(shown, question);
}

/** Call it before any change. An older leader would go on without a word. */
export async function requireGuards(context: CliContext, { careful }: GuardOptions): Promise<void> {
  if (careful) await requireLevel(context, GUARD_LEVEL, "--careful");
}

/** For the doubts that the leader finds. `send` puts its argument into the request's query. */
export async function guarded<Answer>(
  context: CliContext,
  options: GuardOptions,
  send: (query: { readonly guard?: Guard }) => Promise<Answer>,
): Promise<Answer> {
  const refuses = await isCareful(context, options);
  if (!refuses && options.yes) return send({ guard: "accept" });
  if (!refuses && !mayAsk(context)) return send({});
  try {
    return await send({ guard: "refuse" });
  } catch (error) {
    if (!(error instanceof RefusalError) || error.reason?.kind !== "guarded") throw error;
    const { exitCode, sentence, reason } = error;
    if (refuses) throw new RefusalError(exitCode, withWayAhead(sentence, options), reason);
    if (error.reason.doubts.length === 0) throw error;
    await guard(context, {}, error.reason.doubts);
  }
  return send({ guard: "accept" });
}

/** Returns a context in which a guard warns or refuses, but never asks. */
export function withoutQuestions(context: CliContext): CliContext {
  return { ...context, interactive: false };
}
