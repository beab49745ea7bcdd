/** How a feature reads the list of problems. */

import type { Problem, ProblemList } from "../../shared/domain/verdict/problem.ts";
import type { Verdict } from "../../shared/domain/verdict/verdict.ts";
import type { Subscription } from "../store/types.ts";
import type { DutyView } from "../topics/duty-views.ts";

/** Every manager has one, also a follower and a manager without a quorum. */
export interface ProblemSource {
  list(): ProblemList;
  /** The last problems that have ended, each as it was at its end. */
  ended(): readonly Problem[];
  /** Of all services, from this manager's store as it is now. */
  verdicts(): readonly Verdict[];
  /**
   * False for some seconds after a start and around an election. The list may then lack a problem,
   * or hold one that has healed.
   */
  isSettled(): boolean;
  /** True if a write has been pending on this manager for longer than a client waits. */
  isStalled(): boolean;
  /** Calls the listener after each change of the list or of `isSettled`. It must not throw. */
  onChange(listener: () => void): Subscription;
}

/** For the actions of other features. */
export const PROBLEM_SOURCE: DutyView<ProblemSource> = { name: "problem source" };
