/** Asks the nodes all that a write needs to know, side by side and under one deadline. */

import { untilAborted } from "../../shared/node/until-aborted.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { Inquiry, Question } from "./inquiry.ts";

/** Leaves a request of 20 s the time for its commit. */
export const INQUIRY_TIMEOUT_MS = 17_000;
/** An answer may lead to further questions, and the store may change between two runs. */
const MAX_RUNS = 16;

interface Asked {
  readonly question: Question<unknown>;
  readonly answered: Promise<void>;
  answer?: { readonly value: unknown };
}

class Unanswered extends Error {}

/**
 * A run goes on past an open question as if the node were silent, and so meets all others. Its
 * result and its error are then discarded.
 * @param write must call `requireAnswers` as the last step of its transaction
 */
export async function withAnswers<R>(
  signal: AbortSignal,
  write: (inquiry: Inquiry, requireAnswers: () => void) => Promise<R>,
  timeoutMs: number = INQUIRY_TIMEOUT_MS,
): Promise<R> {
  const asked = new Map<string, Asked>();
  const forget: Inquiry["forget"] = (isOutdated) => {
    for (const [id, { question }] of asked) if (isOutdated(question)) asked.delete(id);
  };
  const ended = new AbortController();
  let deadline: AbortSignal | undefined;
  try {
    for (let run = 1; ; run++) {
      const open = new Map<string, Question<unknown>>();
      const isLast = run === MAX_RUNS || deadline?.aborted === true;
      const answer = <Answer>(question: Question<Answer>): Answer => {
        const id = `${question.kind} ${question.key}`;
        const known = asked.get(id)?.answer;
        if (known === undefined && !isLast) open.set(id, question);
        return known === undefined ? question.silence : (known.value as Answer);
      };
      try {
        return await write({ answer, forget }, () => {
          if (open.size > 0) throw new Unanswered();
        });
      } catch (error) {
        if (open.size === 0) throw error;
      }
      deadline ??= withTimeout(AbortSignal.any([signal, ended.signal]), timeoutMs);
      await askAll(asked, open, deadline);
      if (signal.aborted) {
        const message = "nothing was changed: the nodes did not answer in time. Try again";
        throw new ClusterError("UNAVAILABLE", message);
      }
    }
  } finally {
    if (deadline !== undefined) ended.abort();
  }
}

/** Resolves when the questions of one kind have their answers, which may make the others needless. */
async function askAll(
  asked: Map<string, Asked>,
  open: ReadonlyMap<string, Question<unknown>>,
  deadline: AbortSignal,
): Promise<void> {
  const awaited = Array.from(open, ([id, question]) => {
    const one: Asked = asked.get(id) ?? {
      question,
      answered: question.ask(deadline).then((value) => {
        // What a question returns after it was cut off is no answer.
        if (!deadline.aborted) one.answer = { value };
      }),
    };
    asked.set(id, one);
    return one;
  });
  const kinds = Map.groupBy(awaited, ({ question }) => question.kind).values();
  const first = Promise.race(kinds.map((all) => Promise.all(all.map(({ answered }) => answered))));
  await untilAborted(first, deadline).catch((error: unknown) => {
    if (!deadline.aborted) throw error;
  });
}
