/**
 * A change that works but is probably a mistake is *guarded*. The query parameter `guard` says
 * what the leader does with it. Without that, the leader goes on and warns.
 */

import { ClusterError, type ErrorCode } from "../../util/errors.ts";
import { joinSentences, type Sentence, sentenceText } from "../../util/sentence.ts";

export const GUARD_PARAMETER = "guard";
export const GUARD_LEVEL = 5;
export const GUARDS = ["refuse", "accept"] as const;
export type Guard = (typeof GUARDS)[number];

export function guardRefusal(
  doubts: readonly Sentence[],
  code: ErrorCode = "FAILED_PRECONDITION",
): ClusterError {
  const lines = ["nothing was changed, because of what would follow:", ...doubts];
  const reason = { kind: "guarded", doubts: doubts.map(sentenceText) } as const;
  return new ClusterError(code, joinSentences(lines, "\n  "), { reason });
}

/** An error's text must fit into the headers of gRPC. */
const MAX_DOUBTS = 5;

/** Returns the doubts as warnings, or throws if the request asks for a refusal. */
export function passGuard(
  doubts: readonly Sentence[],
  guard: Guard | undefined,
): readonly Sentence[] {
  if (guard === "refuse" && doubts.length > 0) throw guardRefusal(doubts.slice(0, MAX_DOUBTS));
  return doubts;
}
