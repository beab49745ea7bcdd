/** Addresses, names and backends never leak. */
import { expect, test } from "vitest";
import { LONG } from "../lib/later.ts";
import { NetworkChurn } from "./network-churn.ts";
import { testSeeds } from "./seeds.ts";

async function expectClean(seed: number, tasks: number): Promise<void> {
  const { violation, trace, made } = await new NetworkChurn({ seed, tasks }).run();
  expect(violation && [...trace, violation.message].join("\n")).toBeUndefined();
  expect(made).toBeGreaterThanOrEqual(tasks);
}

/** `npm run scenario -- sim-churn` plays 10,000. */
const MANY = Number(process.env["CHURN_TASKS"] ?? 1_200);

test("many tasks share a /24 across leader changes, restarts and network cuts", {
  ...LONG,
  timeout: 1_200_000,
}, async () => {
  await expectClean(1, MANY);
});

const SEEDS = { early: [2], later: [4, 5] };

testSeeds("500 tasks share a /24 despite faults, seed %i", SEEDS, async (seed) => {
  await expectClean(seed, 500);
});
