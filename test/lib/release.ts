/** Builds the released commits from git history, and keeps the builds in the tests' cache. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runCommand } from "./cluster.ts";
import { CACHE } from "./hosts/debian.ts";
import { skipBecause } from "./machine.ts";

const COMMITS = {
  "0.1.0": "8257067f78ad36d713cdb038d92557a67d3e412e",
  "0.2.0": "93f5690d1b68f35c40a037babb4f3956427445f6",
  "0.3.0": "8393299572149f066ae5c04a0b203aad0acf0de8",
  "0.4.0": "b4083ef7d671447d1fb68f30dc9442d84dd5a2dc",
  "0.5.0": "1e2baa7f993c4ff30180893855aa1a7151128a01",
  "0.6.0": "991646d59fece62a4205cd00c299e7bd14b05e43",
  "0.7.0": "41b2a848d59fd3f51b9febd7c3e021f5fd07c9db",
} as const;

export type Release = keyof typeof COMMITS;

/** Oldest first. */
export const RELEASES: readonly Release[] = Object.keys(COMMITS) as Release[];

export const LAST_RELEASE: Release = RELEASES[RELEASES.length - 1];

/** The feature level that a release brought. It is the release's minor version. */
export const levelOfRelease = (release: Release): number => Number(release.split(".")[1]);

export const commitOf = (release: Release): string => COMMITS[release];

/** Test hosts see this folder under the same path. */
export const RELEASES_FOLDER: string = join(CACHE, "releases");

const CHECKOUT = fileURLToPath(new URL("../..", import.meta.url));
const BUILD_TIMEOUT_MS = 900_000;

/**
 * Arguments: the build's folder, the checkout and the commit. A release is built by its own script
 * with the packages of its own lock file. A complete build gets its final name last, so an
 * interrupted one does not count.
 */
const BUILD = `
# debian.ts removes the cache's folders after a week without use.
touch "\${1%/*}"
[ ! -d "$1" ] || exit 0
rm -rf "$1.partial"
mkdir "$1.partial"
cd "$1.partial"
git -C "$2" archive --output="$PWD/source.tar" "$3"
tar -xf source.tar
rm source.tar
npm ci --include=dev --ignore-scripts --no-audit --no-fund --no-update-notifier
npm run --no-update-notifier build
npm prune --omit=dev --ignore-scripts --no-audit --no-fund --no-update-notifier
mv "$1.partial" "$1"
`;

const folderOf = (release: Release): string =>
  join(RELEASES_FOLDER, `${release}-${COMMITS[release].slice(0, 8)}`);

/** Returns undefined if the release is built already, or if git has its commit. */
function whyMissing(release: Release): string | undefined {
  if (existsSync(folderOf(release))) return undefined;
  const commit = COMMITS[release];
  if (spawnSync("git", ["-C", CHECKOUT, "cat-file", "-e", commit]).status === 0) return undefined;
  return `release ${release} is built from commit ${commit}, which is not in this checkout's git history (a shallow clone needs \`git fetch --unshallow\`)`;
}

/** For `skipIf`. Prints the reason, or throws it under CI=true. */
export function releaseUnavailable(...releases: readonly Release[]): boolean {
  return skipBecause(releases.map(whyMissing).find((reason) => reason !== undefined));
}

/** Returns the folder of the release's sources and build. The first call takes about a minute. */
export async function buildRelease(release: Release): Promise<string> {
  const reason = whyMissing(release);
  if (reason !== undefined) throw new Error(reason);
  const folder = folderOf(release);
  mkdirSync(RELEASES_FOLDER, { recursive: true });
  const script = ["sh", "-euc", BUILD, "sh", folder, CHECKOUT, COMMITS[release]];
  const { code, stdout, stderr } = await runCommand("flock", [`${folder}.lock`, ...script], {
    timeoutMs: BUILD_TIMEOUT_MS,
  });
  if (code !== 0) {
    throw new Error(`release ${release} was not built: ${(stdout + stderr).slice(-2000)}`);
  }
  return folder;
}

/** Returns the release's skepd, for the `program` of a test's node. */
export async function releaseProgram(release: Release): Promise<string> {
  return join(await buildRelease(release), "dist/agent/main.js");
}

/** Builds the releases that git has. Without the long tests, as in CI, only the last one runs. */
export async function prepareReleases(): Promise<void> {
  for (const release of process.env["SKEP_TEST_LONG"] === "0" ? [LAST_RELEASE] : RELEASES) {
    if (whyMissing(release) === undefined) await buildRelease(release);
  }
}
