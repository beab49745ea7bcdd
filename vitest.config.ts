import { availableParallelism } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { LATER_TAGS, LONG_TAG } from "./test/lib/later.ts";
import { FileReporter } from "./test/runner/file-reporter.ts";
import { runFolder } from "./test/runner/run-folder.ts";
import { slowFiles } from "./test/runner/slow-files.ts";
import UNIT_DURATIONS from "./test/runner/unit-durations.json" with { type: "json" };

const raftSource = fileURLToPath(new URL("./shared/raft-ts/src/index.ts", import.meta.url));
const oneSeed = fileURLToPath(new URL("./test/lib/one-seed.ts", import.meta.url));
const compileCache = fileURLToPath(new URL("./test/lib/compile-cache.ts", import.meta.url));
const tempFolders = fileURLToPath(new URL("./test/lib/temp-folder.ts", import.meta.url));
const alias = { "raft-ts": raftSource };
const tags = [
  ...Object.entries(LATER_TAGS).map(([name, description]) => ({ name, description })),
  { name: LONG_TAG, description: "left to the release check" },
];

const BUILT = ["**/node_modules/**", "**/dist/**"];
const SIM = [
  "test/sim/*.test.ts",
  "**/*.sim.test.ts",
  // These play long stories of a feature on a simulated cluster.
  "test/features/{previews,problems,run,start-order,*volume*}/**/*.test.ts",
  "manager/features/problems/{cluster,tasks/closed-ports,verdicts/verdicts}.test.ts",
  "manager/features/problems/services/{handovers,services,stalled}.test.ts",
  "manager/features/volume-moves/problems.test.ts",
  "cli/features/migration/move/group-loop.test.ts",
];
const SLOW_PROCESSES = ["test/e2e/node-life.test.ts", "test/e2e/skep-cli.test.ts"];
const PROCESSES = ["test/e2e/local-cluster.test.ts", ...SLOW_PROCESSES];
/** Only a plain `npm test` sets the variable. */
const LEFT_OUT =
  process.env["SKEP_TEST_QUICK"] === "1" ? [...slowFiles(UNIT_DURATIONS), ...SLOW_PROCESSES] : [];
const INTEGRATION = [
  "test/{e2e,page,security}/**/*.test.ts",
  "test/conformance/!(raft)/**/*.test.ts",
];

/** A run's hundred vitests transform each module once. The cache ends with the run. */
const RUN = runFolder();
const moduleCache =
  RUN === undefined ? {} : { fsModuleCache: true, fsModuleCachePath: join(RUN, "modules") };

/**
 * Node itself loads what these tests import, and the condition leads it to raft-ts's source. That is
 * faster than Vite's runner, in which every use of an import calls a getter.
 */
const inOneProcess = {
  tags,
  execArgv: ["--conditions=raft-source"],
  setupFiles: [compileCache, oneSeed],
  ...moduleCache,
  server: { deps: { external: [/(?<!\.test)\.ts$/] } },
  // They keep nothing in modules, so that files can share a process and what it has loaded.
  isolate: false,
  maxWorkers: availableParallelism(),
  hookTimeout: 120_000,
  expect: { poll: { timeout: 20_000 } },
};

/** Tests of one process: they need nothing but Node. */
const unit = {
  resolve: { alias },
  test: {
    name: "unit",
    // It takes every file that no other project takes, so that no test is forgotten.
    include: ["**/*.test.ts"],
    exclude: [...BUILT, ...SIM, ...INTEGRATION, ...LEFT_OUT],
    ...inOneProcess,
    // Properties have many examples, and `npm test` runs them at a low priority.
    testTimeout: 240_000,
    sequence: { groupOrder: 0 },
  },
};

/** Clusters on virtual time take minutes of one processor, so verify runs them. */
const sim = {
  resolve: { alias },
  test: {
    name: "sim",
    include: SIM,
    exclude: BUILT,
    ...inOneProcess,
    testTimeout: 600_000,
    sequence: { groupOrder: 1 },
  },
};

const onRealClocks = {
  tags,
  ...moduleCache,
  // The files of one run of vitest share a network.
  fileParallelism: false,
  // Longer than test/lib/wait.ts waits once or twice, because its error says what was missing.
  testTimeout: 240_000,
  hookTimeout: 300_000,
  expect: { poll: { timeout: 20_000 } },
};

/** Clusters of real skepds whose tasks are processes: they need no root and no engine. */
const processes = {
  resolve: { alias },
  test: {
    name: "processes",
    include: PROCESSES,
    exclude: LEFT_OUT,
    ...onRealClocks,
    // After the others, which would take the processor from what is timed here.
    sequence: { groupOrder: 2 },
  },
};

/** Real engines, networks and clients. */
const integration = {
  resolve: { alias },
  test: {
    name: "integration",
    include: INTEGRATION,
    exclude: [...BUILT, ...PROCESSES],
    ...onRealClocks,
    sequence: { groupOrder: 3 },
  },
};

export default defineConfig({
  test: {
    reporters: [new FileReporter()],
    globalSetup: [tempFolders],
    ...moduleCache,
    projects: [unit, sim, processes, integration],
  },
});
