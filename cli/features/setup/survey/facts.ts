/** The script that describes a machine, and the parser of its output, which is hostile text. */

import { RAFT_PORT } from "../../../../shared/domain/nodes/default-ports.ts";
import { type IpNetwork, parseCidr, parseIpAddress } from "../../../../shared/util/ip.ts";
import { jsonIn } from "../../../../shared/util/json.ts";
import { parseHostname, plainLine } from "../../../../shared/util/plain-text.ts";
import { SKEPD_SOCKET } from "../../../connection/docker-context.ts";
import { INSTALLED } from "../packages/layout.ts";

export interface HostAddress {
  readonly ip: string;
  /** Empty if it is not known, or if a NAT has the address. */
  readonly device: string;
}

export interface Membership {
  /** Docker's `LocalNodeState`. */
  readonly state: string;
  readonly nodeId: string;
  readonly isManager: boolean;
  readonly error: string;
}

export interface Facts {
  /** Equal if two addresses lead to one machine. Clones share /etc/machine-id, so it won't do. */
  readonly identity: string;
  /** The name that its node has, or will have. */
  readonly name: string;
  readonly system: Readonly<Record<"id" | "version" | "like" | "kernel" | "architecture", string>>;
  readonly hasSystemd: boolean;
  /** Its clock minus this computer's, in whole seconds. */
  readonly clockOffsetMs: number;
  readonly freeBytes: number;
  /** With swap. */
  readonly memoryBytes: number;
  readonly addresses: readonly HostAddress[];
  /** What it has addresses in, or routes to, and its name servers. */
  readonly networks: readonly IpNetwork[];
  /** skepd's configuration names a pool for the cluster's subnets. */
  readonly hasOwnPool: boolean;
  /** Like "2377/tcp". */
  readonly usedPorts: ReadonlySet<string>;
  readonly raftPort: number;
  readonly wireguardPort: number;
  /** "chosen": skepd's configuration names one. "podman" counts from version 5 on. */
  readonly engine: "none" | "docker" | "podman" | "chosen";
  /** It has Docker 20.10, or will get that. */
  readonly hasOldDocker: boolean;
  readonly hasDockerCli: boolean;
  readonly hasSnapDocker: boolean;
  readonly isInSwarm: boolean;
  readonly hasWireguardTools: boolean;
  /** In the kernel, or as wireguard-go. */
  readonly hasWireguard: boolean;
  /** Undefined while Skep is not installed, or only in part. */
  readonly skepVersion: string | undefined;
  /** One from npm, whose program or unit would come before the package's. */
  readonly hasOtherSkepd: boolean;
  /** Undefined while skepd does not answer. */
  readonly membership: Membership | undefined;
  readonly hasClusterState: boolean;
  /** The login, unless that is root. */
  readonly user: string | undefined;
  readonly mayUseSocket: boolean;
}

/** The first line, whose arrival the caller times. */
export const TIME_LINE = "time ";

/**
 * Prints lines of `KEY VALUE`. It changes nothing, and needs only bash, perl-base and POSIX tools.
 */
export const FACTS_SCRIPT: string = `
echo "${TIME_LINE}$(date +%s)"
exec 2> /dev/null
say() { sed "s/^/$1 /"; echo; }
has() { command -v "$1" > /dev/null; }
info() {
  timeout 20 perl -MIO::Socket::UNIX -e '
    my $server = IO::Socket::UNIX->new(Peer => shift) or exit 1;
    print $server "GET /info HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n";
    print grep /^\\{/, <$server>' "$1"
}
say os < /etc/os-release
uname -s | say kernel
{ dpkg --print-architecture || uname -m; } | say architecture
uname -n | say hostname
echo "identity $(cat /proc/sys/kernel/random/boot_id) $(readlink /proc/self/ns/net)"
[ -d /run/systemd/system ] && echo "has systemd"
grep -E '^(Mem|Swap)Total:' /proc/meminfo | say memory
df -Pk /var/lib | tail -n 1 | say disk
if has ip; then
  ip -o address show up scope global | say address
  ip -4 route show table all | say route
else
  hostname -I | tr ' ' '\\n' | say ip
fi
sed -n 's/^nameserver//p' /etc/resolv.conf /run/systemd/resolve/resolv.conf | say resolver
grep -h ' 0A ' /proc/net/tcp /proc/net/tcp6 | say tcp
grep -h ' 07 ' /proc/net/udp /proc/net/udp6 | say udp
for program in docker dockerd wg wireguard-go; do has $program && echo "has $program"; done
{ [ -d /sys/module/wireguard ] || modprobe --dry-run wireguard; } && echo "has wireguard"
[ -e /snap/bin/docker ] && echo "has snap-docker"
podman --version | say podman
info /var/run/docker.sock | say engine
[ -e /var/lib/docker/swarm/docker-state.json ] && echo "has swarm-state"
say config < ${INSTALLED.config}
dpkg-query --show --showformat '\${db:Status-Status}' skep | say package
skepd --version | say version
for file in /usr/local/{,s}bin/skepd /usr/bin/skepd /etc/systemd/system/skepd.service; do
  [ -f $file ] && ! [ $file -ef ${INSTALLED.skepd} ] && echo "has other-skepd"
done
[ -e /var/lib/skep/swarm/state.json ] && echo "has cluster-state"
# An interrupted run may have left skepd starting or joining.
until=$((SECONDS + 60))
while [ $SECONDS -lt $until ]; do
  skepd=$(info ${SKEPD_SOCKET})
  [[ $skepd == *'"LocalNodeState":"pending"'* || $(systemctl is-active skepd) == *activating ]] || break
  sleep 1
done
echo "skepd $skepd"
if [ "\${SUDO_UID:-0}" != 0 ]; then
  echo "user $SUDO_USER"
  setpriv --reuid "$SUDO_UID" --regid "$SUDO_GID" --init-groups test -w ${SKEPD_SOCKET} && echo "has socket"
fi
exit 0`;

const MAX_WORD = 64;
const MAX_ADDRESSES = 8;
/** Devices of containers and virtual machines, whose addresses every host may have. */
const LOCAL_DEVICE =
  /^(?:lo$|docker|br-[\da-f]{12}|sk[a-z]|podman|cni|virbr|lxc|lxd|incus|flannel)/;

/** @param timeMs this computer's time when the first line arrived */
export function parseFacts(output: string, timeMs: number): Facts {
  const lines = output.split("\n");
  const all = (key: string): readonly string[] =>
    lines.flatMap((line) => (line.startsWith(`${key} `) ? line.slice(key.length + 1).trim() : []));
  const one = (key: string): string => all(key)[0] ?? "";
  const has = (word: string): boolean => all("has").includes(word);
  const os = (name: string): string =>
    word(new RegExp(`^${name}=["']?([^"'\n]*)`, "m").exec(all("os").join("\n"))?.[1]);
  const setting = (key: string): string | undefined => settingIn(all("config"), key);
  const engine = swarmIn(one("engine"));
  const isPodman = Number(/version (\d+)/.exec(one("podman"))?.[1]) >= 5;
  const isDocker = has("dockerd") || (engine !== undefined && !isPodman);
  const isWhole = ["", "installed", "not-installed"].includes(one("package"));
  const memoryKib = all("memory").map((line) => Number(/\d+/.exec(line)));
  const getsOldDocker =
    !isDocker && !isPodman && os("ID") === "debian" && os("VERSION_ID") === "12";
  return {
    identity: one("identity"),
    name: parseHostname(setting("hostname") || one("hostname")),
    system: {
      id: os("ID"),
      version: os("VERSION_ID"),
      like: os("ID_LIKE"),
      kernel: word(one("kernel")),
      architecture: word(one("architecture")),
    },
    hasSystemd: has("systemd"),
    clockOffsetMs: Number(one("time")) * 1000 - Math.floor(timeMs / 1000) * 1000 || 0,
    freeBytes: Number(/ (\d+) +\d+% /.exec(one("disk"))?.[1] ?? Number.POSITIVE_INFINITY) * 1024,
    memoryBytes: memoryKib.reduce((sum, kib) => sum + kib * 1024, 0) || Number.POSITIVE_INFINITY,
    addresses: [...all("address").flatMap(addressIn), ...all("ip").flatMap((ip) => hostAddress(ip))]
      .filter(({ device }) => !LOCAL_DEVICE.test(device))
      .toSorted((a, b) => Number(a.ip.includes(":")) - Number(b.ip.includes(":")))
      .slice(0, MAX_ADDRESSES),
    networks: ["address", "route", "resolver"].flatMap(all).flatMap(networkIn),
    hasOwnPool: (setting("default-address-pools") ?? "[]") !== "[]",
    usedPorts: new Set(["tcp", "udp"].flatMap((protocol) => portsIn(all(protocol), protocol))),
    raftPort: portIn(setting("raft-port")),
    wireguardPort: portIn(setting("wireguard-port")),
    engine: setting("engine") ? "chosen" : isDocker ? "docker" : isPodman ? "podman" : "none",
    hasOldDocker: getsOldDocker || one("engine").includes('"ServerVersion":"20.'),
    hasDockerCli: has("docker"),
    hasSnapDocker: has("snap-docker"),
    isInSwarm: engine ? !["", "inactive"].includes(engine.state) : has("swarm-state"),
    hasWireguardTools: has("wg"),
    hasWireguard: has("wireguard") || has("wireguard-go"),
    skepVersion: isWhole ? /\d+\.\d+\.\d+[\w.+-]{0,40}/.exec(one("version"))?.[0] : undefined,
    hasOtherSkepd: has("other-skepd"),
    membership: swarmIn(one("skepd")),
    hasClusterState: has("cluster-state"),
    user: word(one("user")) || undefined,
    mayUseSocket: one("user") === "" || has("socket"),
  };
}

/** Empty unless the text is an address that one machine can have. */
export function hostAddress(text: string, device = ""): readonly HostAddress[] {
  const ip = parseIpAddress(text);
  return ip === undefined ? [] : [{ ip, device: word(device) }];
}

function word(text: unknown, most = MAX_WORD): string {
  return typeof text === "string" ? plainLine(text, most) : "";
}

function addressIn(line: string): readonly HostAddress[] {
  const [, device = "", ip = ""] = /^\d+: (\S+)\s+inet6? ([\da-f:.]+)/.exec(line) ?? [];
  return / (?:temporary|deprecated|tentative) /.test(line) ? [] : hostAddress(ip, device);
}

/** A name server, and a route to a single address, have no prefix length. */
function networkIn(line: string): IpNetwork | readonly [] {
  const cidr = /[\da-f:.]+\/\d+/.exec(line)?.[0] ?? `${/^[\d.]+/.exec(line)?.[0]}/32`;
  return parseCidr(cidr) ?? [];
}

function portsIn(lines: readonly string[], protocol: string): readonly string[] {
  const ports = lines.flatMap((line) => /^\d+: [\dA-F]+:([\dA-F]{4}) /.exec(line)?.[1] ?? []);
  return ports.map((hex) => `${Number.parseInt(hex, 16)}/${protocol}`);
}

/** Raft and WireGuard have the same default. */
function portIn(text = ""): number {
  return /^[1-9]\d*$/.test(text) && Number(text) < 65_535 ? Number(text) : RAFT_PORT;
}

/** skepd's configuration may have comments, so it is no JSON. */
function settingIn(lines: readonly string[], key: string): string | undefined {
  const text = lines.join("\n").replace(/("[^"\n]*")|\/\/.*|\/\*[\s\S]*?(?:\*\/|$)/g, "$1");
  return new RegExp(`"${key}"\\s*:\\s*"?([^\\s",}]*)`).exec(text)?.[1];
}

/** Reads the answer to GET /info. Undefined if there was none. */
function swarmIn(json: string): Membership | undefined {
  const info: { readonly Swarm?: unknown } = Object(jsonIn(json));
  if (info.Swarm === undefined) return undefined;
  const swarm: Readonly<Record<string, unknown>> = Object(info.Swarm);
  return {
    state: word(swarm["LocalNodeState"]),
    nodeId: word(swarm["NodeID"]),
    isManager: swarm["ControlAvailable"] === true,
    error: word(swarm["Error"], 300),
  };
}
