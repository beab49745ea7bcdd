/** Has the nodes try their tunnels, and waits a limited time for their reports. */
import {
  TRIAL_MS,
  type TrialOrder,
  type TrialReport,
  TUNNEL_TRIALS,
} from "../../../shared/features/encryption/trial-topic.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { cached } from "../../../shared/util/cached.ts";
import { type NodeId, newId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import type { DutyView } from "../../topics/duty-views.ts";
import type { TrialReports } from "./obstacles.ts";

type Orders = ReadonlyMap<NodeId, TrialOrder>;
type RunTrials = (orders: Orders, signal: AbortSignal) => Promise<TrialReports>;

export const TRIALS: DutyView<RunTrials> = { name: "tunnel-trials" };

const ANSWER_MS = TRIAL_MS + 7_000;
const LOOK_AGAIN_MS = 50;

export function offerTrials({ topics, views, clock, rng }: ActingPorts, term: AbortSignal): void {
  const topic = topics.open(TUNNEL_TRIALS, () => {});
  const running = new Map<string, Orders>();
  const send = (): void => {
    const byNode = new Map<NodeId, Map<string, TrialOrder>>();
    for (const [key, orders] of running) {
      for (const [nodeId, order] of orders) cached(byNode, nodeId, () => new Map()).set(key, order);
    }
    if (!term.aborted) topic.order(byNode);
  };
  const run: RunTrials = async (orders, signal) => {
    const key = newId<string>(rng);
    const reports = new Map<NodeId, TrialReport | undefined>();
    const endMs = clock.now() + ANSWER_MS;
    running.set(key, orders);
    send();
    do {
      await sleep(clock, LOOK_AGAIN_MS, signal);
      for (const id of orders.keys())
        reports.set(id, reports.get(id) ?? topic.reportsOf(id)?.get(key));
    } while (
      [...reports.values()].includes(undefined) &&
      clock.now() < endMs &&
      !signal.aborted &&
      !term.aborted
    );
    running.delete(key);
    send();
    return reports;
  };
  views.publish(TRIALS, run, term);
}
