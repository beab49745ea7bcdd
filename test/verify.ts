/** `npm run verify` runs all of CI's checks: `npm test`, and all the rest. See runner/README.md. */
import { cpus } from "node:os";
import { IS_LONG } from "./lib/later.ts";
import { cannotInstall } from "./lib/machine.ts";
import { withoutScenarios } from "./programs/catalog.ts";
import { verifyLanes, WITH_SIMULATIONS } from "./runner/batches.ts";
import { Queue, refreshed } from "./runner/queue.ts";
import { type RunReport, unfinishedFiles, withoutLeftOut } from "./runner/report.ts";
import { staticChecks } from "./runner/static-checks.ts";
import { Steps } from "./runner/steps.ts";
import {
  conclude,
  DURATIONS,
  filesOf,
  LONG_DURATIONS,
  prepareDebian,
  runForReport,
  runTests,
  STOP,
  say,
  writeDurations,
} from "./runner/vitest-driver.ts";

const RECORDED = IS_LONG ? LONG_DURATIONS : DURATIONS;

/** Returns the files of which `npm test` left tests out, or nothing if the run has stopped. */
async function npmTest(steps: Steps): Promise<readonly string[] | undefined> {
  let unfinished: readonly string[] | undefined;
  await steps.run("npm test", async () => {
    const command = ["npm", "test", "--silent", "--", WITH_SIMULATIONS];
    const report = await runForReport("npm test", command);
    unfinished = unfinishedFiles(report);
    return withoutLeftOut(report);
  });
  return STOP.isAsked ? undefined : unfinished;
}

/** Returns the time that all processors have spent, and how much of it they worked. */
function processorMs(): { all: number; busy: number } {
  const times = cpus().map((cpu) => cpu.times);
  const all = times.flatMap(Object.values).reduce((sum, ms) => sum + ms, 0);
  return { all, busy: times.reduce((rest, { idle }) => rest - idle, all) };
}

async function otherTests(
  unfinished: readonly string[],
  debian: Promise<boolean>,
): Promise<RunReport> {
  const before = processorMs();
  const files = await filesOf("integration");
  // The release check runs the long form of the others as scenarios.
  const queue = new Queue(IS_LONG ? await withoutScenarios(files) : files, RECORDED);
  const lanes = verifyLanes(unfinished, queue, cannotInstall() === undefined);
  const report = await runTests(lanes, debian);
  const { all, busy } = processorMs();
  const percent = Math.round((100 * (busy - before.busy)) / (all - before.all));
  const durations = refreshed(RECORDED, files, report.files);
  const file = writeDurations(IS_LONG ? "long-durations.json" : "durations.json", durations);
  say(`the processors were ${percent} % busy; the files' durations are in ${file}`);
  return report;
}

async function verify(steps: Steps): Promise<void> {
  // Tells the steps' own processes too, so that none builds the releases of the long tests.
  process.env["SKEP_TEST_LONG"] ??= "0";
  // The downloads go on beside the first steps. A step that needs one reports its failure.
  const debian = prepareDebian();
  const downloads = Promise.allSettled([debian]);
  await staticChecks(steps);
  const unfinished = await npmTest(steps);
  if (unfinished !== undefined) {
    await steps.run("all other tests", () => otherTests(unfinished, debian));
  }
  await downloads;
}

const steps = new Steps(console.log, STOP);
await verify(steps);
conclude(steps.report);
