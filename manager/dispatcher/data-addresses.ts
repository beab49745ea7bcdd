/**
 * Chooses where other nodes send a node's container traffic. A node whose address lies within a
 * cluster network gets no traffic, because the packets would loop through that network.
 */
import { dataAddressOf, lacksAddress } from "../../shared/domain/data-address.ts";
import type { Network, Node } from "../../shared/domain/objects.ts";
import type { NetworkId, NodeId } from "../../shared/util/ids.ts";
import { contains, type IpNetwork, parseCidr, parseIp } from "../../shared/util/ip.ts";

export function subnetsOf(network: Network | undefined): readonly IpNetwork[] {
  return (network?.ipam?.pools ?? []).flatMap(({ subnet }) => parseCidr(subnet) ?? []);
}

export function isInside(address: string, subnets: readonly IpNetwork[]): boolean {
  const ip = parseIp(address);
  return ip !== undefined && subnets.some((subnet) => contains(subnet, ip));
}

export class DataAddresses {
  readonly #subnets = new Map<NetworkId, readonly IpNetwork[]>();
  readonly inside: Set<NodeId> = new Set();

  /** @returns the nodes whose address became usable or unusable */
  putNetwork(
    id: NetworkId,
    network: Network | undefined,
    nodes: Iterable<Node>,
  ): readonly NodeId[] {
    const subnets = subnetsOf(network);
    const before = this.#subnets.get(id) ?? [];
    if (subnets.length === before.length) return [];
    if (subnets.length === 0) this.#subnets.delete(id);
    else this.#subnets.set(id, subnets);
    const touched = [...before, ...subnets];
    const changed: NodeId[] = [];
    for (const node of nodes) {
      if (isInside(dataAddressOf(node), touched) && this.putNode(node)) changed.push(node.id);
    }
    return changed;
  }

  /** @returns whether the address became usable or unusable */
  putNode(node: Node): boolean {
    const was = this.inside.has(node.id);
    const is = isInside(dataAddressOf(node), [...this.#subnets.values()].flat());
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
