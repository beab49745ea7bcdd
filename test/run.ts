/**
 * `npm test` builds, and runs the tests that need only Node and take a few minutes together.
 * `npm test -- PATH…` runs every test of the chosen files, long ones too. See runner/README.md.
 */
import { writeFileSync } from "node:fs";
import { chosenLanes, EARLY_LANES } from "./runner/batches.ts";
import { Queue } from "./runner/queue.ts";
import { type RunReport, strayError } from "./runner/report.ts";
import {
  conclude,
  DURATIONS,
  filesOf,
  prepareDebian,
  runHere,
  runTests,
  say,
} from "./runner/vitest-driver.ts";

async function buildAndTest(paths: readonly string[]): Promise<RunReport> {
  if ((await runHere(["npm", "run", "--silent", "build"])) !== 0) {
    return strayError("the build failed");
  }
  if (paths.length === 0) return runTests(EARLY_LANES);
  process.env["SKEP_TEST_LONG"] ??= "1";
  const files = await filesOf("integration", paths);
  const queue = new Queue(files, DURATIONS);
  if (files.length === 0) return runTests(chosenLanes(paths, queue, false));
  say("preparing the Debian in which integration tests run");
  const debian = prepareDebian();
  return runTests(chosenLanes(paths, queue, await debian), debian);
}

const report = await buildAndTest(process.argv.slice(2));
// `npm run verify` reads this report.
const file = process.env["SKEP_TEST_REPORT"];
if (file !== undefined) writeFileSync(file, JSON.stringify(report));
conclude(report);
