/** Packages that bring their own Node.js. Tests cannot download Node's build, so it is their own. */
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { ensureDebian } from "../../cli/features/setup/packages/build-driver.ts";
import { readOwnFiles } from "../../cli/features/setup/packages/own-files-driver.ts";
import { readRuntime } from "../../cli/features/setup/packages/runtime-driver.ts";
import { runCommand } from "./cluster.ts";
import { CACHE } from "./hosts/debian.ts";

const PACKAGES = join(CACHE, "packages");

let built: Promise<string> | undefined;

/** Returns the path of the Debian package of the current build, which is made once and cached. */
export function bundledPackage(): Promise<string> {
  built ??= (async () =>
    ensureDebian(await readOwnFiles(), readRuntime(await ownRuntime()), PACKAGES, () => {}))();
  return built;
}

/** Returns a folder for `npm run package -- --runtime`: Node.js, its libraries and its licence. */
export async function ownRuntime(): Promise<string> {
  const prefix = dirname(dirname(process.execPath));
  const runtime = join(CACHE, `runtime-${process.versions.node}`);
  if (existsSync(runtime)) return runtime;
  mkdirSync(CACHE, { recursive: true });
  const partial = mkdtempSync(`${runtime}-`);
  // The loop also visits what it adds to the set.
  const paths = new Set(["bin/node"]);
  for (const path of paths) {
    mkdirSync(dirname(join(partial, path)), { recursive: true });
    copyFileSync(join(prefix, path), join(partial, path));
    for (const library of await neededBy(join(prefix, path))) {
      if (existsSync(join(prefix, "lib", library))) paths.add(`lib/${library}`);
    }
  }
  // Not every installation of Node.js keeps its licence.
  writeFileSync(join(partial, "LICENSE"), "This text stands for the licence of Node.js.\n");
  // Another test may have been faster.
  if (existsSync(runtime)) rmSync(partial, { recursive: true });
  else renameSync(partial, runtime);
  return runtime;
}

/** Unlike ldd, it reads programs of any architecture. */
async function neededBy(program: string): Promise<readonly string[]> {
  const { code, stdout, stderr } = await runCommand("readelf", ["--dynamic", program]);
  if (code !== 0) throw new Error(`${program} was not read: ${stderr}`);
  return [...stdout.matchAll(/\(NEEDED\).*\[(.*)\]/g)].map((match) => match[1] ?? "");
}
