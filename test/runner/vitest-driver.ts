/** Starts vitest and the other programs of a test run. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { promisify } from "node:util";
import { prepareInside, runInside } from "../lib/hosts/inside.ts";
import { sayWhatIsMissing } from "../lib/machine.ts";
import { argumentsOf, type Batch, type Lane, type Project } from "./batches.ts";
import { runLanes, type Stop } from "./lanes.ts";
import type { Durations } from "./queue.ts";
import {
  EMPTY_REPORT,
  hasFailure,
  joinReports,
  judge,
  type RunReport,
  strayError,
} from "./report.ts";
import { ensureRunFolder, stopIn } from "./run-folder.ts";

const VITEST = "node_modules/vitest/vitest.mjs";
/** A third of a share. At the usual 10, a tenth, unit tests with real sockets could starve. */
const NICE = ["nice", "-n", "5"];

export const RUN_FOLDER: string = ensureRunFolder();
export const STOP: Stop = stopIn(RUN_FOLDER);
export const DURATIONS: Durations = readDurations("durations.json");
/** With the long tests. */
export const LONG_DURATIONS: Durations = readDurations("long-durations.json");

function readDurations(name: string): Durations {
  return JSON.parse(readFileSync(new URL(name, import.meta.url), "utf8"));
}

/** Returns the file's path. Copy the file to test/runner to refresh the recorded durations. */
export function writeDurations(name: string, durations: Durations): string {
  mkdirSync("dist/test", { recursive: true });
  writeFileSync(`dist/test/${name}`, `${JSON.stringify(durations, undefined, 2)}\n`);
  return `dist/test/${name}`;
}

export function say(line: string): void {
  console.log(`test: ${line}`);
}

/** Runs a command on this terminal, and returns its exit code. */
async function runHere([command = "", ...args]: readonly string[]): Promise<number> {
  const child = spawn(command, args, { stdio: "inherit" });
  const [code] = (await once(child, "exit")) as [number | null];
  return code ?? 1;
}

/** Runs a command whose tests, if it has any, another step counts. */
export async function runCheck(command: readonly string[]): Promise<RunReport> {
  const code = await runHere(command);
  if (code === 0) return EMPTY_REPORT;
  return strayError(`${command.join(" ")} ended with code ${code}`);
}

/** Builds, unless another process of this run has. */
export async function ensureBuild(): Promise<RunReport> {
  const sign = join(RUN_FOLDER, "built");
  if (existsSync(sign)) return EMPTY_REPORT;
  const report = await runCheck(["npm", "run", "--silent", "build"]);
  if (!hasFailure(report)) writeFileSync(sign, "");
  return report;
}

/** Builds the tests' own Debian. Returns false, and says why, if this machine cannot. */
export async function prepareDebian(): Promise<boolean> {
  const reason = await prepareInside();
  if (reason === undefined) return true;
  say(`this machine's own engine and programs are used: ${reason}`);
  sayWhatIsMissing(say);
  return false;
}

/** Returns the project's files that `paths` choose, or all of them without `paths`. */
export async function filesOf(
  project: Project,
  paths: readonly string[] = [],
): Promise<readonly string[]> {
  const list = [VITEST, "list", ...paths, "--filesOnly", `--project=${project}`, "--json"];
  const { stdout } = await promisify(execFile)(process.execPath, list);
  const files = JSON.parse(stdout) as readonly { file: string }[];
  return files.map(({ file }) => relative(process.cwd(), file));
}

/** @param debian is `prepareDebian`'s result, for which only the batches that need it wait */
export function runTests(lanes: readonly Lane[], debian?: Promise<boolean>): Promise<RunReport> {
  return runLanes(lanes, { run: (batch) => runBatch(batch, debian), stop: STOP, say });
}

async function runBatch(batch: Batch, debian: Promise<boolean> | undefined): Promise<RunReport> {
  const command = [
    ...(batch.isNiced ? NICE : []),
    // Tests reach no other machine, and each of their thousand Node processes would parse the file.
    ...["env", "-u", "NODE_EXTRA_CA_CERTS"],
    `SKEP_TEST_QUICK=${batch.isQuick ? 1 : 0}`,
    ...[process.execPath, VITEST, "run", ...argumentsOf(batch)],
  ];
  const name = `vitest (${(batch.paths.length === 1 ? batch.paths : batch.projects).join(", ")})`;
  if (batch.inDebian === undefined || !(await debian)) return runForReport(name, command);
  const ownNetwork = batch.inDebian === "with its own network";
  return runForReport(name, command, (words) => runInside(words, [RUN_FOLDER], { ownNetwork }));
}

/**
 * Runs a command that writes a report to the file that SKEP_TEST_REPORT names. If the command
 * fails, and neither its report nor a stop of the run says why, the result has a stray error.
 */
export async function runForReport(
  name: string,
  command: readonly string[],
  run: (words: readonly string[]) => Promise<number> = runHere,
): Promise<RunReport> {
  const file = join(mkdtempSync(join(RUN_FOLDER, "batch-")), "report.json");
  const code = await run(["env", `SKEP_TEST_REPORT=${file}`, ...command]);
  if (!existsSync(file)) return strayError(`${name} ended with code ${code} and wrote no report`);
  const report = JSON.parse(readFileSync(file, "utf8")) as RunReport;
  if (code === 0 || hasFailure(report) || STOP.isAsked) return report;
  return { ...report, strayErrors: [`${name} ended with code ${code}`] };
}

/** Prints the summary of this process's run, and sets the exit code. A stopped run never passes. */
export function conclude(report: RunReport): void {
  const isCut = STOP.isAsked && !hasFailure(report);
  const cut = isCut ? [strayError("stopped by a failure in another part of the run")] : [];
  const { ok, lines } = judge(joinReports([report, ...cut]), process.uptime());
  console.log(lines.join("\n"));
  process.exitCode = ok ? 0 : 1;
}
