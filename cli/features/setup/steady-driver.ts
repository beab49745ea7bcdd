/** Waits until a cluster is well again after a step, and stays so. */
import { poll } from "../../base/poll.ts";
import type { CliContext } from "../../context/context.ts";

const POLL_MS = 1_000;

interface Steadying<Seen> {
  readonly steadyMs: number;
  readonly timeoutMs: number;
  readonly look: () => Promise<Seen>;
  readonly show: (text: string) => void;
}

interface Troubled {
  /** A final trouble does not pass, and ends the wait at once. */
  readonly trouble: { readonly text: string; readonly isFinal?: boolean } | undefined;
}

/** Returns the last look. It has a trouble unless there was none for `steadyMs`. */
export function awaitSteady<Seen extends Troubled>(
  context: CliContext,
  { steadyMs, timeoutMs, look, show }: Steadying<Seen>,
): Promise<Seen> {
  let troubleAt = context.now();
  return poll(context, {
    everyMs: POLL_MS,
    deadline: troubleAt + timeoutMs,
    ask: look,
    until: ({ trouble }) =>
      trouble === undefined ? context.now() - troubleAt >= steadyMs : trouble.isFinal === true,
    outlasts: ({ trouble }) => trouble === undefined,
    meanwhile: ({ trouble }) => {
      if (trouble === undefined) return;
      troubleAt = context.now();
      show(trouble.text);
    },
  });
}
