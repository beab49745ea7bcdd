/**
 * `npm run inside -- COMMAND` runs a command in a current Debian with all programs that tests need,
 * and this machine's checkout, network and Node.js.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, realpathSync, symlinkSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { installDockerode } from "../dockerode.ts";
import { cannotInstall, findCommand, install } from "../machine.ts";
import { prepareReleases } from "../release.ts";
import { installCondaPackages } from "./conda.ts";
import { CACHE, debianRoot } from "./debian.ts";
import { ensureBlankImage } from "./disk.ts";
import { CLI_28, ENGINES, FORKY, SERVERS, TRIXIE } from "./engines.ts";
import { Sandbox } from "./sandbox.ts";
import { STANDARD_PATH, System } from "./system.ts";

/**
 * Builds root file systems in advance, and Skep's releases, because git's history may not be
 * visible inside. @returns why that is impossible here
 */
export async function prepareInside(): Promise<string | undefined> {
  const reason = cannotInstall();
  if (reason !== undefined) return reason;
  install("mmdebstrap");
  ensureBlankImage();
  const releases = [...Object.values(ENGINES).map(({ release }) => release), TRIXIE, SERVERS];
  const others = [installCondaPackages(), installDockerode(), prepareReleases()];
  await Promise.all([...releases.map(debianRoot), ...others]);
  return undefined;
}

/** A machine's usual devices. The cable leads nowhere. */
const OWN_NETWORK = `
ip link set lo up
ip link add eth0 type veth peer name nowhere
ip link set nowhere addrgenmode none up
ip link set eth0 up
ip address add 192.0.2.2/24 dev eth0
ip route add default via 192.0.2.1
exec "$@"
`;

/**
 * @param shared more paths that are the same inside
 * @param ownNetwork the command shares no address and no port with others, and can download nothing
 */
export async function runInside(
  words: readonly string[],
  shared: readonly string[] = [],
  { ownNetwork = false }: { readonly ownNetwork?: boolean } = {},
): Promise<number> {
  const base = await debianRoot(FORKY);
  const sandbox = new Sandbox();
  try {
    // npm needs neighbouring packages.
    const npm = realpathSync(findCommand("npm") ?? "npm");
    const packages = dirname(dirname(dirname(npm)));
    const system = await System.boot({
      name: "tests",
      base,
      disk: join(sandbox.folder, "disk"),
      shared: [CACHE, packages, homedir(), "/etc/ssl/certs", ...shared],
      network: ownNetwork ? ["unshare", "--net"] : [],
      // Nothing listens there, so a question fails at once.
      resolver: ownNetwork ? "nameserver 127.0.0.1\n" : readFileSync("/etc/resolv.conf", "utf8"),
    });
    for (const name of ["npm", "npx"]) {
      const link = system.file(`/usr/local/bin/${name}`);
      if (!existsSync(link)) symlinkSync(join(dirname(npm), `${name}-cli.js`), link);
    }
    const path = `PATH=${join(CACHE, CLI_28)}:${STANDARD_PATH}:${dirname(process.execPath)}`;
    const network = ownNetwork ? ["sh", "-euc", OWN_NETWORK, "sh"] : [];
    const inside = ["env", "-C", process.cwd(), path, ...network, ...words];
    const [command = "", ...args] = [...system.enter, ...inside];
    const child = spawn(command, args, { stdio: "inherit" });
    const [code] = (await once(child, "exit")) as [number | null];
    return code ?? 1;
  } finally {
    sandbox.remove();
  }
}
