/** A cluster that was installed from a release's Debian package, and packages for it. */
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { buildSync } from "esbuild";
import { INSTALLED } from "../../../cli/features/setup/packages/layout.ts";
import { ownRuntime } from "../../lib/bundled-package.ts";
import { runCommand } from "../../lib/cluster.ts";
import { outputOf } from "../../lib/hosts/lan.ts";
import type { Machine } from "../../lib/hosts/machines.ts";
import { CHECKOUT } from "../../lib/manual.ts";
import { buildRelease, RELEASES, type Release } from "../../lib/release.ts";

/** `skep upgrade` skips no version, so only the last release can go to this build. */
export const RELEASE: Release = RELEASES.at(-1);
const BUILD_MS = 900_000;

/** A release makes the package that its `skep setup` installs. */
const PACK = `
import { ensureDebian } from "./build-driver.ts";
import { readOwnFiles } from "./own-files-driver.ts";
import { readRuntime } from "./runtime-driver.ts";
const [runtime, cache] = process.argv.slice(2);
readOwnFiles().then((skep) => ensureDebian(skep, readRuntime(runtime), cache, () => {})).then(console.log);`;

async function here(command: string, ...args: readonly string[]): Promise<string> {
  const result = await runCommand(command, args, { timeoutMs: BUILD_MS });
  return outputOf("this machine", [command, ...args], result);
}

/** The release's own code makes the package. Returns the path of a copy in `folder`. */
export async function releasedPackage(folder: string): Promise<string> {
  const built = await buildRelease(RELEASE);
  const pack = [process.execPath, packerOf(built, folder), await ownRuntime(), join(built, "debs")];
  const file = join(folder, `${RELEASE}.deb`);
  copyFileSync(await here("flock", `${built}.lock`, ...pack), file);
  return file;
}

/** Unpacks a package beside itself, and returns the path of its `skep`, for Node.js to run. */
export async function unpackSkep(file: string): Promise<string> {
  await here("dpkg-deb", "--extract", file, `${file}.files`);
  return join(`${file}.files`, INSTALLED.root, "cli/bin/skep.js");
}

/** A release's build has lost the libraries that it bundles, so they come from this checkout. */
function packerOf(built: string, folder: string): string {
  const outfile = join(folder, "pack.cjs");
  buildSync({
    stdin: { contents: PACK, resolveDir: join(built, "cli/features/setup/packages") },
    nodePaths: [join(CHECKOUT, "node_modules")],
    // A bundle finds the release's files by its own place.
    define: { "import.meta.url": JSON.stringify(pathToFileURL(join(built, "dist/pack.js")).href) },
    outfile,
    bundle: true,
    platform: "node",
  });
  return outfile;
}

/** Returns a package beside `base`, with another version and perhaps another program as skepd. */
export async function alteredPackage(
  base: string,
  version: string,
  skepd?: string,
): Promise<string> {
  const tree = mkdtempSync(`${base}-`);
  await here("dpkg-deb", "--raw-extract", base, tree);
  await here("sed", "-i", `s/^Version: .*/Version: ${version}/`, join(tree, "DEBIAN/control"));
  if (skepd !== undefined) {
    const program = join(tree, INSTALLED.root, "cli/bin/skepd.js");
    writeFileSync(program, `${readFileSync(program, "utf8").split("\n")[0]}\n${skepd}\n`);
  }
  await here("chmod", "755", tree);
  await here("dpkg-deb", "-Znone", "--build", tree, `${tree}.deb`);
  rmSync(tree, { recursive: true });
  return `${tree}.deb`;
}

/** Returns a package whose skepd works, but never tells systemd that it has started. */
export function silentPackage(base: string, version: string): Promise<string> {
  const skepd = 'delete process.env.NOTIFY_SOCKET; require("../../dist/agent/main.js");';
  return alteredPackage(base, version, skepd);
}

export async function installByHand(machine: Machine, file: string): Promise<void> {
  await here(...(machine.enter as [string]), "apt-get", "install", "--yes", file);
}

export async function joinByHand(machine: Machine, first: Machine, role: string): Promise<void> {
  const token = await first.runOk("skep", "join-token", "--quiet", role);
  await machine.runOk("skep", "join", "--token", token, `${first.station.address}:2377`);
}

/** The installed version, and the process of skepd. */
export function installationOn(machine: Machine): Promise<string> {
  const script = `dpkg -s skep | grep -E '^(Status|Version)'; systemctl show -p MainPID skepd`;
  return machine.runOk("sh", "-ec", script);
}

/** Changes when a container ends, starts, or starts again. */
export function containersOn(machine: Machine): Promise<string> {
  const script =
    "docker ps -q | sort | xargs -r docker inspect -f '{{.Name}} {{.Id}} {{.State.StartedAt}}'";
  return machine.runOk("env", "DOCKER_HOST=unix:///run/docker.sock", "sh", "-ec", script);
}
