/** Asks a manager questions, this one or another, with a limit on each wait. */

import { untilAborted } from "../../shared/node/until-aborted.ts";
import { bounded } from "../../shared/node/with-timeout.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { RaftMember } from "../raft/consensus.ts";
import type { Answer, Question, RepairRequest, RepairResult } from "./messages.ts";

/** Takes one question at a time. */
export type Ask = (question: Question) => Promise<Answer>;

export interface Managers {
  /** The caller must abort the signal when it is done. That ends the examination. */
  examine(member: RaftMember, signal: AbortSignal): Ask;
  repair(member: RaftMember, request: RepairRequest, signal: AbortSignal): Promise<RepairResult>;
}

/** The other managers note every change while they wait for this answer. */
const HOLD_MS = 5_000;
/** Enough to hash millions of tasks on a busy manager. */
export const ANSWER_MS = 120_000;

export function inTime(ask: Ask, clock: Clock, signal: AbortSignal): Ask {
  return (question) => {
    const ms = question.hold || question.report || question.handOverTo ? HOLD_MS : ANSWER_MS;
    const late = (): unknown =>
      signal.aborted
        ? signal.reason
        : new ClusterError("UNAVAILABLE", `no answer within ${ms / 1000} s`);
    return bounded(clock, ms, signal, (limit) => untilAborted(ask(question), limit, late));
  };
}

export async function* partsOf(ask: Ask, question: Question): AsyncGenerator<Answer> {
  let answer = await ask(question);
  for (; answer.more; answer = await ask({ more: true })) yield answer;
  yield answer;
}
