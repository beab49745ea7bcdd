/** A server that answers one question of a load signal, again and again. */

import type { Load } from "../../features/autoscale/signals-topic.ts";
import type { Instant } from "../../util/clock.ts";

export interface Source {
  /** Rejects with an error whose message is for the service's user. */
  ask(signal: AbortSignal, now: Instant): Promise<Load>;
  close(): void;
}

/** A server must not fill the memory of the leader or of skepd. */
export const MAX_ANSWER_BYTES: number = 4 << 20;
