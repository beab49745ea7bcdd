/** The count follows demand alone, whatever the program does, and a database keeps its room. */
import { expect } from "vitest";
import { playDemand } from "../features/autoscale/demand.ts";
import { PEAK_S } from "../features/autoscale/programs.ts";
import { testSeeds } from "./seeds.ts";

/** The node is drained for ten of these. */
const MAX_DOWN_S = 15;

testSeeds(
  "replicas follow demand, seed %i",
  { early: [1], later: [2, 3, 4, 5, 117] },
  async (seed) => {
    const { outcomes, longestDownS } = await playDemand(seed);
    expect(longestDownS, "the database has lost its room").toBeLessThanOrEqual(MAX_DOWN_S);
    for (const { program, load, loadAt, seconds, lostJobs } of outcomes) {
      const counts = seconds.map(({ count }) => count);
      const steps = counts.flatMap((count, s) => (count === counts[s - 1] ? [] : `${s}s:${count}`));
      const { need, serving } = seconds[PEAK_S];
      const story = `${program} under the load ${load}, which needs ${need}: ${steps.join(" ")}`;
      // A worker that goes from a slow start straight into a job counts fully only after ten minutes,
      // which the peak does not last. Until then each job must have a worker, and one must be spare.
      const least = program === "slow worker" ? Math.min(need, loadAt(PEAK_S) + 1) : need;
      expect.soft(Math.max(...counts), story).toBeLessThanOrEqual(need);
      expect.soft(serving, story).toBeGreaterThanOrEqual(least);
      expect.soft(counts.at(-1), story).toBe(1);
      expect.soft(lostJobs, story).toBe(0);
    }
  },
);
