/**
 * Chooses where other nodes send a node's container traffic. A node whose address lies within a
 * cluster network gets no traffic, because the packets would loop through that network.
 */
import { dataAddressOf, lacksAddress } from "../../shared/domain/nodes/data-address.ts";
import type { Network, Node } from "../../shared/domain/objects.ts";
import type { NetworkId, NodeId } from "../../shared/util/ids.ts";
import { dataSubnetsOf, meet, parseSubnets, type Subnet, subnetsOf } from "../allocator/subnets.ts";

function subnetCount(network: Network | undefined): number {
  return network === undefined ? 0 : subnetsOf(network).length;
}

/** Returns the networks that have the address in a subnet. */
export function networksAround(address: string, networks: Iterable<Network>): readonly Network[] {
  const [ip] = parseSubnets([address]);
  return [...networks].filter((network) => hasAddress(network, ip));
}

function hasAddress(network: Network, address: Subnet | undefined): boolean {
  return address !== undefined && subnetsOf(network).some((subnet) => meet(subnet, address));
}

export class DataAddresses {
  readonly #networks = new Map<NetworkId, Network>();
  readonly inside: Set<NodeId> = new Set();

  /** @returns the nodes whose address became usable or unusable */
  putNetwork(
    id: NetworkId,
    network: Network | undefined,
    nodes: Iterable<Node>,
  ): readonly NodeId[] {
    const before = this.#networks.get(id);
    // A network gets its subnets once, and they never change.
    if (subnetCount(before) === subnetCount(network)) return [];
    if (network === undefined) this.#networks.delete(id);
    else this.#networks.set(id, network);
    const touched = [before, network].filter((one) => one !== undefined);
    const changed: NodeId[] = [];
    for (const node of nodes) {
      const [address] = dataSubnetsOf(node);
      const isTouched = touched.some((one) => hasAddress(one, address));
      if (isTouched && this.putNode(node)) changed.push(node.id);
    }
    return changed;
  }

  /** @returns whether the address became usable or unusable */
  putNode(node: Node): boolean {
    const was = this.inside.has(node.id);
    const is = networksAround(dataAddressOf(node), this.#networks.values()).length > 0;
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
