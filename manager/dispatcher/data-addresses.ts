/**
 * Chooses where other nodes send a node's container traffic. A node whose address lies within a
 * cluster network gets no traffic, because the packets would loop through that network.
 */
import { dataAddressOf, lacksAddress } from "../../shared/domain/nodes/data-address.ts";
import type { Network, Node } from "../../shared/domain/objects.ts";
import { cached } from "../../shared/util/cached.ts";
import type { NetworkId, NodeId } from "../../shared/util/ids.ts";
import { type IpNumber, lastOf, networkOf, parseCidr, parseIp } from "../../shared/util/ip.ts";

type Subnet = readonly [first: IpNumber, last: IpNumber];

/** A new leader checks every node against every network. */
const SUBNETS = new WeakMap<Network, readonly Subnet[]>();

function subnetsOf(network: Network): readonly Subnet[] {
  return cached(SUBNETS, network, () =>
    (network.ipam?.pools ?? [])
      .flatMap(({ subnet }) => parseCidr(subnet) ?? [])
      .map((subnet): Subnet => [networkOf(subnet), lastOf(subnet)]),
  );
}

function subnetCount(network: Network | undefined): number {
  return network === undefined ? 0 : subnetsOf(network).length;
}

/** Returns the networks that have the address in a subnet. */
export function networksAround(address: string, networks: Iterable<Network>): readonly Network[] {
  const ip = parseIp(address);
  const hasAddress = ([first, last]: Subnet): boolean =>
    ip?.width === first.width && first.bits <= ip.bits && ip.bits <= last.bits;
  return [...networks].filter((network) => subnetsOf(network).some(hasAddress));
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
      const isTouched = networksAround(dataAddressOf(node), touched).length > 0;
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
