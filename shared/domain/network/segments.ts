/**
 * Splits a network into segments, because an engine's bridge takes one subnet per address family.
 * Segment n has the n-th subnet of each family. See agent/network/README.md.
 *
 * INVARIANT: a network's subnets keep their order, so that its segments never change.
 */
import { contains, parseCidr, parseIp } from "../../util/ip.ts";

interface Subnet {
  readonly subnet: string;
}

/** Returns at least one. */
export function segmentsOf<S extends Subnet>(subnets: readonly S[]): readonly (readonly S[])[] {
  const families = [false, true].map((ipv6) =>
    subnets.filter(({ subnet }) => subnet.includes(":") === ipv6),
  );
  const count = Math.max(1, ...families.map(({ length }) => length));
  return Array.from({ length: count }, (_, at) =>
    subnets.filter((one) => families.some((family) => family[at] === one)),
  );
}

/** The first segment has the network's own id. */
export function segmentId(networkId: string, at: number): string {
  return at === 0 ? networkId : `${networkId}.${at + 1}`;
}

/** @param address bare, or CIDR */
export function isWithin({ subnet }: Subnet, address: string): boolean {
  const cidr = parseCidr(subnet);
  const ip = parseIp(address.split("/")[0] ?? address);
  return cidr !== undefined && ip !== undefined && contains(cidr, ip);
}

export function segmentHolding(
  segments: readonly (readonly Subnet[])[],
  addresses: readonly string[],
): number | undefined {
  const at = segments.findIndex((subnets) =>
    addresses.every((address) => subnets.some((subnet) => isWithin(subnet, address))),
  );
  return at < 0 ? undefined : at;
}

export function vnisOf(given: {
  readonly vni: number;
  readonly furtherVnis?: readonly number[];
}): readonly number[] {
  return [given.vni, ...(given.furtherVnis ?? [])];
}
