/** Chooses the address with which each machine joins, and the pool for the cluster's subnets. */

import { isSpecific } from "../../../../shared/domain/network/kernel-routes.ts";
import { isPublicAddress } from "../../../../shared/domain/network/public-address.ts";
import {
  contains,
  type IpNetwork,
  overlap,
  parseCidr,
  parseIp,
} from "../../../../shared/util/ip.ts";
import type { HostAddress } from "../survey/facts.ts";
import type { Probe, Surveyed } from "../survey/survey.ts";

/**
 * Hosters number their private networks from the start of 10.0.0.0/8, and a user may attach one
 * later. The engine's networks begin at 172.17.0.0.
 */
const POOLS = [
  ...Array.from({ length: 15 }, (_, at) => `10.${240 - 16 * at}.0.0/12`),
  "172.16.0.0/16",
  "198.18.0.0/16",
];

export function isWithin(network: IpNetwork | undefined, ip: string): boolean {
  const address = parseIp(ip);
  return network !== undefined && address !== undefined && contains(network, address);
}

/**
 * Takes the network on which most machines have answered each other, and among equals a private
 * one. An answer on any port counts, so that a closed port is reported instead of moving a cluster
 * to public addresses for good.
 *
 * @param machines each has an address
 * @param near an address of the cluster that they join
 * @returns an address by login
 */
export function chooseAddresses(
  machines: readonly Surveyed[],
  probes: readonly Probe[],
  near?: string,
): ReadonlyMap<string, string> {
  const logins = new Set(machines.map(({ login }) => login));
  const senders = new Map<string, Set<string>>();
  for (const { from, member, to, ip, isOpen } of probes) {
    if (!isOpen || (member === undefined && !logins.has(from))) continue;
    senders.set(`${to} ${ip}`, (senders.get(`${to} ${ip}`) ?? new Set<string>()).add(from));
  }
  const reach = (login: string, ip: string): number => senders.get(`${login} ${ip}`)?.size ?? 0;
  const isTried = senders.size > 0;
  const anchors =
    near === undefined ? preferred(machines[0]?.facts.addresses ?? [], isTried) : [near];
  const options = anchors.map((anchor) => {
    const chosen = machines.map(({ login, facts }) => {
      const ranks = (ip: string): readonly number[] => [
        Number(isIpv6(ip) === isIpv6(anchor)),
        Number(isPublicAddress(ip) === isPublicAddress(anchor)),
        reach(login, ip),
        commonBits(ip, anchor),
      ];
      return [login, best(preferred(facts.addresses, isTried), ranks) ?? ""] as const;
    });
    const isAlike = chosen.every(([, ip]) => isPublicAddress(ip) === isPublicAddress(anchor));
    const answers = chosen.reduce((sum, [login, ip]) => sum + reach(login, ip), 0);
    return { chosen, ranks: [answers, Number(isAlike)] };
  });
  return new Map(best(options, ({ ranks }) => ranks)?.chosen);
}

/**
 * Private before public, and IPv4 before IPv6. A private address beside a public one on its device
 * may be the provider's own, as at DigitalOcean, so it counts only if another machine can try it.
 */
function preferred(addresses: readonly HostAddress[], isTried: boolean): readonly string[] {
  const isBesidePublic = (device: string): boolean =>
    addresses.some((one) => one.device === device && !isIpv6(one.ip) && isPublicAddress(one.ip));
  const rank = ({ ip, device }: HostAddress): number => {
    if (isPublicAddress(ip)) return 2;
    if (device === "" || !isBesidePublic(device)) return 0;
    return isTried ? 1 : 3;
  };
  const order = (a: HostAddress, b: HostAddress): number =>
    rank(a) - rank(b) || Number(isIpv6(a.ip)) - Number(isIpv6(b.ip));
  return addresses.toSorted(order).map(({ ip }) => ip);
}

/** The first of the items with the highest ranks, of which an earlier one weighs more. */
function best<Item>(
  items: readonly Item[],
  ranksOf: (item: Item) => readonly number[],
): Item | undefined {
  return items.toSorted((a, b) => {
    const others = ranksOf(a);
    return ranksOf(b).reduce((order, rank, at) => order || rank - (others[at] ?? 0), 0);
  })[0];
}

function isIpv6(ip: string): boolean {
  return ip.includes(":");
}

function commonBits(a: string, b: string): number {
  const [one, other] = [parseIp(a), parseIp(b)];
  if (one === undefined || other?.width !== one.width) return 0;
  return one.bits === other.bits
    ? one.width
    : one.width - (one.bits ^ other.bits).toString(2).length;
}

/**
 * Returns a pool in which no machine has a route or a name server. Returns undefined if there is
 * none, or if the first machine, which creates the cluster, has one in skepd's configuration.
 */
export function choosePool(machines: readonly Surveyed[]): string | undefined {
  if (machines[0]?.facts.hasOwnPool) return undefined;
  const taken = machines.flatMap(({ facts }) => facts.networks).filter(isSpecific);
  return POOLS.find((cidr) => {
    const pool = parseCidr(cidr);
    return pool !== undefined && !taken.some((network) => overlap(network, pool));
  });
}
