/** A restart of skepd replaces no task. */
import { expect } from "vitest";
import { testSeeds } from "./seeds.ts";
import { simulate } from "./simulation.ts";

const FAULTS = ["agent-restart", "agent-restart", "kill-leader", "transfer"];
const SEEDS = { early: [1], later: [2] };

testSeeds("a node whose agent restarts is never down, seed %i", SEEDS, async (seed) => {
  const ends = new Map<string, number>();
  const { violation, trace } = await simulate({
    seed,
    faults: FAULTS,
    faultsMs: 60_000,
    faultEveryMs: 2_000,
    managers: 3,
    workers: 3,
    onChanges: ({ changes }) => {
      for (const change of changes) {
        if (change.table !== "node" || change.kind !== "update") continue;
        const [from, to] = [change.before.status.state, change.after.status.state];
        if (from === "disconnected" && to !== from) ends.set(to, (ends.get(to) ?? 0) + 1);
      }
    },
  });
  expect(violation && [...trace, violation.message].join("\n")).toBeUndefined();
  expect([...ends.keys()]).toEqual(["ready"]);
  expect(ends.get("ready")).toBeGreaterThan(5);
});
