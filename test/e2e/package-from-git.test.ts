/** These tests run `npm install --global` on a git URL, which deploy/package/prepare.mjs builds. */
import { cpSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, describe, expect, test } from "vitest";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { type CommandResult, runCommand } from "../lib/cluster.ts";
import { expectToRunCluster } from "../lib/installed-skep.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
/** As in the manual. */
const ALLOW_GIT = "--allow-git=all";
const TIMEOUT_MS = 600_000;

const folder = mkdtempSync(join(tmpdir(), "skep-from-git-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function run(command: string, ...args: readonly string[]): Promise<string> {
  const result = await runCommand(command, args);
  expect(result, result.stderr).toMatchObject({ code: 0 });
  return result.stdout;
}

/** Commits the tree's files, except ignored ones, to a new repository. Returns its URL. */
async function publish(tree: string): Promise<string> {
  const repository = mkdtempSync(join(folder, "repository-"));
  await run("git", "init", "--quiet", "--bare", repository);
  const author = ["-c", "user.name=test", "-c", "user.email=test@example.com"];
  const git = ["-C", tree, `--git-dir=${repository}`, "--work-tree=.", ...author];
  await run("git", ...git, "add", "--all");
  await run("git", ...git, "commit", "--quiet", "--no-verify", "--no-gpg-sign", "--message=all");
  return `git+file://${repository}`;
}

function install(prefix: string, ...args: readonly string[]): Promise<CommandResult> {
  // The checkout's own `npm install` has put the build's tools into npm's cache.
  const options = ["--global", "--prefix", prefix, "--prefer-offline", "--no-audit", "--no-fund"];
  // npm runs outside the checkout, because git fails in a worktree whose history it cannot see.
  const command = [
    "-C",
    folder,
    "npm",
    "install",
    "--loglevel=error",
    ALLOW_GIT,
    ...options,
    ...args,
  ];
  return runCommand("env", command, { timeoutMs: TIMEOUT_MS });
}

/**
 * Publishes a package that has Skep's `prepare` script and launcher, and builds in no time. Its
 * `skep` command is built from `source`; without a source, the build fails.
 */
function publishSmallPackage(source: string | undefined): Promise<string> {
  const tree = mkdtempSync(join(folder, "small-"));
  for (const file of ["deploy/package/prepare.mjs", "cli/bin"]) {
    cpSync(join(ROOT, file), join(tree, file), { recursive: true });
  }
  const scripts = {
    prepare: "node deploy/package/prepare.mjs",
    build: "mkdir -p dist/cli && cp source.js dist/cli/skep.js && cp cli/bin/package.json dist",
  };
  const identity = { name: "skep", version: "1.0.0" };
  const manifest = { ...identity, type: "module", bin: "cli/bin/skep.js", scripts };
  const lock = { lockfileVersion: 3, packages: { "": identity } };
  writeFileSync(join(tree, "package.json"), JSON.stringify(manifest));
  writeFileSync(join(tree, "package-lock.json"), JSON.stringify(lock));
  if (source !== undefined) writeFileSync(join(tree, "source.js"), source);
  return publish(tree);
}

describe.skipIf(unavailable("git"))("a global install from git", { timeout: TIMEOUT_MS }, () => {
  test("builds Skep, which then runs a cluster", LONG, async () => {
    const prefix = join(folder, "skep");
    const installed = await install(prefix, await publish(ROOT));
    expect(installed, installed.stderr).toMatchObject({ code: 0 });
    expect(readdirSync(join(prefix, "lib/node_modules/skep"))).not.toContain("node_modules");
    expect(await run(join(prefix, "bin/skep"), "--version")).toBe(`${SKEP_VERSION}\n`);
    expect(await run(join(prefix, "bin/skepd"), "--help")).toContain("Usage: skepd");
    await expectToRunCluster(join(prefix, "bin/skep"), join(folder, "cluster"));
  });

  test("works with --install-links, and is upgraded by a packed git URL", LONG, async () => {
    const prefix = join(folder, "small");
    const skep = join(prefix, "bin/skep");
    const first = await publishSmallPackage('console.log("first")');
    expect(await install(prefix, "--install-links", first)).toMatchObject({ code: 0 });
    expect(await run(skep)).toBe("first\n");

    const second = await publishSmallPackage('console.log("second")');
    const packed = await run("env", "-C", folder, "npm", "pack", "--silent", ALLOW_GIT, second);
    expect(await install(prefix, join(folder, packed.trim()))).toMatchObject({ code: 0 });
    expect(await run(skep)).toBe("second\n");
  });

  test("fails and leaves no command if the build fails", async () => {
    const prefix = join(folder, "failed");
    const { code, stderr } = await install(prefix, await publishSmallPackage(undefined));
    expect(code).not.toBe(0);
    expect(stderr).toContain("Skep was not built");
    expect(readdirSync(prefix, { recursive: true })).not.toContain("bin/skep");
  });
});
