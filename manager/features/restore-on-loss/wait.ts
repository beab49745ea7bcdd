/** Says when the leader stops waiting for a home that is down. */

import type { Instant } from "../../../shared/util/clock.ts";
import { MINUTE_MS } from "../../../shared/util/time-units.ts";

/** Long enough for a reboot. */
export const DEFAULT_WAIT_MS: number = 5 * MINUTE_MS;
/** Without a leader no node can return, so each gets time to find the new one. */
const NEW_LEADER_MS = 10_000;
/** The pauses after failed restores. The last one repeats. */
const RETRIES_MS = [10_000, MINUTE_MS, 5 * MINUTE_MS, 15 * MINUTE_MS, 60 * MINUTE_MS];

export interface Wait {
  /** The longest of the services' `skep.failover`. It is 0 for a node that was removed. */
  readonly waitMs: number;
  readonly downMs: Instant;
  /** When this manager began to lead, or its clock last jumped. */
  readonly leadingSince: Instant;
  /** When another node last reached the machine. The wait begins again then. */
  readonly reachedMs: Instant | undefined;
  /** The other nodes have until then to say whether they reach the machine. */
  readonly answersDueMs: Instant;
  /** When each earlier restore after this loss has failed. */
  readonly failedMs: readonly Instant[];
}

export function endOfWait(wait: Wait, now: Instant): Instant {
  const { waitMs, leadingSince, reachedMs = 0, answersDueMs, failedMs } = wait;
  // An earlier leader's clock may have been ahead.
  const past = (ms: Instant): Instant => (ms > now ? leadingSince : ms);
  const endMs = Math.max(past(wait.downMs), reachedMs) + waitMs;
  // After an outage of the managers, the machine may be booting along with them.
  const hasMissedEnd = leadingSince > endMs + NEW_LEADER_MS && failedMs.length === 0;
  const settledMs = leadingSince + (hasMissedEnd ? waitMs : Math.min(waitMs, NEW_LEADER_MS));
  const pauseMs = RETRIES_MS[Math.min(failedMs.length, RETRIES_MS.length) - 1] ?? 0;
  return Math.max(endMs, settledMs, answersDueMs, ...failedMs.map((ms) => past(ms) + pauseMs));
}
