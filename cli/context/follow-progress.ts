/** Polls and prints the progress of work that the cluster does in the background. */

import { escapedLine } from "../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { type Poll, poll } from "../base/poll.ts";
import type { CliContext } from "./context.ts";

const POLL_MS = 250;
/** Without a terminal, a step's progress gets a line this often. */
const LINE_MS = 5_000;
/** The work goes on through an election, or a restart of this manager. */
const UNAVAILABLE_MS = 120_000;

/** Polls after a short pause, with `askPatiently`. */
export function pollPatiently<Answer>(
  context: CliContext,
  hint: string,
  how: Pick<Poll<Answer>, "ask" | "until" | "meanwhile" | "deadline">,
): Promise<Answer> {
  const ask = (round: number): Promise<Answer> => askPatiently(context, hint, () => how.ask(round));
  return poll(context, { ...how, ask, everyMs: POLL_MS, pausesFirst: true });
}

/**
 * Asks at once, and again while the managers are away.
 *
 * @param hint follows the error if they stay away
 */
export function askPatiently<Answer>(
  context: CliContext,
  hint: string,
  ask: () => Answer | Promise<Answer>,
): Promise<Answer> {
  return poll(context, {
    everyMs: POLL_MS,
    deadline: context.now() + UNAVAILABLE_MS,
    ask,
    until: () => true,
    retries: mayPass,
  }).catch((error: unknown) => {
    throw mayPass(error) ? new CliError(error.exitCode, `${error.message}; ${hint}`) : error;
  });
}

function mayPass(error: unknown): error is CliError {
  return error instanceof CliError && error.exitCode !== EXIT.notFound;
}

/** Returns a function that prints a phase's line. On a terminal, an empty phase ends the open line. */
export function progressPrinter(context: CliContext): (phase: string, line: string) => void {
  let last = { phase: "", line: "", at: 0 };
  return (phase, text) => {
    const line = escapedLine(context.advise?.(text) ?? text);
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
