/**
 * Chooses where other nodes send a node's container traffic. A node whose address lies within a
 * cluster network gets no traffic, because the packets would loop through that network.
 */
import { dataAddressOf, lacksAddress } from "../../shared/domain/data-address.ts";
import type { Network, Node } from "../../shared/domain/objects.ts";
import { cached } from "../../shared/util/cached.ts";
import type { NetworkId, NodeId } from "../../shared/util/ids.ts";
import { type IpNumber, lastOf, networkOf, parseCidr, parseIp } from "../../shared/util/ip.ts";

type Subnet = readonly [first: IpNumber, last: IpNumber];

/** A new leader checks every node against every network. */
const SUBNETS = new WeakMap<Network, readonly Subnet[]>();

export function subnetsOf(network: Network): readonly Subnet[] {
  return cached(SUBNETS, network, () =>
    (network.ipam?.pools ?? [])
      .flatMap(({ subnet }) => parseCidr(subnet) ?? [])
      .map((subnet): Subnet => [networkOf(subnet), lastOf(subnet)]),
  );
}

/** Returns a test for subnets that contain the address. */
export function around(address: string): (subnet: Subnet) => boolean {
  const ip = parseIp(address);
  return ([first, last]) =>
    ip?.width === first.width && first.bits <= ip.bits && ip.bits <= last.bits;
}

export class DataAddresses {
  readonly #subnets = new Map<NetworkId, readonly Subnet[]>();
  readonly inside: Set<NodeId> = new Set();

  /** @returns the nodes whose address became usable or unusable */
  putNetwork(
    id: NetworkId,
    network: Network | undefined,
    nodes: Iterable<Node>,
  ): readonly NodeId[] {
    const subnets = network === undefined ? [] : subnetsOf(network);
    const before = this.#subnets.get(id) ?? [];
    if (subnets.length === before.length) return [];
    if (subnets.length === 0) this.#subnets.delete(id);
    else this.#subnets.set(id, subnets);
    const touched = [...before, ...subnets];
    const changed: NodeId[] = [];
    for (const node of nodes) {
      if (touched.some(around(dataAddressOf(node))) && this.putNode(node)) changed.push(node.id);
    }
    return changed;
  }

  /** @returns whether the address became usable or unusable */
  putNode(node: Node): boolean {
    const was = this.inside.has(node.id);
    const hasAddress = around(dataAddressOf(node));
    const is = [...this.#subnets.values()].some((subnets) => subnets.some(hasAddress));
    if (is) this.inside.add(node.id);
    else this.inside.delete(node.id);
    return was !== is;
  }

  removeNode(id: NodeId): void {
    this.inside.delete(id);
  }

  /** Empty when the node is cut off. */
  of(node: Node): string {
    return this.inside.has(node.id) || lacksAddress(node) ? "" : dataAddressOf(node);
  }
}
