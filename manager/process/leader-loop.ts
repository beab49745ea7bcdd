/** Runs the leader's duties, once this manager has applied what earlier leaders committed. */
import { setMaxListeners } from "node:events";
import { sleep } from "../../shared/node/sleep.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Consensus, Leadership } from "../raft/consensus.ts";

/** Runs until the signal aborts. */
export type LeaderDuty = (signal: AbortSignal) => void;

export interface LeaderLoopOptions {
  readonly consensus: Consensus;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Repeats until it succeeds, before any duty starts. */
  readonly before: (signal: AbortSignal) => Promise<void>;
  readonly duties: readonly LeaderDuty[];
}

const RETRY_MS = 500;

export function followLeadership(options: LeaderLoopOptions): { close(): void } {
  const { consensus } = options;
  const take = (leadership: Leadership | undefined): void => {
    if (leadership !== undefined) void lead(options, leadership);
  };
  take(consensus.leadership());
  return consensus.onLeadership(take);
}

async function lead(options: LeaderLoopOptions, leadership: Leadership): Promise<void> {
  const { logger, clock, before, duties } = options;
  const { term, signal } = leadership;
  // Prevents Node's leak warning: many duties and writes listen.
  setMaxListeners(0, signal);
  logger.info({ term }, "this manager leads");
  signal.addEventListener("abort", () => logger.info({ term }, "this manager no longer leads"), {
    once: true,
  });
  while (!signal.aborted) {
    try {
      await before(signal);
      break;
    } catch (error) {
      logger.warn({ term, err: messageOf(error) }, "cannot start to lead yet, trying again");
      await sleep(clock, RETRY_MS, signal);
    }
  }
  for (const duty of duties) {
    if (signal.aborted) return;
    duty(signal);
  }
}
