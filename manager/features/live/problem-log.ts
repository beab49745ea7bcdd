/** Remembers the problems of the past week, for the timeline. */

import type { Problem } from "../../../shared/domain/verdict/problem.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { problemsFor } from "../access/reads/own-problems.ts";
import type { Rights } from "../access/rights.ts";

const MAX_KEPT = 2_000;
const MAX_SHOWN = 200;

export class ProblemLog {
  readonly #ended = new Map<string, Problem>();
  #open: readonly Problem[] = [];

  /** Adds a problem that has ended. */
  put(problem: Problem): void {
    this.#ended.set(problem.id, problem);
    const [oldest] = this.#ended.keys();
    if (oldest !== undefined && this.#ended.size > MAX_KEPT) this.#ended.delete(oldest);
  }

  /**
   * Returns the problems whose end is new. One that left the list without the leader's word, such
   * as a lost quorum, ends at `atMs`.
   * @param ended the last ends that the leader has recorded
   */
  follow(open: readonly Problem[], ended: readonly Problem[], atMs: Instant): readonly Problem[] {
    const known = new Set([...open, ...ended].map(({ id }) => id));
    const left = this.#open
      .filter(({ id }) => !known.has(id))
      .map((problem) => ({ ...problem, endedMs: Math.max(atMs, problem.startedMs) }));
    const news = [...ended, ...left].filter(
      ({ id, endedMs }) => this.#ended.get(id)?.endedMs !== endedMs,
    );
    for (const problem of news) this.put(problem);
    for (const { id } of open) this.#ended.delete(id);
    this.#open = open;
    return news;
  }

  /** Returns the problems that overlap the range, oldest first. Of too many, the last to end stay. */
  between(fromMs: Instant, toMs: Instant, rights?: Rights): readonly Problem[] {
    const all = [...this.#ended.values(), ...this.#open];
    return (rights === undefined ? all : problemsFor(rights, all))
      .filter(({ startedMs, endedMs = toMs }) => startedMs <= toMs && endedMs >= fromMs)
      .slice(-MAX_SHOWN)
      .sort((a, b) => a.startedMs - b.startedMs);
  }
}
