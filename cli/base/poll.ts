/** The CLI's one way to ask again and again. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Instant } from "../../shared/util/clock.ts";
import { CliError, EXIT } from "./exit.ts";

/** A command's context is one. */
export interface Poller {
  readonly now: () => Instant;
  readonly signal?: AbortSignal;
}

/** For a wait that Ctrl-C must not end, such as a clean-up. */
export const UNINTERRUPTED: Poller = { now: () => Date.now() };

export interface Poll<Answer> {
  /** @param round counts from 1 */
  readonly ask: (round: number) => Answer | Promise<Answer>;
  readonly until: (answer: Answer) => boolean;
  /** Gets each answer after which the poll goes on. */
  readonly meanwhile?: (answer: Answer, round: number) => void | Promise<void>;
  /** The pause between two rounds. */
  readonly everyMs: number;
  /** Chooses another pause after an answer. */
  readonly pauseAfter?: (answer: Answer, tookMs: number) => number;
  readonly pausesFirst?: boolean;
  /** The first answer at or after this time is the last. */
  readonly deadline?: Instant | undefined;
  /** True for an answer that is so near the end that the poll goes on after its deadline. */
  readonly outlasts?: (answer: Answer) => boolean;
  readonly maxRounds?: number;
  /** True for an error that may pass. It is not asked in the last round, which throws its error. */
  readonly retries?: (error: unknown) => boolean;
  /** The message for Ctrl-C during a pause. Without one, the command ends in silence. */
  readonly interrupted?: string;
}

/** Returns the last answer: the one that `until` accepts, or the one that the time has ended with. */
export async function poll<Answer>({ now, signal }: Poller, how: Poll<Answer>): Promise<Answer> {
  const { deadline, pauseAfter, interrupted } = how;
  const pause = (ms: number): Promise<void> =>
    sleep(ms, undefined, { signal }).catch((error: unknown) => {
      throw interrupted === undefined ? error : new CliError(EXIT.interrupted, interrupted);
    });
  const isLast = (round: number): boolean =>
    round === how.maxRounds || (deadline !== undefined && now() >= deadline);
  if (how.pausesFirst) await pause(how.everyMs);
  for (let round = 1; ; round++) {
    const began = pauseAfter === undefined ? 0 : now();
    let answer: Answer;
    try {
      answer = await how.ask(round);
    } catch (error) {
      if (how.retries === undefined || isLast(round) || !how.retries(error)) throw error;
      await pause(how.everyMs);
      continue;
    }
    if (how.until(answer) || (isLast(round) && !how.outlasts?.(answer))) return answer;
    await how.meanwhile?.(answer, round);
    await pause(pauseAfter?.(answer, now() - began) ?? how.everyMs);
  }
}
