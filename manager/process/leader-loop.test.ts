/** Tests how a term starts the leader's duties. */

import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../shared/util/logger.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { LoopbackConsensus } from "../raft/host/loopback-consensus.ts";
import { RaftStore } from "../store/store.ts";
import { SERVICE_LABELS } from "./features.ts";
import { followLeadership } from "./leader-loop.ts";

test("many listeners for the end of a leadership cause no leak warning", async () => {
  const clock = new HandClock();
  const consensus = new LoopbackConsensus(new RaftStore({ labels: SERVICE_LABELS, clock }));
  const warnings: string[] = [];
  const warned = (warning: Error): void => void warnings.push(warning.name);
  process.on("warning", warned);
  onTestFinished(() => void process.off("warning", warned));
  let heard = 0;
  const waits = (signal: AbortSignal): void => {
    signal.addEventListener("abort", () => heard++, { once: true });
  };
  followLeadership({
    consensus,
    clock,
    logger: silentLogger,
    before: async () => {},
    duties: Array.from({ length: 30 }, () => waits),
  });
  // By now, Node has printed its warnings.
  await new Promise((resolve) => setImmediate(resolve));
  expect(warnings).toEqual([]);
  consensus.loseLead();
  expect(heard).toBe(30);
});
