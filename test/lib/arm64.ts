/** Runs programs for arm64 under qemu-user, with Debian's Node.js for that architecture. */
import { copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { runCommand } from "./cluster.ts";
import { CACHE, FIND_MIRROR } from "./hosts/debian.ts";
import { outputOf } from "./hosts/lan.ts";

const UNPACK_TIMEOUT_MS = 900_000;

/** Arguments: the folder, an architecture and a package. A complete folder gets its name last. */
const UNPACK = `
if [ -d "$1" ]; then touch "$1"; exit; fi
rm -rf "$1.partial"
${FIND_MIRROR}
mmdebstrap --quiet --variant=extract --architectures="$2" --include="$3" \
  --aptopt='Acquire::Check-Valid-Until "false"' trixie "$1.partial" "deb $mirror trixie main"
[ -e "$1.partial/lib" ] || ln -s usr/lib "$1.partial/lib"
touch "$1.partial"
mv "$1.partial" "$1"
`;

/** Returns a folder with the package's files, and with those of its dependencies. */
async function unpacked(name: string, architecture: string): Promise<string> {
  const folder = join(CACHE, `unpacked-${name}-${architecture}`);
  mkdirSync(CACHE, { recursive: true });
  const args = [`${folder}.lock`, "sh", "-euc", UNPACK, "sh", folder, architecture, name];
  outputOf("here", [name], await runCommand("flock", args, { timeoutMs: UNPACK_TIMEOUT_MS }));
  return folder;
}

/** Fills `folder` for `npm run package -- --runtime`. Its libraries are the emulated system's. */
export async function layOutArm64Runtime(folder: string): Promise<string> {
  const root = await unpacked("nodejs", "arm64");
  mkdirSync(join(folder, "bin"), { recursive: true });
  copyFileSync(join(root, "usr/bin/node"), join(folder, "bin/node"));
  copyFileSync(join(root, "usr/share/doc/nodejs/copyright"), join(folder, "LICENSE"));
  return folder;
}

/** The words that come before a program for arm64. */
export async function arm64Emulator(): Promise<readonly [string, ...string[]]> {
  const qemu = join(await unpacked("qemu-user", "amd64"), "usr/bin/qemu-aarch64");
  // Emulating the newest processor's signed pointers would take most of the time.
  return [qemu, "-cpu", "cortex-a72", "-L", await unpacked("nodejs", "arm64")];
}
