import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import { FileReporter } from "./test/lib/file-reporter.ts";
import { NetworkShards } from "./test/lib/shards.ts";

const raftSource = fileURLToPath(new URL("./shared/raft-ts/src/index.ts", import.meta.url));
const oneSeed = fileURLToPath(new URL("./test/lib/one-seed.ts", import.meta.url));
const alias = { "raft-ts": raftSource };

/** Tests of one process: they need nothing but Node. */
const unit = {
  resolve: { alias },
  test: {
    name: "unit",
    include: [
      "shared/**/*.test.ts",
      "manager/**/*.test.ts",
      "agent/**/*.test.ts",
      "cli/**/*.test.ts",
      "web/**/*.test.ts",
      "proto/**/*.test.ts",
      "test/*.test.ts",
      "test/lib/**/*.test.ts",
      "test/entrusted/*.test.ts",
      "test/compat/**/*.test.ts",
      "test/conformance/raft/**/*.test.ts",
    ],
    exclude: ["**/node_modules/**", "**/dist/**"],
    setupFiles: [oneSeed],
    // Properties have many examples, and `npm test` runs them at a low priority.
    testTimeout: 240_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 20_000 } },
    // They keep nothing in modules, so that files can share a process and what it has loaded.
    isolate: false,
    maxWorkers: availableParallelism(),
    sequence: { groupOrder: 0 },
  },
};

/** The whole cluster on virtual time, many seeds: minutes of one processor. */
const sim = {
  resolve: { alias },
  test: {
    name: "sim",
    include: ["test/sim/**/*.test.ts"],
    exclude: ["**/node_modules/**", "**/dist/**"],
    testTimeout: 600_000,
    maxWorkers: availableParallelism(),
    sequence: { groupOrder: 1 },
  },
};

/** Real engines, processes and clients: one file at a time, for they share a network. */
const integration = {
  resolve: { alias },
  test: {
    name: "integration",
    include: [
      "test/conformance/**/*.test.ts",
      "test/e2e/**/*.test.ts",
      "test/page/**/*.test.ts",
      "test/security/**/*.test.ts",
    ],
    exclude: ["**/node_modules/**", "**/dist/**", "test/conformance/raft/**"],
    fileParallelism: false,
    // Longer than test/lib/wait.ts waits once or twice, because its error says what was missing.
    testTimeout: 240_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 20_000 } },
    // After the others, which would take the processor from what is timed here.
    sequence: { groupOrder: 2 },
  },
};

export default defineConfig({
  test: {
    reporters: [new FileReporter()],
    sequence: { sequencer: NetworkShards },
    projects: [unit, sim, integration],
  },
});
