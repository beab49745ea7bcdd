/** Packages that bring their own Node.js. Tests cannot download Node's build, so it is conda-forge's. */
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { ensureDebian } from "../../cli/features/setup/packages/build-driver.ts";
import { readOwnFiles } from "../../cli/features/setup/packages/own-files-driver.ts";
import { readRuntime } from "../../cli/features/setup/packages/runtime-driver.ts";
import { runCommand } from "./cluster.ts";
import { installConda } from "./hosts/conda.ts";
import { CONDA, type CondaPackage } from "./hosts/conda-packages.ts";
import { CACHE } from "./hosts/debian.ts";

const PACKAGES = join(CACHE, "packages");

let built: Promise<string> | undefined;

/** Returns the path of the Debian package of the current build, which is made once and cached. */
export function bundledPackage(): Promise<string> {
  built ??= (async () =>
    ensureDebian(await readOwnFiles(), readRuntime(await condaRuntime()), PACKAGES, () => {}))();
  return built;
}

/** Returns a folder for `npm run package -- --runtime`: Node.js, its libraries and its licence. */
export async function condaRuntime(node: CondaPackage = CONDA.node): Promise<string> {
  const prefix = dirname(dirname(await installConda(node)));
  const runtime = join(prefix, "runtime");
  if (existsSync(runtime)) return runtime;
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
  copyFileSync(licenceOf(prefix), join(partial, "LICENSE"));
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

/** conda installs no licence, but leaves it in the unpacked package. */
function licenceOf(prefix: string): string {
  const records = join(prefix, "conda-meta");
  const name = readdirSync(records).find((one) => one.startsWith("nodejs-")) ?? "nodejs";
  const record = JSON.parse(readFileSync(join(records, name), "utf8"));
  return join(record.extracted_package_dir, "info/licenses/LICENSE");
}
