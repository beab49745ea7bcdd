/** How a client's write asks nodes. No transaction may wait, so it runs again with their answers. */

import type { DutyView, ViewReader } from "../topics/duty-views.ts";

export interface Question<Answer> {
  /** The write runs again as soon as all of its questions of one kind have their answers. */
  readonly kind: string;
  /** A request asks each question once. */
  readonly key: string;
  /** Has a time limit of its own, after which it resolves as for a silent node. */
  readonly ask: (signal: AbortSignal) => Promise<Answer>;
  /** Stands for the answer until that has come. */
  readonly silence: Answer;
}

export interface Inquiry {
  answer<Answer>(question: Question<Answer>): Answer;
  /** Has these questions asked again. */
  forget(isOutdated: (question: Question<unknown>) => boolean): void;
}

/** Only a client's write has this view. */
export const INQUIRY: DutyView<Inquiry> = { name: "inquiry" };

export function answerTo<Answer>(views: ViewReader, question: Question<Answer>): Answer {
  const inquiry = views.read(INQUIRY);
  return inquiry === undefined ? question.silence : inquiry.answer(question);
}
