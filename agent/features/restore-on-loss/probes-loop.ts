/** Repeats the leader's probes, and reports each change of their results. */

import {
  LOSS_PROBES,
  type Probe,
  type ProbeReport,
} from "../../../shared/features/restore-on-loss/probes-topic.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import type { NodeTopics } from "../../session/node-topic.ts";
import { carryOutOrders } from "../../session/orders-loop.ts";

export interface ProbesHost {
  readonly topics: NodeTopics;
  readonly clock: Clock;
  /** Tries once, and never rejects. */
  finds(probe: Probe, signal: AbortSignal): Promise<boolean>;
}

const PAUSE_MS: Readonly<Record<Probe["kind"], number>> = { machine: 1_000, file: 10_000 };
/** A lost packet must not make a machine look dead. */
const MISSES: Readonly<Record<Probe["kind"], number>> = { machine: 3, file: 1 };

export function followProbes(host: ProbesHost, signal: AbortSignal): void {
  const { topics, clock, finds } = host;
  const repeat = async (probe: Probe, end: AbortSignal, report: (row: ProbeReport) => void) => {
    let misses = 0;
    let isFound: boolean | undefined;
    while (!end.aborted) {
      misses = (await finds(probe, end)) ? 0 : misses + 1;
      const isSure = misses === 0 || misses >= MISSES[probe.kind];
      if (isSure && isFound !== (misses === 0)) {
        isFound = misses === 0;
        report({ isFound });
      }
      await sleep(clock, PAUSE_MS[probe.kind], end);
    }
    return { isFound: isFound ?? false };
  };
  carryOutOrders(topics, LOSS_PROBES, repeat, signal);
}
