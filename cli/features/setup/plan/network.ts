/** Chooses the address with which each machine joins, and the pool for the cluster's subnets. */
import {
  contains,
  type IpNetwork,
  overlap,
  parseCidr,
  parseIp,
} from "../../../../shared/util/ip.ts";
import type { HostAddress } from "../survey/facts.ts";
import type { Probe, Surveyed } from "../survey/survey.ts";

/** 100.64.0.0/10 is what Tailscale uses, and some providers. */
const PRIVATE = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7"];

/** The engine's networks begin at 172.17.0.0. */
const POOLS = [
  "10.0.0.0/8",
  ...Array.from({ length: 16 }, (_, at) => `10.${240 - 16 * at}.0.0/12`),
  "172.16.0.0/16",
  "198.18.0.0/16",
];

export function isWithin(network: IpNetwork | undefined, ip: string): boolean {
  const address = parseIp(ip);
  return network !== undefined && address !== undefined && contains(network, address);
}

export function isPrivate(ip: string): boolean {
  return PRIVATE.some((cidr) => isWithin(parseCidr(cidr), ip));
}

/**
 * Takes the network on which most machines have answered each other, and among equals a private one.
 * An answer on any port counts, so that a closed port is reported instead of moving a cluster to
 * public addresses for good.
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
  const anchors = near === undefined ? preferred(machines[0]?.facts.addresses ?? []) : [near];
  const options = anchors.map((anchor) => {
    const chosen = machines.map(({ login, facts }) => {
      const ranks = (ip: string): readonly number[] => [
        Number(isIpv6(ip) === isIpv6(anchor)),
        Number(isPrivate(ip) === isPrivate(anchor)),
        reach(login, ip),
        commonBits(ip, anchor),
      ];
      return [login, best(preferred(facts.addresses), ranks) ?? ""] as const;
    });
    const isAlike = chosen.every(([, ip]) => isPrivate(ip) === isPrivate(anchor));
    const answers = chosen.reduce((sum, [login, ip]) => sum + reach(login, ip), 0);
    return { chosen, ranks: [answers, Number(isAlike)] };
  });
  return new Map(best(options, ({ ranks }) => ranks)?.chosen);
}

/** A private address beside a public one on its device is the provider's own, as at DigitalOcean. */
function preferred(addresses: readonly HostAddress[]): readonly string[] {
  const isShared = (device: string): boolean =>
    addresses.some(({ ip, ...one }) => one.device === device && !isIpv6(ip) && !isPrivate(ip));
  const rank = ({ ip, device }: HostAddress): number =>
    (isPrivate(ip) ? (device !== "" && isShared(device) ? 4 : 0) : 2) + Number(isIpv6(ip));
  return addresses.toSorted((a, b) => rank(a) - rank(b)).map(({ ip }) => ip);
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

/** Returns a pool that no machine has a route to, or undefined if the default will do or none does. */
export function choosePool(machines: readonly Surveyed[]): string | undefined {
  // A VPN's routes to half of all addresses stand for a default route.
  const taken = machines.flatMap(({ facts }) => facts.networks).filter(({ prefix }) => prefix >= 8);
  const free = POOLS.find((cidr) => {
    const pool = parseCidr(cidr);
    return pool !== undefined && !taken.some((network) => overlap(network, pool));
  });
  return free === POOLS[0] ? undefined : free;
}
