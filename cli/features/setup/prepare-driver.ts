/** Installs what a machine lacks, and starts its skepd. */

import { SKEPD_SOCKET } from "../../connection/docker-context.ts";
import type { CliContext } from "../../context/context.ts";
import { installPackages, sendPackage } from "./machines/install-driver.ts";
import { type Machine, outputOf } from "./machines/machine.ts";
import { INSTALLED, SYNC_SYSTEM } from "./packages/layout.ts";
import type { MachinePlan } from "./plan/plan.ts";

const START_TIMEOUT_MS = 300_000;
/** What docker.io recommends and needs in practice. Only Debian 13 and later have docker-cli. */
const WITH_DOCKER = ["apparmor", "ca-certificates", "docker-cli", "git", "xz-utils"];

/**
 * Limits the build cache to a tenth of its disk. Docker reads the file when apt starts it. Docker
 * 20.10 knows only `defaultKeepStorage`, and 28 and later still take it. A user's file stays as it is,
 * unless it is empty.
 */
const LIMIT_BUILD_CACHE = `set -e
file=/etc/docker/daemon.json
if [ -s $file ] || [ -L $file ]; then exit; fi
folder=/var/lib/docker
[ -d $folder ] || folder=/var/lib
limit=$(($(stat -f -c '%b * %S' $folder) / 10 / 1024 / 1024))
mkdir -p /etc/docker
echo '{ "builder": { "gc": { "enabled": true, "defaultKeepStorage": "'$limit'MB" } } }' > $file.skep
sync -d $file.skep
mv $file.skep $file
sync -d /etc/docker`;

/**
 * Settings go into the unit's environment, which leaves the administrator's file as it is. skepd
 * reads the host's name and looks for an engine only when it starts. A member's skepd is never
 * restarted: with autolock, a manager would come back locked.
 */
const START = `set -e
trap '' HUP PIPE
setting() {
  mkdir -p /etc/systemd/system/${INSTALLED.unit}.d
  local file="/etc/systemd/system/${INSTALLED.unit}.d/$1.conf"
  printf '[Service]\\nEnvironment=%s=%s\\n' "$2" "$3" > "$file.part"
  sync -d "$file.part"
  mv "$file.part" "$file"
  systemctl daemon-reload
}
if [ -n "$podman" ]; then
  systemctl --quiet enable --now podman.socket
  setting engine SKEPD_ENGINE unix:///run/podman/podman.sock
fi
if [ -n "$joins" ]; then
  if [ -n "$docker" ] && systemctl cat docker.service > /dev/null 2>&1; then
    systemctl --quiet enable --now docker.service
  fi
  systemctl --quiet enable ${INSTALLED.unit}
  timeout 200 systemctl restart ${INSTALLED.unit} ||
    { journalctl --unit ${INSTALLED.unit} --lines 3 --output cat >&2; exit 1; }
fi
if [ -n "$user" ]; then
  group=$(stat -c %G ${SKEPD_SOCKET})
  if [ "$group" = root ]; then
    group=skep
    getent group $group > /dev/null || groupadd --system $group
    setting group SKEPD_GROUP $group
    chgrp $group ${SKEPD_SOCKET}
  fi
  gpasswd --add "$user" "$group" > /dev/null
fi
${SYNC_SYSTEM}`;

/**
 * @param file Skep's package, if the plan installs it
 * @returns the time that apt took, in milliseconds
 */
export async function prepareMachine(
  context: CliContext,
  machine: Machine,
  plan: MachinePlan,
  file: string | undefined,
  onProgress: (text: string) => void,
): Promise<number> {
  if (file !== undefined) onProgress("sending the package");
  const path = file === undefined ? undefined : await sendPackage(machine, file);
  const packages = path === undefined ? plan.packages : [...plan.packages, path];
  const sinceMs = context.now();
  if (packages.length > 0) {
    const installsDocker = packages.includes("docker.io");
    if (installsDocker) await outputOf(machine, "cannot configure Docker", LIMIT_BUILD_CACHE);
    const optional = installsDocker ? WITH_DOCKER : [];
    await installPackages(machine, { packages, optional, recommendedBy: path, onProgress });
  }
  const aptMs = context.now() - sinceMs;
  if (plan.entry !== "none") onProgress("starting skepd");
  const variables = {
    joins: plan.entry === "none" ? "" : "yes",
    docker: ["none", "docker"].includes(plan.facts.engine) ? "yes" : "",
    podman: plan.startsPodman ? "yes" : "",
    user: plan.grantsSocket ? (plan.facts.user ?? "") : "",
  };
  await outputOf(machine, "cannot set skepd up", START, { variables, timeoutMs: START_TIMEOUT_MS });
  return aptMs;
}
