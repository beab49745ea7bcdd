/**
 * Tracks network hosts and their networks. Nodes on one network host share a bridge per network,
 * and so its address.
 */
import type { NetworkAttachment, Node } from "../../shared/domain/objects.ts";
import type { NetworkId, NodeId } from "../../shared/util/ids.ts";
import { tally } from "../../shared/util/tally.ts";

export const NO_HOST = "";
const NONE: readonly NetworkAttachment[] = [];

export class NetworkHosts {
  readonly nodes: Map<NodeId, Node> = new Map();
  readonly dirty: Set<string> = new Set();
  /** The nodes that may need a new network, with the fewest replicas of a service that asks. */
  readonly joining: Map<NodeId, number> = new Map();
  readonly #members: Map<string, Set<NodeId>> = new Map();
  readonly #tasks: Map<NodeId, Map<NetworkId, number>> = new Map();
  /** Several nodes have the same address if they share a network host. */
  readonly #claims: Map<string, Set<NodeId>> = new Map();
  readonly #attached: Map<NetworkId, Map<string, number>> = new Map();

  static networkHostOf(node: Node): string {
    return node.description?.networkHost ?? NO_HOST;
  }

  get count(): number {
    return this.#members.size - (this.#members.has(NO_HOST) ? 1 : 0);
  }

  attachedCount(id: NetworkId): number {
    return this.#attached.get(id)?.size ?? 0;
  }

  put(node: Node): void {
    const before = this.nodes.get(node.id);
    this.nodes.set(node.id, node);
    const networkHost = NetworkHosts.networkHostOf(node);
    const was = before === undefined ? undefined : NetworkHosts.networkHostOf(before);
    if (was === networkHost && before?.attachments === node.attachments) return;
    if (before !== undefined) this.#drop(before);
    this.#add(node);
    if (was !== undefined) this.#touch(was);
    this.#touch(networkHost);
    // Nodes that share an address must check who owns it now.
    for (const key of keysOf(node)) {
      for (const other of this.#claims.get(key) ?? []) this.touchNode(other);
    }
  }

  remove(id: NodeId): void {
    const node = this.nodes.get(id);
    if (node === undefined) return;
    this.#drop(node);
    this.nodes.delete(id);
    this.#tasks.delete(id);
    this.joining.delete(id);
    this.#touch(NetworkHosts.networkHostOf(node));
  }

  touchAll(): void {
    for (const networkHost of this.#members.keys()) this.#touch(networkHost);
  }

  touchNode(id: NodeId): void {
    const node = this.nodes.get(id);
    if (node !== undefined) this.#touch(NetworkHosts.networkHostOf(node));
  }

  mark(id: NodeId, isDirty: boolean): void {
    const node = this.nodes.get(id);
    if (isDirty) this.touchNode(id);
    else if (node !== undefined) this.dirty.delete(NetworkHosts.networkHostOf(node));
  }

  touchNetwork(id: NetworkId): void {
    for (const networkHost of this.#attached.get(id)?.keys() ?? []) this.#touch(networkHost);
  }

  #touch(networkHost: string): void {
    const isAttached = (hosts: ReadonlyMap<string, number>): boolean => hosts.has(networkHost);
    if (networkHost !== NO_HOST || [...this.#attached.values()].some(isAttached)) {
      this.dirty.add(networkHost);
    }
  }

  countTask(nodeId: NodeId, networkId: NetworkId, by: 1 | -1, replicas: number): void {
    const networks = this.#tasks.getOrInsertComputed(nodeId, () => new Map<NetworkId, number>());
    if (tally(networks, networkId, by) > 1) return;
    this.touchNode(nodeId);
    if (by < 0 || !this.nodes.get(nodeId)?.description?.networkHost) return;
    this.joining.set(nodeId, Math.min(replicas, this.joining.get(nodeId) ?? replicas));
  }

  nodesOf(networkHost: string): readonly Node[] {
    const ids = [...(this.#members.get(networkHost) ?? [])].sort();
    return ids.flatMap((id) => this.nodes.get(id) ?? []);
  }

  inUse(networkHost: string): ReadonlySet<NetworkId> {
    const found = new Set<NetworkId>();
    for (const id of this.#members.get(networkHost) ?? []) {
      for (const networkId of this.#tasks.get(id)?.keys() ?? []) found.add(networkId);
    }
    return found;
  }

  /**
   * Whether the address belongs to this network host. A node that moves to another host keeps an
   * address that no other node has: usually its machine has restarted.
   */
  isOwn(networkHost: string, networkId: NetworkId, address: string): boolean {
    const [owner] = [...(this.#claims.get(claimKey(networkId, address)) ?? [])].sort();
    const node = owner === undefined ? undefined : this.nodes.get(owner);
    return node !== undefined && NetworkHosts.networkHostOf(node) === networkHost;
  }

  #add(node: Node): void {
    const networkHost = NetworkHosts.networkHostOf(node);
    this.#members.getOrInsertComputed(networkHost, () => new Set()).add(node.id);
    for (const key of keysOf(node)) {
      this.#claims.getOrInsertComputed(key, () => new Set()).add(node.id);
    }
    for (const { networkId } of attachmentsOf(node)) this.#count(networkId, networkHost, 1);
  }

  #drop(node: Node): void {
    const networkHost = NetworkHosts.networkHostOf(node);
    const members = this.#members.get(networkHost);
    members?.delete(node.id);
    if (members?.size === 0) this.#members.delete(networkHost);
    for (const key of keysOf(node)) {
      const claim = this.#claims.get(key);
      for (const other of claim ?? []) this.touchNode(other);
      claim?.delete(node.id);
      if (claim?.size === 0) this.#claims.delete(key);
    }
    for (const { networkId } of attachmentsOf(node)) this.#count(networkId, networkHost, -1);
  }

  #count(networkId: NetworkId, networkHost: string, by: 1 | -1): void {
    const networkHosts = this.#attached.getOrInsertComputed(
      networkId,
      () => new Map<string, number>(),
    );
    tally(networkHosts, networkHost, by);
    if (networkHosts.size === 0) this.#attached.delete(networkId);
  }
}

export function attachmentsOf(node: Node): readonly NetworkAttachment[] {
  return node.attachments ?? NONE;
}

function claimKey(networkId: NetworkId, address: string): string {
  return `${networkId}/${address}`;
}

function keysOf(node: Node): readonly string[] {
  return attachmentsOf(node).flatMap(({ networkId, addresses }) =>
    addresses.map((address) => claimKey(networkId, address)),
  );
}
