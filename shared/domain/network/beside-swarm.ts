/**
 * Finds what a cluster would share with a Docker Swarm on the same engine, and chooses flags that
 * keep the two apart. Both number their networks from 4096, but the kernel tells VXLAN networks
 * apart by port and number, so another port also separates the numbers.
 */

import { ClusterError } from "../../util/errors.ts";
import { overlap, parseCidr } from "../../util/ip.ts";
import type { Cluster, Network } from "../objects.ts";

export interface DataPath {
  /** UDP, for VXLAN. */
  readonly port: number;
  /** CIDR. */
  readonly pools: readonly string[];
  /** CIDR. An ingress network may lie outside the pools. */
  readonly ingress: readonly string[];
}

export interface DockerSwarm {
  readonly controlPorts: readonly number[];
  readonly dataPathPort: number;
  /** CIDR: its pools and networks. */
  readonly subnets: readonly string[];
  /** What else the machine uses, which advice must avoid. */
  readonly hostPorts: readonly number[];
  readonly hostSubnets: readonly string[];
}

/** This node's side, apart from what the cluster decides. */
export interface BesideSwarm {
  readonly swarm: DockerSwarm;
  readonly listenHost: string;
  readonly listenPort: number;
  /** Set if the advertised address has the listening port spelled out, which must change too. */
  readonly advertiseHost?: string;
  /** Set for a join: the control ports of the managers that it names. */
  readonly managerPorts?: readonly number[];
  readonly raftPort: number;
  readonly wireguardPort: number;
}

export interface Overlap {
  readonly what: string;
  /** Whose flag it is: skepd's, that of this node's init or join, or that of the cluster's init. */
  readonly of: "skepd" | "node" | "cluster";
  readonly flags: string;
}

export const DEFAULT_DATA_PATH: DataPath = { port: 4789, pools: ["10.0.0.0/8"], ingress: [] };
/** TCP and UDP; Swarm has no flag for it. */
const GOSSIP_PORT = 7946;
/** The ports right after 2377 belong to the logins (2378) and to etcd. */
const SPARE_CONTROL_PORT = 2387;
/** `skep join` takes this port in other clusters, since their firewalls may be open for it. */
const RELEASED_SPARE_CONTROL_PORT = 2378;
/** The engine's own pools begin at 172.17.0.0, and fill up from there. */
const SPARE_POOLS = [
  "172.16.0.0/16",
  ...Array.from({ length: 16 }, (_, at) => `10.${200 + at}.0.0/16`),
  ...Array.from({ length: 12 }, (_, at) => `172.${31 - at}.0.0/16`),
  "198.18.0.0/16",
];

/** @param init the options of `swarm init`, where 0 and an empty list mean the defaults */
export function dataPathOf(init: {
  readonly dataPathPort: number;
  readonly defaultAddrPool: readonly string[];
}): DataPath {
  const pools = init.defaultAddrPool.length > 0 ? init.defaultAddrPool : DEFAULT_DATA_PATH.pools;
  return { port: init.dataPathPort || DEFAULT_DATA_PATH.port, pools, ingress: [] };
}

export function dataPathIn(cluster: Cluster, networks: Iterable<Network>): DataPath {
  const ingress = [...networks].find(({ spec }) => spec.Ingress === true);
  return {
    port: cluster.dataPathPort || DEFAULT_DATA_PATH.port,
    pools: cluster.defaultAddressPool,
    ingress: (ingress?.ipam?.pools ?? []).map(({ subnet }) => subnet),
  };
}

export function findOverlaps(node: BesideSwarm, dataPath: DataPath): readonly Overlap[] {
  const { swarm, listenHost, listenPort, advertiseHost, raftPort, wireguardPort } = node;
  const swarms = [...swarm.controlPorts, swarm.dataPathPort, GOSSIP_PORT];
  const taken = new Set([...swarms, ...swarm.hostPorts, listenPort, dataPath.port]);
  const free = (from: number, count = 1): number => {
    let port = from;
    while (taken.has(port) || taken.has(port + count - 1)) port++;
    return port;
  };
  const found: Overlap[] = [];
  if (swarms.includes(listenPort)) {
    const isSpare = node.managerPorts?.includes(SPARE_CONTROL_PORT) ?? true;
    const port = free(isSpare ? SPARE_CONTROL_PORT : RELEASED_SPARE_CONTROL_PORT);
    const at = (host: string): string => `${host.includes(":") ? `[${host}]` : host}:${port}`;
    const advertise = advertiseHost === undefined ? "" : ` --advertise-addr ${at(advertiseHost)}`;
    const flags = `--listen-addr ${at(listenHost)}${advertise}`;
    found.push({ what: `port ${listenPort}/tcp (control)`, of: "node", flags });
  }
  if (swarms.includes(raftPort)) {
    const flags = `--raft-port ${free(7950)}`;
    found.push({ what: `port ${raftPort}/tcp (Raft)`, of: "skepd", flags });
  }
  // A key rotation also uses the next port.
  const tunnelPort = [wireguardPort, wireguardPort + 1].find((port) => swarms.includes(port));
  if (tunnelPort !== undefined) {
    const flags = `--wireguard-port ${free(7950, 2)}`;
    found.push({ what: `port ${tunnelPort}/udp (WireGuard)`, of: "skepd", flags });
  }
  if (swarms.includes(dataPath.port)) {
    const what = `port ${dataPath.port}/udp (VXLAN, with the same network numbers)`;
    found.push({ what, of: "cluster", flags: `--data-path-port ${free(4790)}` });
  }
  const shared = [...dataPath.pools, ...dataPath.ingress].find((one) => meets(one, swarm.subnets));
  if (shared !== undefined) {
    const used = [...swarm.subnets, ...swarm.hostSubnets];
    const pool = SPARE_POOLS.find((one) => !meets(one, used)) ?? "A_FREE_SUBNET";
    const flags = `--default-addr-pool ${pool}`;
    found.push({ what: `addresses of ${shared}`, of: "cluster", flags });
  }
  return found;
}

function meets(cidr: string, others: readonly string[]): boolean {
  const one = parseCidr(cidr);
  const parsed = others.flatMap((other) => parseCidr(other) ?? []);
  return one !== undefined && parsed.some((other) => overlap(one, other));
}

export type Entry = "init" | "join" | "restore";

/** Throws FAILED_PRECONDITION unless the cluster and the engine's Swarm share nothing. */
export function checkBesideSwarm(entry: Entry, node: BesideSwarm, dataPath: DataPath): void {
  const overlaps = findOverlaps(node, dataPath);
  if (overlaps.length === 0) return;
  const [skepd, own = "", cluster] = (["skepd", "node", "cluster"] as const).map((of) =>
    flagsOf(overlaps, of),
  );
  const repeat = entry === "init" ? `${own} ${cluster}`.trim() : own;
  const isFixed = entry !== "init" && cluster !== "";
  const steps = [
    isFixed && `- use a cluster that was created with: ${cluster}`,
    skepd !== "" && `- restart skepd with: ${skepd}`,
    repeat !== "" && `- repeat this command with: ${repeat}`,
  ];
  const lines = [
    `this node's engine is in a Docker Swarm, and both would use ${listOf(overlaps)}. ` +
      "Take the engine out of that Swarm, or keep the two apart:",
    ...steps.filter((step) => step !== false),
  ];
  const [flag, address, more] = repeat.split(" ");
  const isOnlyPort = !isFixed && skepd === "" && flag === "--listen-addr" && more === undefined;
  const reason = isOnlyPort && address ? ({ kind: "swarm-has-port", address } as const) : undefined;
  throw new ClusterError("FAILED_PRECONDITION", lines.join("\n"), { reason });
}

export function flagsOf(overlaps: readonly Overlap[], of: Overlap["of"]): string {
  return overlaps.flatMap((one) => (one.of === of ? one.flags : [])).join(" ");
}

export function listOf(overlaps: readonly Overlap[]): string {
  return overlaps.map(({ what }) => what).join(", ");
}
