/** Asks the nodes all that a write needs to know, side by side and under one deadline. */

import { untilAborted } from "../../shared/node/until-aborted.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { Inquiry, Question } from "./inquiry.ts";

/** Leaves a request of 20 s the time for its commit. */
const INQUIRY_TIMEOUT_MS = 17_000;
/** An answer may lead to further questions, and the store may change between two runs. */
const MAX_RUNS = 16;

interface Asked {
  readonly question: Question<unknown>;
  readonly answered: Promise<void>;
  answer?: { readonly value: unknown };
}

/**
 * A run goes on past an open question as if the node were silent, and so meets all others. Its
 * result and its error are then discarded. After the deadline they count, unless it would store
 * something.
 * @param write must call `requireAnswers` as the last step of its transaction
 */
export async function withAnswers<R>(
  signal: AbortSignal,
  write: (inquiry: Inquiry, requireAnswers: (hasChanges: boolean) => void) => Promise<R>,
  timeoutMs: number = INQUIRY_TIMEOUT_MS,
): Promise<R> {
  const asked = new Map<string, Asked>();
  const forget: Inquiry["forget"] = (isOutdated) => {
    for (const [id, { question }] of asked) if (isOutdated(question)) asked.delete(id);
  };
  let deadline: AbortSignal | undefined;
  for (let run = 1; ; run++) {
    const open = new Map<string, Question<unknown>>();
    const isLate = deadline?.aborted === true;
    const answer = <Answer>(question: Question<Answer>): Answer => {
      const id = `${question.kind} ${question.key}`;
      const known = asked.get(id)?.answer;
      if (known === undefined && run < MAX_RUNS) open.set(id, question);
      return known === undefined ? question.silence : (known.value as Answer);
    };
    const requireAnswers = (hasChanges: boolean): void => {
      if (open.size > 0 && (hasChanges || !isLate)) throw timeOut();
    };
    try {
      return await write({ answer, forget }, requireAnswers);
    } catch (error) {
      if (open.size === 0 || isLate) throw error;
    }
    deadline ??= withTimeout(signal, timeoutMs);
    await askAll(asked, open, deadline);
    if (signal.aborted) throw timeOut();
  }
}

function timeOut(): ClusterError {
  const silent = "the nodes did not say in time what their volumes and images hold";
  return new ClusterError("UNAVAILABLE", `nothing was changed, because ${silent}. Try again`);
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
