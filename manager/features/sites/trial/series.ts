/** Keeps the last minutes in which a version or a task has answered requests. */

import {
  type AnswerCounts,
  errorShareOf,
  NO_ANSWERS,
  sumOfCounts,
} from "../../../../shared/domain/specs/update-requests.ts";
import type { Instant } from "../../../../shared/util/clock.ts";

interface Bucket extends AnswerCounts {
  readonly atMs: Instant;
}

const BUCKET_MS = 5_000;
/** Fewer answers would make a single error look like a bad time. */
const MIN_ANSWERS = 20;

export class Series {
  /** Oldest first. A time without answers has no bucket. */
  #buckets: Bucket[] = [];
  readonly #maxBuckets: number;

  constructor(keptMs: number) {
    this.#maxBuckets = keptMs / BUCKET_MS;
  }

  add(counts: AnswerCounts, now: Instant): void {
    if (counts.answers === 0) return;
    const atMs = now - (now % BUCKET_MS);
    const open = this.lastMs === atMs ? this.#buckets.pop() : undefined;
    this.#buckets.push({ atMs, ...sumOfCounts([open ?? NO_ANSWERS, counts]) });
    if (this.#buckets.length > this.#maxBuckets) this.#buckets.shift();
  }

  get lastMs(): Instant {
    return this.#buckets.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY;
  }

  get all(): AnswerCounts {
    return sumOfCounts(this.#buckets);
  }

  since(sinceMs: Instant): AnswerCounts {
    return sumOfCounts(this.#buckets.filter(({ atMs }) => atMs >= sinceMs));
  }

  /** Returns the newest buckets that together have so many answers. */
  latest(answers: number): AnswerCounts {
    return latestOf(this.#buckets, answers);
  }

  /** Errors come in bursts, so a version that is alone must be worse than the last one's worst. */
  get worst(): AnswerCounts {
    const spans = this.#buckets.map((_, at) =>
      latestOf(this.#buckets.slice(0, at + 1), MIN_ANSWERS),
    );
    return spans
      .filter(({ answers }) => answers >= MIN_ANSWERS)
      .reduce((a, b) => (errorShareOf(b) > errorShareOf(a) ? b : a), this.all);
  }
}

/** Adds the newest counts up, until they have so many answers. */
export function latestOf(counts: readonly AnswerCounts[], answers: number): AnswerCounts {
  let sum = NO_ANSWERS;
  for (let at = counts.length - 1; at >= 0 && sum.answers < answers; at--)
    sum = sumOfCounts([sum, counts[at] ?? NO_ANSWERS]);
  return sum;
}
