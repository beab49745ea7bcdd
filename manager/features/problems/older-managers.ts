/** Makes the leader's ledger fit for a follower of 0.5.0, during an upgrade. */

import { PROBLEM_KINDS, type Problem } from "../../../shared/domain/verdict/problem.ts";
import type { Ledger } from "./ledger.ts";

/** New kinds are added at the end of the list. */
const KINDS_OF_LEVEL_5 = PROBLEM_KINDS.slice(0, PROBLEM_KINDS.indexOf("lost-rules") + 1);

/**
 * Such a manager would show the title of an unknown kind to every team, and leave it out of its
 * metric. It tells no team the words of `mixed-versions`, so that kind stands in.
 */
export function forLevel5(ledger: Ledger): Ledger {
  const withKnownKind = (problem: Problem): Problem =>
    KINDS_OF_LEVEL_5.includes(problem.kind) ? problem : { ...problem, kind: "mixed-versions" };
  return {
    ...ledger,
    open: ledger.open.map((entry) => ({ ...entry, problem: withKnownKind(entry.problem) })),
    ended: ledger.ended.map(withKnownKind),
  };
}
