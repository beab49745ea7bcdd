/** Keeps Debian's packages for bare machines in the tests' cache, and serves them on the router. */
import { createHash } from "node:crypto";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Server } from "../acme/server.ts";
import { runCommand } from "../cluster.ts";
import { BUILD_TIMEOUT_MS, debianRoot, FIND_MIRROR } from "./debian.ts";
import { type DebianRelease, FORKY } from "./engines.ts";
import { type Lan, ROUTER_ADDRESS } from "./lan.ts";

const ADDRESS = `${ROUTER_ADDRESS}:3142`;

/**
 * Arguments: the repository's folder, the root, its suite, and the packages. apt fetches what the
 * root lacks for them, with all that they recommend, and checks Debian's signatures.
 */
const FETCH = `
folder=$1 root=$2 suite=$3
shift 3
if [ -d "$folder" ]; then touch "$folder"; exit; fi
echo "fetching packages of Debian $suite" >&2
${FIND_MIRROR}
rm -rf "$folder.partial"
mkdir -p "$folder.partial/apt/lists/partial" "$folder.partial/partial"
cd "$folder.partial"
keys=$root/usr/share/keyrings/debian-archive-keyring.gpg
echo "deb [signed-by=$keys] $mirror $suite main" >apt/sources.list
apt() {
  apt-get -qq -o Dir::State="$PWD/apt" -o Dir::State::status="$root/var/lib/dpkg/status" \\
    -o Dir::Cache="$PWD/apt" -o Dir::Cache::archives="$PWD" -o Dir::Etc::sourceparts=- \\
    -o Dir::Etc::sourcelist="$PWD/apt/sources.list" -o APT::Sandbox::User=root \\
    -o Acquire::Check-Valid-Until=false -o APT::Install-Recommends=true "$@" >&2
}
apt update --error-on=any
apt install --download-only "$@"
rm -rf apt partial lock
for deb in *.deb; do
  plain=$(echo "$deb" | tr -d %)
  [ "$plain" = "$deb" ] || mv "$deb" "$plain"
  dpkg-deb --field "$plain"
  stat -c 'Filename: ./%n
Size: %s' "$plain"
  printf 'SHA256: %.64s\\n\\n' "$(sha256sum "$plain")"
done >Packages
mv "$folder.partial" "$folder"
`;

/** Returns the folder of a repository with these packages. The first call downloads them. */
export async function aptRepository(
  release: DebianRelease,
  packages: readonly string[],
): Promise<string> {
  const root = await debianRoot(release);
  const hash = createHash("sha256").update(packages.toSorted().join()).digest("hex").slice(0, 12);
  const folder = `${root}-apt-${hash}`;
  const script = ["sh", "-euc", FETCH, "sh", folder, root, release.suite, ...packages];
  const { code, stderr } = await runCommand("flock", [`${folder}.lock`, ...script], {
    timeoutMs: BUILD_TIMEOUT_MS,
  });
  if (code !== 0) throw new Error(`no packages of Debian ${release.suite}: ${stderr.slice(-2000)}`);
  return folder;
}

/** A machine's /etc/apt/sources.list. */
export function aptSources(name: string): string {
  return `deb [trusted=yes] http://${ADDRESS}/${name} ./\n`;
}

/**
 * The server ends with the sandbox.
 * @param repositories folders by the name for `aptSources`; undefined is an empty repository
 */
export async function serveRepositories(
  lan: Pick<Lan, "enter">,
  folder: string,
  repositories: ReadonlyMap<string, string | undefined>,
): Promise<void> {
  const empty = join(folder, "empty");
  mkdirSync(empty, { recursive: true });
  writeFileSync(join(empty, "Packages"), "");
  for (const [name, target] of repositories) symlinkSync(target ?? empty, join(folder, name));
  const programs = join(await debianRoot(FORKY), "usr/bin");
  const place = { enter: lan.enter, address: ROUTER_ADDRESS, programs };
  const server = new Server(place, "busybox", ["httpd", "-f", "-p", ADDRESS, "-h", folder]);
  await server.untilAnswer(`http://${ADDRESS}/empty/Packages`);
}
