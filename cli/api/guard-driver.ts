/**
 * Gets a yes for the findings of the rules. In a terminal Skep asks, and in a script it refuses.
 * `--accept` accepts single rules and `--yes` all. `--careful` or the setting `careful` never asks.
 */

import { type Command, Option } from "commander";
import {
  blocks,
  type Consent,
  consentTo,
  findingText,
  questionError,
} from "../../shared/domain/api/findings.ts";
import { ASKING_RULES } from "../../shared/domain/gen/rules.ts";
import { SELF_PATH } from "../../shared/features/access/api.ts";
import { FINDING_ID } from "../../shared/node/judge.ts";
import { type Finding, isBecause } from "../../shared/util/error-reason.ts";
import { nearestTo } from "../../shared/util/spelling.ts";
import { CliError, EXIT, RefusalError } from "../base/exit.ts";
import { usageError } from "../base/units.ts";
import { confirm } from "../context/confirm-driver.ts";
import { type CliContext, warn } from "../context/context.ts";
import { type Facts, judgeFacts, PROJECT_RULES } from "./project-rules.ts";

export interface GuardOptions {
  /** If false, the cluster's setting decides. Absent for a command without the two flags. */
  readonly careful?: boolean;
  readonly yes?: boolean;
  /** For a plan, in which nothing changes: takes the findings, and the plan continues past them. */
  readonly collect?: (findings: readonly Finding[]) => void;
}

/** Puts its argument into the request's query. */
export type Send<Answer> = (consent: Consent) => Promise<Answer>;

/** The flag's values reach the functions below as `accepted` of the context. */
export function withAccept(command: Command): Command {
  const help = "Confirm the changes that this rule would ask about; can be repeated";
  return command.option("--accept <rule>", help, (text, before: readonly string[] = []) => [
    ...before,
    ...text.split(",").map(parseAccepted),
  ]);
}

function parseAccepted(id: string): string {
  if (ASKING_RULES.includes(id) || FINDING_ID.test(id)) return id;
  const rules = ASKING_RULES.map((name) => ({ name }));
  const expected = nearestTo(id, rules)?.name ?? `a rule that asks: ${ASKING_RULES.join(", ")}`;
  throw usageError("--accept", id, expected);
}

/** @param ownYes the help of a `--yes` that also answers another question, and so suits `--careful` */
export function withGuards(command: Command, ownYes?: string): Command {
  const help = "Refuse a risky change, instead of asking for confirmation";
  return withAccept(command)
    .addOption(new Option("--careful", help).conflicts(ownYes === undefined ? "yes" : []))
    .option("-y, --yes", ownYes ?? "Confirm every risky change, without asking")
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

/** Each finding names its own way ahead. Only a person who would have been asked hears of `--yes`. */
function refusalFor(context: CliContext, { careful }: GuardOptions, refusal: string): string {
  if (!mayAsk(context)) return refusal;
  const why = careful
    ? "Without --careful, Skep asks instead."
    : "The cluster's setting careful is on, so Skep does not ask. To go ahead, add --yes.";
  return `${refusal}\n${why}`;
}

function acceptsAll({ yes, careful }: GuardOptions): boolean {
  return yes === true && !careful;
}

export async function willAsk(context: CliContext, options: GuardOptions): Promise<boolean> {
  return !acceptsAll(options) && mayAsk(context) && !(await isCareful(context, options));
}

/** Tells the leader what the command has accepted so far. The leader refuses the ids of the CLI's rules. */
export function consentOf({ accepted = new Set() }: CliContext, options: GuardOptions): Consent {
  if (acceptsAll(options)) return { guard: "accept" };
  return consentTo([], [...accepted.difference(new Set(PROJECT_RULES.map(({ id }) => id)))]);
}

/** Marks the findings that the command has accepted, whatever a check or a plan has said of them. */
export function withAnswers(
  { accepted }: CliContext,
  options: GuardOptions,
  findings: readonly Finding[],
): readonly Finding[] {
  return findings.map(({ IsAccepted, ...finding }) => {
    const { ID, Rule = "", Verdict } = finding;
    const isAccepted = acceptsAll(options) || accepted?.has(ID) || accepted?.has(Rule);
    return Verdict === "asks" && isAccepted ? { ...finding, IsAccepted: true } : finding;
  });
}

/** Shows all findings that ask, and remembers the yes to these for the rest of the command. */
export async function ask(
  context: CliContext,
  findings: readonly Finding[],
  question = "Go on?",
  texts?: readonly string[],
): Promise<void> {
  // `--quiet` drops notes, and would leave the person before a question that nobody can see.
  const { advise = String, rawNote } = context;
  const shown = { ...context, note: (text: string) => rawNote(advise(text)) };
  const asking = findings.filter(({ Verdict }) => Verdict === "asks");
  for (const text of texts ?? asking.map((one) => findingText(one, "skep"))) warn(shown, text);
  await confirm(shown, question);
  for (const { ID } of asking) context.accepted?.add(ID);
}

interface Question {
  readonly question?: string;
  /** Returns what the leader would ask about. Called only if there is a question or a refusal anyway. */
  readonly foresee?: () => readonly Finding[] | Promise<readonly Finding[]>;
}

/** Runs the CLI's own rules. */
export async function guard(
  context: CliContext,
  options: GuardOptions,
  facts: Facts,
  { question, foresee = () => [] }: Question = {},
): Promise<void> {
  const own = withAnswers(context, options, judgeFacts(facts));
  if (options.collect) return options.collect(own);
  if (!own.some(blocks)) {
    for (const { ID, Harm } of own) if (!context.accepted?.has(ID)) warn(context, Harm);
    return;
  }
  const findings = [...own, ...withAnswers(context, options, await foresee())];
  if (await willAsk(context, options)) return ask(context, findings, question);
  const { message, reason } = lacksYes(findings);
  throw new CliError(EXIT.failed, refusalFor(context, options, message), reason);
}

export function lacksYes(findings: readonly Finding[]): CliError {
  const texts = findings.filter(blocks).map((one) => findingText(one, "skep"));
  const { message, reason } = questionError(texts, findings);
  return new CliError(EXIT.failed, message, reason);
}

/** Returns the findings for which the leader refuses a request that changes nothing. */
export async function questionsOf(check: Send<unknown>): Promise<readonly Finding[]> {
  try {
    await check({ guard: "refuse" });
    return [];
  } catch (error) {
    if (!isQuestion(error)) throw error;
    return error.reason?.findings ?? [];
  }
}

/** Sends a request until the person has accepted all that the leader finds in it. */
export async function guarded<Answer>(
  { accepted = new Set(), ...rest }: CliContext,
  options: GuardOptions,
  send: Send<Answer>,
): Promise<Answer> {
  const context = { ...rest, accepted };
  try {
    return await send(consentOf(context, options));
  } catch (error) {
    if (!isQuestion(error) || error.reason?.kind !== "guarded") throw error;
    const { exitCode, message, reason } = error;
    const { findings, doubts } = reason;
    if (findings && options.collect) options.collect(findings);
    else if (doubts.length === 0 || !(await willAsk(context, options)))
      throw new RefusalError(exitCode, refusalFor(context, options, message), reason);
    else if (findings) return ask(context, findings).then(() => guarded(context, options, send));
    // For 0.7.0: its managers send only texts, and take only a yes to all.
    else await ask(context, [], "Go on?", doubts);
  }
  return send({ guard: "accept" });
}

function isQuestion(error: unknown): error is RefusalError {
  return error instanceof RefusalError && isBecause(error, "guarded");
}
