/** Runs a probe's rounds: slowly at rest, and quickly while a doubt needs settling. */
import type { ProbeResult } from "../../../../shared/domain/verdict/probe-topic.ts";
import { sleep, sleepUntilTick } from "../../../../shared/node/sleep.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { CapabilityNode } from "../../../capability/capability.ts";
import type { Probe } from "../../../capability/probe.ts";

export interface Rounds {
  round(): Promise<ReadonlyMap<string, ProbeResult>>;
  readonly isUndecided: boolean;
}

const ROUND_MS = 10_000;
const SOON_MS = 2_000;
/** A restarted skepd takes about this long to find its networks and containers again. */
const START_MS = 5_000;

/** Runs until the signal aborts. If rounds keep failing, the leader misses their reports. */
export async function runRounds(
  { clock, logger, signal }: Pick<CapabilityNode, "clock" | "logger" | "signal">,
  rounds: Rounds,
  probe: Pick<Probe, "report">,
): Promise<void> {
  await sleep(clock, START_MS, signal);
  for (let isFirst = true; !signal.aborted; isFirst = false) {
    const next = sleepUntilTick(clock, ROUND_MS, signal);
    try {
      const results = await rounds.round();
      // The leader keeps what the last skepd has found until the first report.
      if (!(isFirst && rounds.isUndecided)) probe.report(results);
    } catch (error) {
      if (!signal.aborted) logger.warn({ err: messageOf(error) }, "could not probe the networks");
    }
    await (rounds.isUndecided ? sleep(clock, SOON_MS, signal) : next);
  }
}
