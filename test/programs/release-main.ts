/** `npm run release-check` runs what CI has no time for. See README.md. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, mkdtempSync, openSync, writeFileSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  choice,
  flag,
  listOf,
  oneOf,
  optional,
  randomSeed,
  readOptions,
  whole,
  words,
} from "../lib/options.ts";
import { durationOf, type FileResult } from "../runner/report.ts";
import { load } from "./catalog.ts";
import { build, provide } from "./needs.ts";
import { MOST_CLUSTERS, type Part, releaseParts, runParts } from "./release-parts.ts";

const ALL = Object.keys(releaseParts(0, 0));
/** A part is ended after this many times its usual time, and the spare minutes. */
const PATIENCE = 4;
const SPARE_MINUTES = 20;

const options = readOptions(
  `npm run release-check -- [PART…] [options] runs the long tests, random seeds and the long scenarios.
The parts are: ${ALL.join(", ")}`,
  {
    chosen: words("the parts to run; all by default", "PART", oneOf(ALL)),
    without: optional("leaves these parts out", "PART,…", listOf(oneOf(ALL))),
    seed: randomSeed("for all parts that draw"),
    soakMinutes: whole("the length of each of the two soaks", 60),
    clusters: choice("how many parts with a cluster run side by side", [MOST_CLUSTERS, 1]),
    logs: optional("where each part's log goes; a new folder by default", "FOLDER", String),
    noBuild: flag("uses the build that is there"),
  },
);
const { chosen, without = [], seed, soakMinutes, clusters } = options;
const parts = Object.entries(releaseParts(seed, soakMinutes)).filter(
  ([name]) => (chosen.length === 0 || chosen.includes(name)) && !without.includes(name),
);
if (parts.length === 0) {
  console.error("--without leaves no part to run.");
  process.exit(2);
}

// Parts that run side by side must not build or install at the same time.
if (!options.noBuild) build();
const programs = await Promise.all(parts.map(([name]) => load("scenario", name)));
for (const needs of new Set(programs.map((one) => one.needs))) await provide(needs);

const folder = options.logs ?? mkdtempSync(join(tmpdir(), "skep-release-check-"));
mkdirSync(folder, { recursive: true });
const results = new Map<string, { readonly isOk: boolean; readonly line: string }>();
const files: FileResult[] = [];
/** `npm run check` reads a report, in which each part counts as one test. */
const { SKEP_TEST_REPORT: reportFile, SKEP_TEST_RUN: _folderOfCheck, ...environment } = process.env;
const running = new Set<ChildProcess>();
let isInterrupted = false;

async function runPart(name: string, { args, minutes, onlyComputes }: Part): Promise<void> {
  if (isInterrupted) return;
  const file = join(folder, `${name}.log`);
  const log = openSync(file, "w");
  const again = `npm run scenario -- ${[name, ...args].join(" ")}`;
  writeSync(log, `$ ${again}\n`);
  console.log(`started ${name}, about ${minutes} min`);
  const since = performance.now();
  const main = [
    "--conditions=raft-source",
    "test/programs/main.ts",
    "scenario",
    name,
    "--no-build",
  ];
  const child = spawn(
    "nice",
    ["-n", onlyComputes ? "10" : "0", process.execPath, ...main, ...args],
    {
      stdio: ["ignore", log, log],
      // A test that lacks a program then fails, instead of being skipped.
      env: { ...environment, CI: "true", NO_COLOR: "1" },
      timeout: 60_000 * (PATIENCE * minutes + SPARE_MINUTES),
    },
  );
  closeSync(log);
  running.add(child);
  const [code] = await once(child, "exit");
  running.delete(child);
  if (isInterrupted) return;
  const seconds = (performance.now() - since) / 1000;
  const took = durationOf(seconds).padStart(12);
  const why = code === 0 ? "" : `  ${child.killed ? "took too long: " : ""}${file}`;
  const line = `${code === 0 ? "passed" : "FAILED"}  ${name.padEnd(17)}${took}${why}`;
  results.set(name, { isOk: code === 0, line });
  files.push({
    path: `scenario ${name}`,
    hasProcesses: !onlyComputes,
    passed: code === 0 ? 1 : 0,
    failed: code === 0 ? 0 : 1,
    skipped: [],
    leftOut: [],
    leftToRelease: 0,
    seconds,
    error: why.trim(),
  });
  console.log(line);
}

for (const signal of ["SIGINT", "SIGTERM"] as const) {
  process.on(signal, () => {
    isInterrupted = true;
    for (const child of running) child.kill(signal);
  });
}
console.log(`seed ${seed}; the logs are in ${folder}`);
await runParts(Object.fromEntries(parts), clusters, runPart);

console.log(`\ntook ${durationOf(process.uptime())}`);
for (const [name] of parts) console.log(results.get(name)?.line ?? `not run ${name}`);
const open = parts.map(([name]) => name).filter((name) => !results.get(name)?.isOk);
if (open.length > 0) {
  const same = `--seed ${seed} --soak-minutes ${soakMinutes}`;
  console.log(`to go on: npm run release-check -- ${same} ${open.join(" ")}`);
}
if (reportFile !== undefined) writeFileSync(reportFile, JSON.stringify({ files, strayErrors: [] }));
const passed = parts.length - open.length;
console.log(`${passed} passed, ${results.size - passed} failed`);
process.exit(isInterrupted ? 130 : open.length > 0 ? 1 : 0);
