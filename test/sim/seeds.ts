/** Declares a test for each seed, and divides the seeds between CI and the release check. */
import { test } from "vitest";
import { LONG } from "../lib/later.ts";

export interface Seeds {
  /** `npm run verify` plays these. */
  readonly early: readonly number[];
  /** `npm run release-check` plays these too. */
  readonly later: readonly number[];
}

/** `npm run scenario -- sim-tests` sets them. */
const CHOSEN = process.env["SIM_SEEDS"]?.split(",").map(Number);

/** @param name has `%i` where the seed goes */
export function testSeeds(name: string, seeds: Seeds, play: (seed: number) => Promise<void>): void {
  test.each(CHOSEN ?? seeds.early)(name, play);
  test.each(CHOSEN ? [] : seeds.later)(name, LONG, play);
}
