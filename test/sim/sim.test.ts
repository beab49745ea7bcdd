/** A fixed set of seeds, which must be reproducible. `npm run scenario -- sim --forever` continues. */
import { describe, expect, test } from "vitest";
import { testSeeds } from "./seeds.ts";
import { simulate } from "./simulation.ts";

/**
 * Seeds that once failed. Changes to the simulation change their runs, so each bug has its own test
 * too.
 */
const SEEDS_OF_BUGS: readonly (readonly [number, string])[] = [
  [53, "a disk failure during a snapshot's verification loses no data"],
  [3, "the last tasks of a removed service do not block the scheduler"],
  [35, "a restarted agent learns of a start that its predecessor requested"],
  [39, "entries after a snapshot do not overtake it on a slow disk"],
  [59, "a delayed task starts although the last leader's clock was an hour ahead"],
  [1188, "a delayed task starts although the leader's clock is changed"],
  [2450, "a global service's delayed task starts although the clock is changed"],
  [3881, "a restarted manager does not trust a batch whose sync failed"],
  [2467, "a join interrupted by the leader's death leaves no unused member"],
];

async function expectSafe(seed: number): Promise<void> {
  const { violation, trace, undecided } = await simulate({ seed });
  const story = violation && [
    ...trace,
    violation.message,
    `npm run scenario -- sim --seed ${seed}`,
  ];
  expect(story?.join("\n")).toBeUndefined();
  expect(undecided).toBe(false);
}

test.each(SEEDS_OF_BUGS)("seed %i: %s", (seed) => expectSafe(seed));

describe("keeps all guarantees", () => {
  testSeeds("for five seeds from %i", { early: [1], later: [6, 11, 21] }, async (first) => {
    for (let seed = first; seed < first + 5; seed++) {
      await expectSafe(seed);
    }
  });
});

test("the same seed gives the same trace, another seed another", async () => {
  const hashes: string[] = [];
  for (const seed of [7, 7, 8]) hashes.push((await simulate({ seed })).traceHash);
  expect(hashes[0]).toBe(hashes[1]);
  expect(hashes[0]).not.toBe(hashes[2]);
});
