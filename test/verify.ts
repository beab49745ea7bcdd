/** `npm run verify` runs all of CI's checks. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { cannotInstall, skipBecause } from "./lib/machine.ts";

/** All other steps run on the machine's own Node, which in CI is the oldest that Skep supports. */
const NEWEST_NODE = "node@latest";

let tally = "";

/** Keeps the last line that counts tests. */
async function step(name: string, command: string, args: readonly string[]): Promise<void> {
  console.log(`\n== ${name}`);
  const started = performance.now();
  const child = spawn(command, args, { stdio: ["ignore", "pipe", "inherit"] });
  const lines = createInterface({ input: child.stdout });
  lines.on("line", (line) => {
    console.log(line);
    if (/^\d+ passed, \d+ failed/.test(line)) tally = line;
  });
  const [code] = (await once(child, "close")) as [number | null];
  if (code !== 0) {
    console.error(`== ${name}: failed (${command} ${args.join(" ")})`);
    // A step that fails after all tests have passed counts as one failure.
    console.log((tally || "0 passed, 0 failed").replace(", 0 failed", ", 1 failed"));
    process.exit(1);
  }
  console.log(`== ${name}: ok, ${Math.round((performance.now() - started) / 1000)} s`);
}

async function testsOnNewestNode(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "skep-node-"));
  try {
    const flags = ["--no-save", "--no-audit", "--no-fund", "--prefix", folder];
    await step(`install ${NEWEST_NODE}`, "npm", ["install", ...flags, NEWEST_NODE]);
    const node = join(folder, "node_modules", "node", "bin", "node");
    const version = execFileSync(node, ["--version"], { encoding: "utf8" }).trim();
    const unit = ["node_modules/vitest/vitest.mjs", "run", "--project", "unit"];
    await step(`unit tests on Node ${version}`, node, unit);
    if (skipBecause(cannotInstall())) return;
    // The hosts run skepd with the Node that runs the test.
    const exec = ["--import", "tsx", "test/scenarios/main.ts", "--only", "daemon: exec"];
    await step(`a cluster with exec on Node ${version}`, node, exec);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

await step("generated code is fresh", "npm", ["run", "--silent", "proto:check"]);
await step("lint", "npm", ["run", "--silent", "lint"]);
await step("types", "npm", ["run", "--silent", "typecheck"]);
await step("tests", "npm", ["test", "--silent"]);
await step("unused files and packages", "npx", [
  "knip",
  "--include",
  "files,dependencies,unlisted",
]);
await testsOnNewestNode();
console.log(tally);
