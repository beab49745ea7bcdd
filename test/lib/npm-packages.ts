/** Keeps npm packages that only a few tests need in the tests' cache, and out of the checkout. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { runCommand } from "./cluster.ts";
import { CACHE } from "./hosts/debian.ts";

const INSTALL_TIMEOUT_MS = 600_000;

/** Arguments: the folder and the packages. An interrupted installation does not count. */
const INSTALL = `
folder=$1; shift
# debian.ts removes the cache's folders after a week without use.
[ ! -d "$folder" ] || exec touch "$folder"
rm -rf "$folder.partial"
mkdir "$folder.partial"
npm install --prefix "$folder.partial" --ignore-scripts --omit=optional --no-audit --no-fund "$@"
mv "$folder.partial" "$folder"
`;

/** @param packages each as `NAME@VERSION` */
export function packagesFolder(...packages: readonly string[]): string {
  return join(CACHE, packages.join("-").replaceAll("@", "-"));
}

/** Returns the folder that has their `node_modules`. */
export async function installPackages(...packages: readonly string[]): Promise<string> {
  const folder = packagesFolder(...packages);
  mkdirSync(CACHE, { recursive: true });
  const script = ["sh", "-euc", INSTALL, "sh", folder, ...packages];
  const { code, stderr } = await runCommand("flock", [`${folder}.lock`, ...script], {
    timeoutMs: INSTALL_TIMEOUT_MS,
  });
  if (code !== 0) throw new Error(`${packages[0]} was not installed: ${stderr.slice(-2000)}`);
  return folder;
}
