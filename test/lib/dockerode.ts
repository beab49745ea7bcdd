/**
 * Keeps dockerode, with which a test compares Skep's own engine client, in the tests' cache. As a
 * dependency of the checkout, it would make every `npm install` compile two native addons for ssh.
 */
import { existsSync, mkdirSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { runCommand } from "./cluster.ts";
import { CACHE } from "./hosts/debian.ts";

const VERSION = "5.0.1";
const FOLDER = join(CACHE, `dockerode-${VERSION}`);
const INSTALL_TIMEOUT_MS = 600_000;

/** Arguments: the folder and the version. An interrupted installation does not count. */
const INSTALL = `
# debian.ts removes the cache's folders after a week without use.
[ ! -d "$1" ] || exec touch "$1"
rm -rf "$1.partial"
mkdir "$1.partial"
npm install --prefix "$1.partial" --ignore-scripts --omit=optional --no-audit --no-fund "dockerode@$2"
mv "$1.partial" "$1"
`;

/** The part that tests use. */
interface Dockerode {
  listContainers(options: { all: boolean }): Promise<unknown>;
}

export async function installDockerode(): Promise<void> {
  mkdirSync(CACHE, { recursive: true });
  const script = ["sh", "-euc", INSTALL, "sh", FOLDER, VERSION];
  const { code, stderr } = await runCommand("flock", [`${FOLDER}.lock`, ...script], {
    timeoutMs: INSTALL_TIMEOUT_MS,
  });
  if (code !== 0) throw new Error(`dockerode was not installed: ${stderr.slice(-2000)}`);
}

/** For `skipIf`. Under CI=true the test runs, and fails. */
export function lacksDockerode(): boolean {
  return process.env["CI"] !== "true" && !existsSync(FOLDER);
}

export function dockerodeAt(socketPath: string): Dockerode {
  const Client = createRequire(import.meta.url)(join(FOLDER, "node_modules/dockerode"));
  return new Client({ socketPath });
}
