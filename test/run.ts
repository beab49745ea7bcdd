/**
 * `npm test` builds, and runs the quick tests that need only Node.
 * `npm test -- --simulations` adds the simulations and the other slow files.
 * `npm test -- PATH…` runs every test of the chosen files, long ones too. See runner/README.md.
 */
import { writeFileSync } from "node:fs";
import { IS_LONG } from "./lib/later.ts";
import { chosenLanes, earlyLanes, WITH_SIMULATIONS } from "./runner/batches.ts";
import { Queue } from "./runner/queue.ts";
import { hasFailure, type RunReport } from "./runner/report.ts";
import { unitDurations } from "./runner/slow-files.ts";
import {
  conclude,
  ensureBuild,
  filesOf,
  LONG_DURATIONS,
  prepareDebian,
  runTests,
  STOP,
  say,
  writeDurations,
} from "./runner/vitest-driver.ts";

function runQuickTests(): Promise<RunReport> {
  say(`the simulations and other slow files are left to npm test -- ${WITH_SIMULATIONS}`);
  return runTests(earlyLanes(false));
}

async function runEarlyTests(): Promise<RunReport> {
  const report = await runTests(earlyLanes(true));
  // A stopped run lacks files, and the long forms take longer than those of a plain `npm test`.
  if (STOP.isAsked || hasFailure(report) || IS_LONG) return report;
  writeDurations("unit-durations.json", unitDurations(await filesOf("unit"), report.files));
  return report;
}

async function buildAndTest(args: readonly string[]): Promise<RunReport> {
  const build = await ensureBuild();
  if (hasFailure(build)) return build;
  const paths = args.filter((one) => one !== WITH_SIMULATIONS);
  if (args.length === 0) return runQuickTests();
  if (paths.length === 0) return runEarlyTests();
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
