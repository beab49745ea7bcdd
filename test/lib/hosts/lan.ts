/**
 * Isolated networks for hosts, each in its own namespace:
 *
 *   host-1 ─┐
 *   host-2 ─┼─ bridge 203.0.113.254 ── router ── 198.51.100.254 ── outsider
 *   client ─┘
 *
 * A station may have a second cable, to a private network without a router. At a hoster, each
 * station on the bridge has one, and that network has a router and a name server.
 */
import { spawnSync } from "node:child_process";
import { type CommandResult, runCommand } from "../cluster.ts";
import { findCommand } from "../machine.ts";
import type { Sandbox } from "./sandbox.ts";

// Reserved for documentation, so no address pool contains them.
const INSIDE = { v4: "203.0.113", v6: "2001:db8:1::" };
const OUTSIDE = { v4: "198.51.100", v6: "2001:db8:2::" };
/** As hosters hand it out. It lies in the default address pool. */
const PRIVATE = "10.0.0";
const ROUTER = 254;
export const ROUTER_ADDRESS = `${INSIDE.v4}.${ROUTER}`;
const HOSTER = { subnet: "10.0.9", range: "10.0.0.0/16", nameServer: "10.0.0.2" };

/** A hoster's private network. See README.md. */
export interface Hoster {
  /** 1450 is usual, and Tailscale's tunnel has 1280. */
  readonly mtu: number;
}

/** systemd's defaults; the rest are the kernel's. */
const HOST_SETTINGS = [
  "net.ipv4.ip_forward=0",
  "net.ipv4.conf.all.rp_filter=2",
  "net.ipv4.conf.default.rp_filter=2",
];
const ROUTER_SETTINGS = [
  "net.ipv4.ip_forward=1",
  "net.ipv6.conf.all.forwarding=1",
  "net.ipv4.conf.all.rp_filter=0",
  // Unanswered refusals would cause timeouts.
  "net.ipv4.icmp_ratelimit=0",
  "net.ipv6.icmp.ratelimit=0",
  // Bridged packets must bypass these rules.
  "net.bridge.bridge-nf-call-iptables=0",
  "net.bridge.bridge-nf-call-ip6tables=0",
];

/** A machine's network namespace. */
export class Station {
  readonly name: string;
  readonly namespace: string;
  readonly address: string;
  readonly address6: string;
  /** In use if the station is attached with a second cable. */
  readonly privateAddress: string;
  /** Replaces `privateAddress` at a hoster. */
  readonly hosterAddress: string;
  readonly mac: string;
  /** The cable's end at the switch. */
  readonly port: string;
  readonly inside: boolean;

  constructor(sandbox: Sandbox, name: string, number: number, inside = true) {
    const net = inside ? INSIDE : OUTSIDE;
    this.name = name;
    this.namespace = sandbox.namespace(name);
    this.address = `${net.v4}.${number}`;
    this.address6 = `${net.v6}${number}`;
    this.privateAddress = `${PRIVATE}.${number}`;
    this.hosterAddress = `${HOSTER.subnet}.${number}`;
    this.mac = `02:00:00:00:0${inside ? 1 : 2}:${number.toString(16).padStart(2, "0")}`;
    this.port = `${inside ? "in" : "out"}${number}`;
    this.inside = inside;
  }

  get enter(): readonly string[] {
    return enter(this.namespace);
  }

  run(command: string, ...args: readonly string[]): Promise<CommandResult> {
    const [nsenter = "", ...words] = [...this.enter, findCommand(command) ?? command, ...args];
    return runCommand(nsenter, words);
  }

  async runOk(command: string, ...args: readonly string[]): Promise<string> {
    return outputOf(this.name, [command, ...args], await this.run(command, ...args));
  }

  /** Fails after two seconds. */
  curl(url: string, ...flags: readonly string[]): Promise<string> {
    return this.runOk("curl", "-gsS", "--fail", "--noproxy", "*", "--max-time", "2", ...flags, url);
  }
}

/** Throws the error output if the command failed. */
export function outputOf(
  where: string,
  words: readonly string[],
  { code, stdout, stderr }: CommandResult,
): string {
  if (code === 0) return stdout.trim();
  throw new Error(`${where}: ${words.join(" ")}: exit ${code}\n${stdout}${stderr}`);
}

/** Drops packets from, to, or between stations. */
interface Fault {
  readonly from?: Station;
  readonly to?: Station;
  /** An nftables match, such as "udp dport 4789". All packets by default. */
  readonly only?: string;
}

export class Lan {
  readonly hoster: Hoster | undefined;
  readonly #switch: string;
  /** The stations with a second cable. */
  readonly #private = new Set<Station>();
  #faults: readonly Fault[] = [];

  constructor(sandbox: Sandbox, hoster?: Hoster) {
    this.hoster = hoster;
    this.#switch = sandbox.namespace("switch");
    ip("netns", "add", this.#switch);
    configure(this.#switch, ROUTER_SETTINGS);
    this.#batch([
      "link set lo up",
      "link add br0 type bridge",
      "link set br0 up",
      "link add br1 up type bridge",
      ...addresses(INSIDE, ROUTER, "br0"),
      // Refuse at once: resolvers ignore "unreachable" and wait.
      "route add local 0.0.0.0/0 dev lo table main",
      "route add local ::/0 dev lo table main",
    ]);
    if (hoster === undefined) return;
    this.#batch([`addr add ${HOSTER.subnet}.${ROUTER}/24 dev br1`]);
    this.#nft(`add table ip hoster
      add chain ip hoster names { type nat hook prerouting priority -100; }
      add rule ip hoster names iifname br1 ip daddr ${HOSTER.nameServer} dnat to ${ROUTER_ADDRESS}\n`);
  }

  /** The machines' /etc/resolv.conf. Their server refuses at once, until `startInternet` runs. */
  get resolver(): string {
    return `nameserver ${this.hoster === undefined ? ROUTER_ADDRESS : HOSTER.nameServer}\n`;
  }

  /** The command prefix that enters the router's network. */
  get enter(): readonly string[] {
    return enter(this.#switch);
  }

  attach(station: Station, hasPrivateCable = false): void {
    const { namespace, port, inside, mac } = station;
    ip("netns", "add", namespace);
    configure(namespace, HOST_SETTINGS);
    this.#batch([`link add ${port} type veth peer name eth0 netns ${namespace} address ${mac}`]);
    const net = inside ? INSIDE : OUTSIDE;
    const router = inside ? [`link set ${port} master br0`] : addresses(OUTSIDE, ROUTER, port);
    this.#batch([...router, `link set ${port} up`]);
    batch(namespace, [
      "link set lo up",
      "link set eth0 up",
      ...addresses(net, Number(station.address.split(".")[3]), "eth0"),
      `route add default via ${net.v4}.${ROUTER}`,
      `route add default via ${net.v6}${ROUTER}`,
    ]);
    if (hasPrivateCable || (inside && this.hoster !== undefined)) this.#attachPrivate(station);
    if (this.#faults.length > 0) this.#program();
  }

  #attachPrivate(station: Station): void {
    const { namespace, port, mac } = station;
    this.#private.add(station);
    const mtu = `mtu ${this.hoster?.mtu ?? 1500}`;
    const peer = `peer name eth1 ${mtu} netns ${namespace} address ${mac}`;
    this.#batch([`link add ${port}p ${mtu} up master br1 type veth ${peer}`]);
    if (this.hoster === undefined) {
      batch(namespace, ["link set eth1 up", `addr add ${station.privateAddress}/24 dev eth1`]);
      return;
    }
    batch(namespace, [
      // A veth would pass a batch of TCP segments whole, whatever their size.
      "link set eth1 up gso_max_segs 1",
      `addr add ${station.hosterAddress}/24 dev eth1`,
      `route add ${HOSTER.range} via ${HOSTER.subnet}.${ROUTER}`,
    ]);
  }

  /** Call before removing the namespace, which removes cables slowly. */
  detach(station: Station): void {
    for (const port of this.#ports(station)) {
      spawnSync(ipCommand(), ["-n", this.#switch, "link", "del", port], { stdio: "ignore" });
    }
  }

  plug(station: Station, plugged: boolean): void {
    this.#batch(this.#ports(station).map((port) => `link set ${port} ${plugged ? "up" : "down"}`));
  }

  block(...faults: readonly Fault[]): void {
    this.#faults = [...this.#faults, ...faults];
    this.#program();
  }

  /** With `other`, only faults between the two. */
  unblock(one: Station, other?: Station): void {
    const names = (fault: Fault, station: Station): boolean =>
      fault.from === station || fault.to === station;
    const stays = (fault: Fault): boolean =>
      !names(fault, one) || (other !== undefined && !names(fault, other));
    this.#faults = this.#faults.filter(stays);
    this.#program();
  }

  #ports(station: Station): readonly string[] {
    return this.#private.has(station) ? [station.port, `${station.port}p`] : [station.port];
  }

  #program(): void {
    const chains = this.#faults.flatMap(({ from, to, only = "" }, index) => {
      const station = to ?? from;
      const match = to !== undefined && from !== undefined ? `ether saddr ${from.mac} ` : "";
      return (station === undefined ? [] : this.#ports(station)).map((port) => {
        const hook = `type filter hook ${to === undefined ? "ingress" : "egress"} device "${port}"`;
        return `chain c${index}${port} {\n ${hook} priority 0\n ${match}${only} drop\n }`;
      });
    });
    const table = `table netdev faults {\n${chains.join("\n")}\n}\n`;
    // Deleting a missing table would fail, so declare it first.
    this.#nft(`table netdev faults\ndelete table netdev faults\n${table}`);
  }

  #nft(rules: string): void {
    const [nsenter = "", ...words] = [...enter(this.#switch), findCommand("nft") ?? "nft"];
    must(nsenter, [...words, "-f", "-"], rules);
  }

  #batch(lines: readonly string[]): void {
    batch(this.#switch, lines);
  }
}

function addresses(net: typeof INSIDE, number: number, device: string): readonly string[] {
  return [
    `addr add ${net.v4}.${number}/24 dev ${device}`,
    // Skips slow duplicate address detection.
    `addr add ${net.v6}${number}/64 dev ${device} nodad`,
  ];
}

function enter(namespace: string): readonly string[] {
  return [findCommand("nsenter") ?? "nsenter", `--net=/run/netns/${namespace}`];
}

function configure(namespace: string, settings: readonly string[]): void {
  const [nsenter = "", ...words] = [...enter(namespace), findCommand("sysctl") ?? "sysctl"];
  must(nsenter, [...words, "-q", "-w", ...settings]);
}

function batch(namespace: string, lines: readonly string[]): void {
  must(ipCommand(), ["-n", namespace, "-batch", "-"], `${lines.join("\n")}\n`);
}

function ip(...args: readonly string[]): void {
  must(ipCommand(), args);
}

function ipCommand(): string {
  return findCommand("ip") ?? "ip";
}

function must(command: string, args: readonly string[], input = ""): void {
  const { status, stderr } = spawnSync(command, args, { encoding: "utf8", input });
  if (status !== 0) throw new Error(`${command} ${args.join(" ")}: ${stderr}\n${input}`);
}
