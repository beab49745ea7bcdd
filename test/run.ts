/**
 * `npm test` builds, and runs the tests that need only Node and take a few minutes together.
 * `npm test -- --simulations` adds the simulations.
 * `npm test -- PATH…` runs every test of the chosen files, long ones too. See runner/README.md.
 */
import { writeFileSync } from "node:fs";
import { chosenLanes, earlyLanes, WITH_SIMULATIONS } from "./runner/batches.ts";
import { Queue } from "./runner/queue.ts";
import { hasFailure, type RunReport } from "./runner/report.ts";
import {
  conclude,
  ensureBuild,
  filesOf,
  LONG_DURATIONS,
  prepareDebian,
  runTests,
  say,
} from "./runner/vitest-driver.ts";

async function buildAndTest(args: readonly string[]): Promise<RunReport> {
  const build = await ensureBuild();
  if (hasFailure(build)) return build;
  const paths = args.filter((one) => one !== WITH_SIMULATIONS);
  if (args.length === 0)
    say(`the simulations are left to verify, or to npm test -- ${WITH_SIMULATIONS}`);
  if (paths.length === 0) return runTests(earlyLanes(args.length > 0));
  process.env["SKEP_TEST_LONG"] ??= "1";
  const files = await filesOf("integration", paths);
  const queue = new Queue(files, LONG_DURATIONS);
  if (files.length === 0) return runTests(chosenLanes(paths, queue, false));
  say("preparing the Debian in which integration tests run");
  const debian = prepareDebian();
  return runTests(chosenLanes(paths, queue, await debian), debian);
}

const report = await buildAndTest(process.argv.slice(2));
// `npm run verify` and `npm run check` read this report.
const file = process.env["SKEP_TEST_REPORT"];
if (file !== undefined) writeFileSync(file, JSON.stringify(report));
conclude(report);
