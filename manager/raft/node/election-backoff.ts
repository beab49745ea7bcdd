/**
 * Gives elections more time after several have had no winner. A vote is sent once it is synced, so
 * with a disk slower than the election timeout, each vote would arrive after its election.
 */
import type { Instant } from "../../../shared/util/clock.ts";

/** Split votes are settled sooner without a wait. */
const QUICK_ELECTIONS = 2;
const FIRST_WAIT_MS = 1_000;
const MAX_WAIT_MS = 8_000;

export class ElectionBackoff {
  #term = 0;
  /** Since the last leader. With pre-vote, a manager that is cut off begins none. */
  #elections = 0;
  #untilMs = 0;

  /** @param lead the leader's raft id, or 0 */
  observe(term: number, lead: number, now: Instant): void {
    if (lead !== 0) {
      this.#elections = 0;
      this.#untilMs = 0;
    } else if (term !== this.#term) {
      const doublings = this.#elections - QUICK_ELECTIONS;
      this.#elections++;
      const waitMs = Math.min(FIRST_WAIT_MS * 2 ** doublings, MAX_WAIT_MS);
      if (doublings >= 0) this.#untilMs = now + waitMs;
    }
    this.#term = term;
  }

  /** True while this manager must not begin the next election. */
  isWaiting(now: Instant): boolean {
    return now < this.#untilMs;
  }
}
