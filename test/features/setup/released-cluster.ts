/** A cluster that was installed by hand from the last release's Debian package, and packages for it. */
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { INSTALLED } from "../../../cli/features/setup/packages/layout.ts";
import { runCommand } from "../../lib/cluster.ts";
import { outputOf } from "../../lib/hosts/lan.ts";
import type { Machine } from "../../lib/hosts/machines.ts";
import { buildRelease } from "../../lib/release.ts";

export const RELEASE = "0.3.0";
const BUILD_MS = 900_000;

/** The release's own script makes the package. A complete one gets its final name last. */
const PACK = `cd "$1"
[ ! -f release.deb ] || exit 0
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tarball=$(npm pack --silent --ignore-scripts --no-update-notifier --pack-destination "$work" | tail -n 1)
cp "$(deploy/package/debian.sh "$work/$tarball" "$work")" release.part
mv release.part release.deb`;

async function here(command: string, ...args: readonly string[]): Promise<string> {
  const result = await runCommand(command, args, { timeoutMs: BUILD_MS });
  return outputOf("this machine", [command, ...args], result);
}

/** Returns the path of a copy in `folder`. */
export async function releasedPackage(folder: string): Promise<string> {
  const built = await buildRelease(RELEASE);
  await here("flock", `${built}.lock`, "sh", "-euc", PACK, "sh", built);
  const file = join(folder, "released.deb");
  copyFileSync(join(built, "release.deb"), file);
  return file;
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
    "docker ps -q | sort | xargs -r docker inspect -f '{{.Name}} {{.State.StartedAt}}'";
  return machine.runOk("env", "DOCKER_HOST=unix:///run/docker.sock", "sh", "-ec", script);
}
