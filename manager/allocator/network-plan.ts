/**
 * Chooses a new network's VNI and free subnets, in the transaction that creates the network, so
 * that no two overlap.
 */

import { segmentsOf, vnisOf } from "../../shared/domain/network/segments.ts";
import type {
  Cluster,
  Network,
  NetworkDriverState,
  NetworkPool,
} from "../../shared/domain/objects.ts";
import type { IpamPool, NetworkSpec } from "../../shared/domain/spec.ts";
import {
  formatCidr,
  formatIp,
  type IpNetwork,
  type IpNumber,
  networkOf,
  parseCidr,
} from "../../shared/util/ip.ts";
import { bareAddress, memberRange } from "./address-pool.ts";
import { meet, parseSubnets, type Subnet, subnetsOf, toSubnet } from "./subnets.ts";

/** As in Swarm; users choose lower ones by hand. */
const FIRST_VNI = 4_096;
const LAST_VNI = 2 ** 24 - 1;
const IPV6_SUBNET_PREFIX = 64;

export type NetworkPlan =
  | {
      readonly kind: "planned";
      readonly driverState: NetworkDriverState;
      readonly pools: readonly NetworkPool[];
    }
  | { readonly kind: "no-subnet" | "no-vni" }
  | {
      readonly kind: "overlap";
      readonly config: number;
      readonly subnet: string;
      readonly network: string;
    };

export interface NetworkPlanContext {
  readonly cluster: Pick<Cluster, "id" | "defaultAddressPool" | "subnetSize">;
  readonly networks: readonly Pick<Network, "id" | "spec" | "driverState" | "ipam">[];
  /** Addresses of running tasks whose network was removed; their nodes still use the subnet. */
  readonly lingering: readonly string[];
  /**
   * This machine's networks, routes and name servers (CIDR), avoided while any other subnet is
   * free: a cluster subnet is a route on every node.
   */
  readonly hostNetworks: readonly string[];
  /** These count as much: a network around a node's address would cut that node off. */
  readonly nodeAddresses?: readonly Subnet[];
  /**
   * Networks that nodes report. They count less than the above, so that a node that claims
   * everything can't push a network onto other machines' subnets.
   */
  readonly nodeNetworks: readonly string[];
}

export function planNetwork(spec: NetworkSpec, around: NetworkPlanContext): NetworkPlan {
  const given = (spec.IPAM?.Config ?? []).map((config) => ({
    config,
    subnet: parseCidr(config.Subnet ?? ""),
  }));
  for (const [at, { subnet }] of given.entries()) {
    const wanted = subnet && toSubnet(subnet);
    for (const other of around.networks) {
      const clash = wanted && subnetsOf(other).find((one) => meet(one, wanted));
      if (clash === undefined) continue;
      const network = other.spec.Name ?? other.id;
      return { kind: "overlap", config: at, subnet: formatCidr(clash), network };
    }
  }
  const taken = given.flatMap(({ subnet }) => (subnet === undefined ? [] : toSubnet(subnet)));
  for (const network of around.networks) taken.push(...subnetsOf(network));
  const pools: NetworkPool[] = [];
  for (const { config, subnet } of withDefaults(spec, given)) {
    const chosen =
      subnet === "ipv6" ? freeIpv6(around, taken) : (subnet ?? freeIpv4(around, taken));
    if (chosen === undefined) return { kind: "no-subnet" };
    taken.push(toSubnet(chosen));
    pools.push(poolOf(config, chosen));
  }
  const vnis = nextVnis(around.networks, segmentsOf(pools).length);
  if (vnis === undefined) return { kind: "no-vni" };
  const [vni = 0, ...furtherVnis] = vnis;
  const driverState = { vni, ...(furtherVnis.length > 0 && { furtherVnis }) };
  return { kind: "planned", driverState, pools };
}

type Wanted = { readonly config: IpamPool; readonly subnet: IpNetwork | "ipv6" | undefined };

/** Completes each segment's families, since a task has addresses of one segment only. */
function withDefaults(spec: NetworkSpec, given: readonly Wanted[]): readonly Wanted[] {
  const sixth = given.filter(({ subnet }) => typeof subnet === "object" && subnet.width === 128);
  const segments = Math.max(1, sixth.length, given.length - sixth.length);
  const lacking = (count: number, wanted: Wanted): readonly Wanted[] =>
    Array.from({ length: segments - count }, () => wanted);
  return [
    ...given,
    ...lacking(given.length - sixth.length, { config: {}, subnet: undefined }),
    ...(spec.EnableIPv6 === true ? lacking(sixth.length, { config: {}, subnet: "ipv6" }) : []),
  ];
}

function poolOf(config: IpamPool, subnet: IpNetwork): NetworkPool {
  const range = (config.IPRange ?? "") === "" ? undefined : config.IPRange;
  const gateway = bareAddress(config.Gateway ?? "") ?? freeGateway(config, subnet);
  return {
    subnet: formatCidr(networkOf(subnet)),
    gateway: formatIp(gateway),
    ...(range !== undefined && { ipRange: range }),
  };
}

function freeGateway(config: IpamPool, subnet: IpNetwork): IpNumber {
  const kept = new Set(
    Object.values(config.AuxiliaryAddresses ?? {}).map((text) => bareAddress(text)?.bits),
  );
  const [low, high] = memberRange(subnet);
  let { bits } = low;
  while (kept.has(bits) && bits < high.bits) bits += 1n;
  return { bits, width: subnet.width };
}

/** Continues above the highest VNI, because nodes may remember a released one. */
function nextVnis(
  networks: NetworkPlanContext["networks"],
  count: number,
): readonly number[] | undefined {
  const used = new Set(networks.flatMap((one) => vnisOf(one.driverState ?? { vni: 0 })));
  const above = Math.max(FIRST_VNI - 1, ...used) + 1;
  const found: number[] = [];
  for (const start of [above, FIRST_VNI]) {
    for (let vni = start; vni <= LAST_VNI && found.length < count; vni++) {
      if (!used.has(vni)) found.push(vni);
      used.add(vni);
    }
  }
  return found.length === count ? found : undefined;
}

function freeIpv4(
  { cluster, lingering, hostNetworks, nodeAddresses = [], nodeNetworks }: NetworkPlanContext,
  taken: readonly Subnet[],
): IpNetwork | undefined {
  const prefix = cluster.subnetSize;
  const held = parseSubnets(lingering.map((cidr) => cidr.replace(/\/.*/, "")));
  const hosts = parseSubnets(hostNetworks).concat(nodeAddresses);
  const nodes = parseSubnets(nodeNetworks);
  for (const avoided of fewerAndFewer(hosts, nodes)) {
    for (const text of cluster.defaultAddressPool) {
      const pool = parseCidr(text);
      if (pool === undefined || pool.width !== 32 || pool.prefix > prefix) continue;
      const found = lowestFree(pool, prefix, taken.concat(held, avoided));
      if (found !== undefined) return found;
    }
  }
  return undefined;
}

/**
 * What to avoid, in the order of attempts. The nodes' widest networks are given up first: an
 * engine's address pool may cover the cluster's, while the engine uses little of it. So may a
 * host's route, and its name server must be avoided all the same.
 */
function* fewerAndFewer(
  hosts: readonly Subnet[],
  nodes: readonly Subnet[],
): Iterable<readonly Subnet[]> {
  for (const ofHosts of narrowerAndNarrower(hosts)) {
    for (const ofNodes of narrowerAndNarrower(nodes)) yield [...ofHosts, ...ofNodes];
  }
}

function* narrowerAndNarrower(subnets: readonly Subnet[]): Iterable<readonly Subnet[]> {
  const prefixes = [...new Set(subnets.map(({ prefix }) => prefix))].sort((a, b) => a - b);
  for (const widest of prefixes) yield subnets.filter(({ prefix }) => prefix >= widest);
  yield [];
}

/** Cuts /64s from the cluster's unique local prefix (RFC 4193). */
function freeIpv6(
  { cluster }: NetworkPlanContext,
  taken: readonly Subnet[],
): IpNetwork | undefined {
  let hash = 0xcbf29ce484222325n;
  for (const char of cluster.id) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(char.codePointAt(0) ?? 0)) * 0x100000001b3n);
  }
  const pool: IpNetwork = {
    bits: (0xfdn << 120n) | ((hash & 0xff_ffff_ffffn) << 80n),
    width: 128,
    prefix: 48,
  };
  return lowestFree(pool, IPV6_SUBNET_PREFIX, taken);
}

/** One sweep over the sorted taken subnets. */
function lowestFree(
  pool: IpNetwork,
  prefix: number,
  taken: readonly Subnet[],
): IpNetwork | undefined {
  const size = 1n << BigInt(pool.width - prefix);
  const whole = toSubnet(pool);
  let { bits } = whole;
  const inOrder = taken
    .filter((subnet) => meet(subnet, whole))
    .sort((a, b) => (a.bits < b.bits ? -1 : a.bits > b.bits ? 1 : 0));
  for (const { bits: first, last } of inOrder) {
    if (last < bits) continue;
    if (first > bits + size - 1n) break;
    bits = (last / size + 1n) * size;
  }
  return bits + size - 1n <= whole.last ? { bits, width: pool.width, prefix } : undefined;
}
