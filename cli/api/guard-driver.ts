/**
 * Guards a command that works but is probably a mistake: a terminal asks first, a script gets a
 * warning, and `--careful` refuses before any change.
 */
import { type Command, Option } from "commander";
import type { ApiNode } from "../../shared/domain/api/api-types.ts";
import { GUARD_LEVEL, type Guard, guardRefusal } from "../../shared/domain/api/guard.ts";
import { CliError, EXIT, RefusalError } from "../base/exit.ts";
import { confirm } from "../context/confirm-driver.ts";
import { type CliContext, warn } from "../context/context.ts";
import { managersLevel } from "./api-verdict.ts";

export interface GuardOptions {
  readonly careful?: boolean;
  readonly yes?: boolean;
}

export function carefulOption(): Option {
  return new Option("--careful", "Refuse what is probably a mistake, instead of warning of it");
}

export function withGuards(command: Command): Command {
  return command
    .addOption(carefulOption().conflicts("yes"))
    .option("--yes", "Accept what is probably a mistake, without a question");
}

/** `skep plan` sets this variable. */
function mayAsk({ interactive }: CliContext): boolean {
  return interactive && process.stdin.isTTY === true && process.env["SKEP_PLAN"] === undefined;
}

/** For the doubts that the CLI has found itself. */
export async function guard(
  context: CliContext,
  { careful, yes }: GuardOptions,
  doubts: readonly string[],
  question = "Go on?",
): Promise<void> {
  if (doubts.length === 0) return;
  if (careful) throw new CliError(EXIT.failed, guardRefusal(doubts).message);
  const asks = !yes && mayAsk(context);
  // `--quiet` drops notes, and would leave the person before a question that nobody can see.
  const shown = asks ? { ...context, note: context.rawNote } : context;
  for (const doubt of doubts) warn(shown, doubt);
  if (asks) await confirm(shown, question);
}

/** Call it before any change. An older leader would go on without a word. */
export async function requireGuards(context: CliContext, { careful }: GuardOptions): Promise<void> {
  if (!careful) return;
  const nodes = await context.api().call<readonly ApiNode[]>("/nodes", { signal: context.signal });
  if (managersLevel(nodes) >= GUARD_LEVEL) return;
  throw new CliError(EXIT.failed, "--careful needs Skep 0.5.0 on all managers. Upgrade them first");
}

/** For the doubts that the leader finds. `send` puts its argument into the request's query. */
export async function guarded<Answer>(
  context: CliContext,
  { careful, yes }: GuardOptions,
  send: (query: { readonly guard?: Guard }) => Promise<Answer>,
): Promise<Answer> {
  if (yes) return send({ guard: "accept" });
  if (!careful && !mayAsk(context)) return send({});
  try {
    return await send({ guard: "refuse" });
  } catch (error) {
    const reason = error instanceof RefusalError ? error.reason : undefined;
    if (careful || reason?.kind !== "guarded" || reason.doubts.length === 0) throw error;
    await guard(context, {}, reason.doubts);
  }
  return send({ guard: "accept" });
}
