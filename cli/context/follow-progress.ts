/** Polls and prints the progress of work that the cluster does in the background. */
import { setTimeout as sleep } from "node:timers/promises";
import { escapedLine } from "../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../base/exit.ts";
import type { CliContext } from "./context.ts";

const POLL_MS = 250;
/** Without a terminal, a step's progress gets a line this often. */
const LINE_MS = 5_000;
/** The work goes on through an election, or a restart of this manager. */
const UNAVAILABLE_MS = 120_000;

/**
 * Asks after a short pause, and again while the managers are away.
 *
 * @param hint follows the error if they stay away
 */
export async function askPatiently<Answer>(
  context: CliContext,
  hint: string,
  ask: () => Promise<Answer>,
): Promise<Answer> {
  const { signal } = context;
  for (const until = context.now() + UNAVAILABLE_MS; ; ) {
    await sleep(POLL_MS, undefined, { signal });
    try {
      return await ask();
    } catch (error) {
      if (!(error instanceof CliError) || error.exitCode === EXIT.notFound) throw error;
      if (context.now() >= until) throw new CliError(error.exitCode, `${error.message}; ${hint}`);
    }
  }
}

/** Returns a function that prints a phase's line. On a terminal, an empty phase ends the open line. */
export function progressPrinter(context: CliContext): (phase: string, line: string) => void {
  let last = { phase: "", line: "", at: 0 };
  return (phase, text) => {
    const line = escapedLine(text);
    const now = context.now();
    const isNew = phase !== last.phase;
    if (context.interactive) {
      if (isNew && last.line !== "") context.note("\n");
      if (line !== "") context.rawNote(`\r${line.padEnd(isNew ? 0 : last.line.length)}`);
    } else if (line === "" || (!isNew && (line === last.line || now - last.at < LINE_MS))) return;
    else context.note(`${line}\n`);
    last = { phase, line, at: now };
  };
}
