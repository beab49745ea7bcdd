/** Sends the agents of a term that has ended to the next leader. */
import type { Clock } from "../../shared/util/clock.ts";
import type { Consensus } from "../raft/consensus.ts";
import { redirectTo } from "./agent-view.ts";
import type { DispatcherSession } from "./session-loop.ts";

/** A handover takes a few round trips. */
const ELECTION_MS = 500;

/**
 * Waits for the election's result. When a term ends, Raft's status still names this manager, and
 * then no one. Agents that have to search greet up to all managers, and do so all at once.
 */
export function redirectToNextLeader(
  { consensus, clock }: { readonly consensus: Consensus; readonly clock: Clock },
  sessions: readonly DispatcherSession[],
): void {
  if (sessions.length === 0) return;
  const send = (): void => {
    timer.cancel();
    watch.close();
    const redirect = redirectTo(consensus, "this manager no longer leads");
    for (const session of sessions) session.redirect(redirect);
  };
  const timer = clock.after(ELECTION_MS, send);
  const { term: ownTerm } = consensus.status();
  const watch = consensus.onStatus(({ leader, term }) => {
    // Without a new term this manager has lost its quorum, and would not hear of an election.
    if (leader !== undefined || term === ownTerm) send();
  });
}
