import { expect, test } from "vitest";
import { silentLogger } from "../../shared/util/logger.ts";
import { storeForTest } from "../store/testing.ts";
import { NodeWatch, SWEEP_MS } from "./node-watch-driver.ts";

/** Returns when a node without a session is down, if the first sweeps have these gaps. */
function downAfter(gapsMs: readonly number[]): number {
  let [now, downAt] = [0, 0];
  const reports = { node: () => (downAt ||= now) };
  const clock = { now: () => now };
  const watch = new NodeWatch({ ...storeForTest(), clock, reports, logger: silentLogger });
  const session = { nodeId: "worker", id: "session" };
  watch.connected(session);
  watch.disconnected(session);
  for (const gapMs of [...gapsMs, ...Array(100).fill(SWEEP_MS)]) {
    now += gapMs;
    watch.sweep(() => {});
  }
  return downAt;
}

test("a leader that is busy again and again declares no node down before it could return", () => {
  expect(downAfter([])).toBe(3_000);
  expect(downAfter(Array(10).fill(4_000))).toBe(46_000);
});
