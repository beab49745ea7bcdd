/** What a site's requests say about its update, as a value and in words. */

/** The answers of a version's own tasks. The errors that an edge makes itself are not among them. */
export interface AnswerCounts {
  readonly answers: number;
  /** The answers with a status from 500 on, except a 503 with `Retry-After`. */
  readonly errors: number;
}

export interface VersionCounts {
  readonly new: AnswerCounts;
  readonly old: AnswerCounts;
}

export interface UpdateRequests extends VersionCounts {
  /**
   * - `not-judged`: one of the versions has no answers to compare.
   * - `suspected`: the update stands still, and both versions get requests until Skep knows more.
   */
  readonly verdict: "not-judged" | "no-worse" | "suspected" | "worse";
}

export const NO_ANSWERS: AnswerCounts = { answers: 0, errors: 0 };

export function errorShareOf({ answers, errors }: AnswerCounts): number {
  return answers === 0 ? 0 : errors / answers;
}

export function sumOfCounts(counts: readonly AnswerCounts[]): AnswerCounts {
  return {
    answers: counts.reduce((sum, { answers }) => sum + answers, 0),
    errors: counts.reduce((sum, { errors }) => sum + errors, 0),
  };
}

/** Like "21%". A rare error does not become "0%". */
export function errorShareText(counts: AnswerCounts): string {
  const percent = 100 * errorShareOf(counts);
  return percent > 0 && percent < 1 ? "under 1%" : `${Math.round(percent)}%`;
}

function countsText(counts: AnswerCounts): string {
  return `${counts.errors} of ${counts.answers} requests (${errorShareText(counts)})`;
}

/** Like "the new version failed 9 of 45 requests (20%), and the version before 0 of 300 requests (0%)". */
export function requestsText({ verdict, new: fresh, old }: UpdateRequests): string {
  if (verdict !== "not-judged")
    return `the new version failed ${countsText(fresh)}, and the version before ${countsText(old)}`;
  const which = fresh.answers === 0 ? "the new version" : "the version before";
  return `not judged, because Skep has seen no answer of ${which}`;
}
