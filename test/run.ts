/**
 * `npm test` builds, and runs the tests that need only Node and take a few minutes together.
 * `npm test -- PATH…` runs every test of the chosen files. See runner/README.md.
 */
import { writeFileSync } from "node:fs";
import { chosenLanes, EARLY_LANES } from "./runner/batches.ts";
import { type RunReport, strayError } from "./runner/report.ts";
import {
  choosesIntegrationTests,
  conclude,
  prepareDebian,
  runHere,
  runTests,
  say,
} from "./runner/vitest-driver.ts";

async function buildAndTest(paths: readonly string[]): Promise<RunReport> {
  if ((await runHere(["npm", "run", "--silent", "build"])) !== 0) {
    return strayError("the build failed");
  }
  if (paths.length === 0) return runTests(EARLY_LANES, false);
  if (!choosesIntegrationTests(paths)) return runTests(chosenLanes(paths, false), false);
  say("preparing the Debian in which integration tests run");
  return runTests(chosenLanes(paths, true), await prepareDebian());
}

const report = await buildAndTest(process.argv.slice(2));
// `npm run verify` reads this report.
const file = process.env["SKEP_TEST_REPORT"];
if (file !== undefined) writeFileSync(file, JSON.stringify(report));
conclude(report);
