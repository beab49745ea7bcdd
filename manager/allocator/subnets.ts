/** Parses a stored object's addresses once, since each new network is compared with all of them. */
import { dataAddressOf } from "../../shared/domain/nodes/data-address.ts";
import type { Network, Node } from "../../shared/domain/objects.ts";
import { cached } from "../../shared/util/cached.ts";
import { type IpNetwork, lastOf, networkOf, parseCidr } from "../../shared/util/ip.ts";

/** `bits` is its first address. */
export interface Subnet extends IpNetwork {
  readonly last: bigint;
}

const PARSED = new WeakMap<object, readonly Subnet[]>();

export function toSubnet(network: IpNetwork): Subnet {
  const { bits, width, prefix } = networkOf(network);
  return { bits, width, prefix, last: lastOf(network).bits };
}

/** Takes a bare address as a subnet of one, and leaves out what is neither. */
export function parseSubnets(texts: readonly string[]): readonly Subnet[] {
  return texts.flatMap((text) => {
    const cidr = text.includes("/") ? text : `${text}/${text.includes(":") ? 128 : 32}`;
    const parsed = parseCidr(cidr);
    return parsed === undefined ? [] : toSubnet(parsed);
  });
}

export function subnetsOf(network: Pick<Network, "ipam">): readonly Subnet[] {
  const pools = network.ipam?.pools ?? [];
  return cached(PARSED, network, () => parseSubnets(pools.map(({ subnet }) => subnet)));
}

/** Empty if the node has no address. */
export function dataSubnetsOf(node: Node): readonly Subnet[] {
  return cached(PARSED, node.status, () => parseSubnets([dataAddressOf(node)]));
}

export function meet(a: Subnet, b: Subnet): boolean {
  return a.width === b.width && a.bits <= b.last && b.bits <= a.last;
}
