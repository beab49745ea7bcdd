/** Asks a person before anything stops or is deleted. */
import { createInterface } from "node:readline/promises";
import { CliError, EXIT } from "../base/exit.ts";
import type { CliContext } from "./context.ts";

/** The person has not said yes. */
export class Declined extends CliError {}

export async function confirm(context: CliContext, question: string): Promise<void> {
  const lines = createInterface({ input: process.stdin, terminal: false, signal: context.signal });
  context.nameCluster?.();
  context.note(`${question} [y/N] `);
  // Input that has ended, as after `--sudo-password-file -`, would never tell readline so.
  const next = process.stdin.readableEnded ? undefined : lines[Symbol.asyncIterator]().next();
  const answer = (await next)?.value;
  lines.close();
  if (typeof answer !== "string" || !process.stdin.isTTY) context.note("\n");
  if (/^\s*y(?:es)?\s*$/i.test(answer ?? "")) return;
  const isUnanswered = answer === undefined && !context.signal.aborted;
  const hint = isUnanswered ? ": there was no answer. Add --yes in a script" : "";
  throw new Declined(EXIT.failed, `nothing was changed${hint}`);
}
