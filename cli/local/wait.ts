/** Waits that end early at Ctrl-C or when a node dies. */
import { CliError, EXIT } from "../base/exit.ts";
import { poll } from "../base/poll.ts";
import type { CliContext } from "../context/context.ts";
import { hasEnded, type RunningNode, tailOfLog } from "./processes.ts";

const POLL_MS = 100;

export interface WaitOptions {
  readonly context: CliContext;
  readonly running: readonly RunningNode[];
  readonly timeoutMs: number;
}

/** Ends a wait at once. Other errors of a check only mean "not yet". */
export class WaitFailed extends CliError {}

/** Polls until `check` returns a value. */
export async function until<T>(
  { context, running, timeoutMs }: WaitOptions,
  what: string,
  check: () => Promise<T | undefined>,
): Promise<T> {
  let problem = "";
  const value = await poll(context, {
    everyMs: POLL_MS,
    deadline: context.now() + timeoutMs,
    interrupted: "",
    ask: () => {
      if (context.signal.aborted) throw new CliError(EXIT.interrupted, "");
      const dead = running.find(hasEnded);
      if (dead !== undefined) {
        throw new CliError(EXIT.failed, `${dead.node.name} has ended:\n${tailOfLog(dead.node)}`);
      }
      problem = "";
      return check().catch((error: unknown) => {
        if (error instanceof WaitFailed) throw error;
        // The timeout's message includes this error.
        if (error instanceof Error) problem = `: ${error.message}`;
        return undefined;
      });
    },
    until: (value) => value !== undefined,
  });
  if (value !== undefined) return value;
  throw new CliError(
    EXIT.notConverged,
    `timed out after ${timeoutMs / 1000} s waiting until ${what}${problem}`,
  );
}
