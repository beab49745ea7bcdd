/** `npm run verify` runs all of CI's checks: `npm test`, and all the rest. See runner/README.md. */
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { IS_LONG } from "./lib/later.ts";
import { cannotInstall, skipBecause } from "./lib/machine.ts";
import { withoutScenarios } from "./programs/catalog.ts";
import {
  type AfterNpmTest,
  type OtherNode,
  verifyLanes,
  WITH_SIMULATIONS,
} from "./runner/batches.ts";
import { touchesNode, wrapsNode } from "./runner/node-apis.ts";
import { Queue, refreshed } from "./runner/queue.ts";
import { EMPTY_REPORT, type RunReport, unfinishedFiles, withoutLeftOut } from "./runner/report.ts";
import { staticChecks } from "./runner/static-checks.ts";
import { Steps } from "./runner/steps.ts";
import {
  conclude,
  DURATIONS,
  filesOf,
  LONG_DURATIONS,
  prepareDebian,
  RUN_FOLDER,
  runCheck,
  runForReport,
  runTests,
  STOP,
  say,
  writeDurations,
} from "./runner/vitest-driver.ts";

/**
 * All other steps run on the machine's own Node, which in CI is the oldest that Skep supports.
 * Their hosts run skepd on the packages' Node.
 */
const NEWEST_NODE = "node@latest";
const INSTALL_TIMEOUT_MS = 600_000;
const RECORDED = IS_LONG ? LONG_DURATIONS : DURATIONS;

async function installNewestNode(folder: string): Promise<OtherNode> {
  const run = promisify(execFile);
  mkdirSync(folder);
  const flags = ["--no-save", "--no-audit", "--no-fund", "--prefix", folder];
  await run("npm", ["install", ...flags, NEWEST_NODE], { timeout: INSTALL_TIMEOUT_MS });
  const program = join(folder, "node_modules", "node", "bin", "node");
  return { program, version: (await run(program, ["--version"])).stdout.trim() };
}

/** Returns nothing if the run has stopped. */
async function npmTest(
  steps: Steps,
  newest: Promise<OtherNode>,
): Promise<AfterNpmTest | undefined> {
  let after: AfterNpmTest | undefined;
  await steps.run("npm test", async () => {
    const command = ["npm", "test", "--silent", "--", WITH_SIMULATIONS];
    const report = await runForReport("npm test", command);
    // A test may quote code whose imports lead nowhere.
    const read = (path: string): string => (existsSync(path) ? readFileSync(path, "utf8") : "");
    const files = await Promise.all([filesOf("unit"), filesOf("sim")]);
    const repeated = files
      .flat()
      .filter((path) => (IS_LONG || wrapsNode(path)) && touchesNode(path, read));
    after = { unfinished: unfinishedFiles(report), newest: await newest, repeated };
    return withoutLeftOut(report);
  });
  return STOP.isAsked ? undefined : after;
}

/** Returns the time that all processors have spent, and how much of it they worked. */
function processorMs(): { all: number; busy: number } {
  const times = cpus().map((cpu) => cpu.times);
  const all = times.flatMap(Object.values).reduce((sum, ms) => sum + ms, 0);
  return { all, busy: times.reduce((rest, { idle }) => rest - idle, all) };
}

async function otherTests(after: AfterNpmTest, debian: Promise<boolean>): Promise<RunReport> {
  const before = processorMs();
  const files = await filesOf("integration");
  // The release check runs the long form of the others as scenarios.
  const queue = new Queue(IS_LONG ? await withoutScenarios(files) : files, RECORDED);
  const lanes = verifyLanes(after, queue, cannotInstall() === undefined);
  const report = await runTests(lanes, debian);
  const { all, busy } = processorMs();
  const percent = Math.round((100 * (busy - before.busy)) / (all - before.all));
  const durations = refreshed(RECORDED, files, report.files);
  const file = writeDurations(IS_LONG ? "long-durations.json" : "durations.json", durations);
  say(`the processors were ${percent} % busy; the files' durations are in ${file}`);
  return report;
}

async function execOn(newest: Promise<OtherNode>, debian: Promise<boolean>): Promise<RunReport> {
  if (skipBecause(cannotInstall())) return EMPTY_REPORT;
  // The scenario would otherwise install the same things at the same time.
  await debian;
  // The hosts run skepd with the test's own Node if that is newer than the packages'.
  const scenario = ["test/programs/main.ts", "scenario", "swarm", "--only", "daemon: exec"];
  return runCheck([(await newest).program, "--import", "tsx", ...scenario, "--no-build"]);
}

async function verify(steps: Steps): Promise<void> {
  // Tells the steps' own processes too, so that none builds the releases of the long tests.
  process.env["SKEP_TEST_LONG"] ??= "0";
  // The downloads go on beside the first steps. A step that needs one reports its failure.
  const [debian, newest] = [prepareDebian(), installNewestNode(join(RUN_FOLDER, "node"))];
  const downloads = Promise.allSettled([debian, newest]);
  await staticChecks(steps);
  // The cluster mostly waits, and unit tests yield the processor to it.
  const [after] = await Promise.all([
    npmTest(steps, newest),
    steps.run("a cluster with exec on the newest Node", () => execOn(newest, debian)),
  ]);
  if (after !== undefined) await steps.run("all other tests", () => otherTests(after, debian));
  await downloads;
}

const steps = new Steps(console.log, STOP);
await verify(steps);
conclude(steps.report);
