/** Sends files to a machine, and installs packages there with apt. */

import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { pipeline } from "node:stream/promises";
import { SYNC_SYSTEM } from "../packages/layout.ts";
import { type Machine, outputOf, type ScriptOptions } from "./machine.ts";

/** Keeps each package that was sent, under its checksum, so that an upgrade can go back to it. */
export const PACKAGE_FOLDER = "/var/cache/skep/packages";
const APT_LOG = "/var/log/skep-install.log";
const APT_FAILED = `apt failed (its output is in ${APT_LOG} there)`;
const NO_UPDATES = "up-to-date";
const LOCK_WAIT_S = 900;
const TIMEOUT_MS = 3_600_000;

const RECEIVE = `set -e
mkdir -p "\${path%/*}"
part=$(mktemp "$path.XXXXXX")
trap 'rm -f "$part"' EXIT HUP PIPE
cat > "$part"
[ "$(sha256sum < "$part")" = "$sum  -" ] || { echo "the file arrived damaged" >&2; exit 1; }
chmod 644 "$part"
sync -d "$part"
mv "$part" "$path"`;

/**
 * apt writes to a log, not to the connection, so that it finishes if the connection breaks. Its own
 * wait for a lock covers only one of its locks, and dpkg has none. It must not follow what packages
 * recommend: wireguard-tools would bring a kernel to a machine that has its provider's.
 */
const APT = `trap '' HUP PIPE
export DEBIAN_FRONTEND=noninteractive APT_LISTCHANGES_FRONTEND=none NEEDRESTART_SUSPEND=1
exec < /dev/null
last=$(mktemp)
trap 'rm -f "$last"' EXIT
step() {
  echo "$1"
  local since=$SECONDS code
  while "\${@:2}" > "$last" 2>&1; code=$?; [ $code != 0 ]; do
    grep -Eq 'Could not get lock|Unable to (acquire|lock)|(is|was) locked by' "$last" || break
    [ $((SECONDS - since)) -lt ${LOCK_WAIT_S} ] || break
    echo "waiting for another program that holds apt's lock" || exit 1
    sleep 2
  done
  cat "$last" >> ${APT_LOG}
  return $code
}
apt=(apt-get -q -y --no-install-recommends
  -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold)
repair() {
  [ -n "$(ls /var/lib/dpkg/updates)$(dpkg --audit 2>&1)" ] || return
  text="finishing an interrupted installation"
  step "$text" dpkg --force-confdef --force-confold --configure -a ||
    step "$text" "\${apt[@]}" install --no-remove --fix-broken
}
fail() {
  grep -E '^(E:|dpkg: error)|Depends:|Conflicts:' "$last" >&2 || cat "$last" >&2
  exit 1
}`;

const INSTALL = `${APT}
# If one of these steps fails, the installation may still work. If not, its error names the cause.
[ -z "$update" ] || step "updating apt's lists" "\${apt[@]}" update
repair
if [ -n "$recommended" ]; then
  optional+=" $(dpkg-deb --field "$recommended" Recommends | tr , '\\n' | sed '/|/d; s/(.*//')"
fi
for name in $optional; do
  [ "$(dpkg-query --show --showformat '\${db:Status-Status}' $name 2>&1)" = installed ] || missing+=" $name"
done
offered=$([ -z "$missing" ] || apt-cache policy $missing | sed -n '/^[^ ]/h; /Candidate: [^(]/{g; s/:$//p}')
# Debian starts a service with HAProxy's package. skepd runs its own HAProxy, on edges only.
unused=$(systemctl -q is-active haproxy.service || grep -x haproxy <<< "$offered")
step "installing packages" "\${apt[@]}" install --no-remove $flags $packages $offered
code=$?
[ -z "$unused" ] || systemctl disable --now haproxy.service >> ${APT_LOG} 2>&1
[ $code = 0 ] || fail
${SYNC_SYSTEM}`;

/** Naming Skep's installed version holds it back, and leaves no mark as `apt-mark hold` would. */
const UPGRADE = `${APT}
own=$(dpkg-query --show --showformat '\${db:Status-Status} skep=\${Version}' skep 2>&1 | sed -n 's/^installed //p')
upgrade=("\${apt[@]}" upgrade --with-new-pkgs $own)
if [ $how = install ]; then
  repair
  step "installing updates" "\${upgrade[@]}" || fail
else
  step "updating apt's lists" "\${apt[@]}" update --error-on=any || fail
  step "downloading updates" "\${upgrade[@]}" --download-only || fail
  "\${upgrade[@]}" --simulate | grep -q '^Inst ' || echo ${NO_UPDATES}
fi`;

/** Sends a package, unless the machine has it already. Returns its path there. */
export async function sendPackage(machine: Machine, file: string): Promise<string> {
  const hash = createHash("sha256");
  await pipeline(createReadStream(file), hash);
  const sum = hash.digest("hex");
  const variables = { sum, path: `${PACKAGE_FOLDER}/${sum}.deb` };
  const present = await machine.run('[ "$(sha256sum < "$path")" = "$sum  -" ]', { variables });
  if (present.code !== 0) {
    const options = { variables, input: createReadStream(file), timeoutMs: TIMEOUT_MS };
    await outputOf(machine, "cannot store the package", RECEIVE, options);
  }
  return variables.path;
}

export interface Installation {
  /** Names of the distribution's packages, and paths that `sendPackage` returned. */
  readonly packages: readonly string[];
  /** These are installed too if the distribution has them, but never upgraded. */
  readonly optional?: readonly string[];
  /** A package's path. What it recommends without an alternative counts as optional. */
  readonly recommendedBy?: string | undefined;
  /** More flags of `apt-get install`, like `--allow-downgrades`. */
  readonly flags?: readonly string[];
  /** Runs `apt-get update` first. True by default. */
  readonly update?: boolean;
  readonly onProgress?: (text: string) => void;
  readonly signal?: AbortSignal;
}

/** Waits for apt's locks, finishes an interrupted dpkg, and never removes a package. */
export async function installPackages(machine: Machine, installation: Installation): Promise<void> {
  const { packages, flags = [], update = true, onProgress, signal } = installation;
  await outputOf(machine, APT_FAILED, INSTALL, {
    variables: {
      packages: packages.join(" "),
      optional: installation.optional?.join(" ") ?? "",
      recommended: installation.recommendedBy ?? "",
      flags: flags.join(" "),
      update: update ? "yes" : "",
    },
    timeoutMs: TIMEOUT_MS,
    onLine: (line) => onProgress?.(line),
    ...(signal === undefined ? {} : { signal }),
  });
}

/** Takes the distribution's updates, and removes no package. Resolves with false if there are none. */
export async function upgradeSystem(
  machine: Machine,
  how: "download" | "install",
  more: Pick<ScriptOptions, "onLine" | "signal">,
): Promise<boolean> {
  const options = { variables: { how }, timeoutMs: TIMEOUT_MS, ...more };
  return !(await outputOf(machine, APT_FAILED, UPGRADE, options)).endsWith(`${NO_UPDATES}\n`);
}
