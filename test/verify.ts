/** `npm run verify` runs all of CI's checks: `npm test`, and all the rest. See runner/README.md. */
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { cannotInstall, skipBecause } from "./lib/machine.ts";
import { laterLanes, type OtherNode } from "./runner/batches.ts";
import {
  EMPTY_REPORT,
  type RunReport,
  strayError,
  unfinishedFiles,
  withoutLeftOut,
} from "./runner/report.ts";
import { Steps } from "./runner/steps.ts";
import {
  conclude,
  prepareDebian,
  runForReport,
  runHere,
  runTests,
} from "./runner/vitest-driver.ts";

/** All other steps run on the machine's own Node, which in CI is the oldest that Skep supports. */
const NEWEST_NODE = "node@latest";
const INSTALL_TIMEOUT_MS = 600_000;

const CHECKS: Readonly<Record<string, readonly string[]>> = {
  "generated code is fresh": ["npm", "run", "--silent", "proto", "--", "--check"],
  lint: ["npm", "run", "--silent", "lint"],
  types: ["npm", "run", "--silent", "typecheck"],
  "unused files and packages": ["npx", "knip", "--include", "files,dependencies,unlisted"],
};

/** Runs a command whose tests, if it has any, another step counts. */
async function check(command: readonly string[]): Promise<RunReport> {
  const code = await runHere(command);
  if (code === 0) return EMPTY_REPORT;
  return strayError(`${command.join(" ")} ended with code ${code}`);
}

async function installNewestNode(folder: string): Promise<OtherNode> {
  const run = promisify(execFile);
  const flags = ["--no-save", "--no-audit", "--no-fund", "--prefix", folder];
  await run("npm", ["install", ...flags, NEWEST_NODE], { timeout: INSTALL_TIMEOUT_MS });
  const program = join(folder, "node_modules", "node", "bin", "node");
  return { program, version: (await run(program, ["--version"])).stdout.trim() };
}

async function verify(steps: Steps, folder: string): Promise<void> {
  for (const [name, command] of Object.entries(CHECKS)) await steps.run(name, () => check(command));
  if (steps.hasFailed) return;

  // The later steps' downloads go on beside `npm test`.
  const [debian, newest] = [prepareDebian(), installNewestNode(folder)];
  const downloads = Promise.allSettled([debian, newest]);
  let unfinished: readonly string[] = [];
  await steps.run("npm test", async () => {
    const report = await runForReport("npm test", ["npm", "test", "--silent"]);
    unfinished = unfinishedFiles(report);
    return withoutLeftOut(report);
  });
  await downloads;

  await steps.run("all other tests, and the unit tests on the newest Node", async () =>
    runTests(laterLanes(unfinished, await newest), await debian),
  );
  await steps.run("a cluster with exec on the newest Node", async () => {
    if (skipBecause(cannotInstall())) return EMPTY_REPORT;
    // The hosts run skepd with the Node that runs the test.
    const scenario = ["test/programs/main.ts", "scenario", "swarm", "--only", "daemon: exec"];
    return check([(await newest).program, "--import", "tsx", ...scenario, "--no-build"]);
  });
}

const steps = new Steps(console.log);
const folder = mkdtempSync(join(tmpdir(), "skep-node-"));
try {
  await verify(steps, folder);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
conclude(steps.report);
