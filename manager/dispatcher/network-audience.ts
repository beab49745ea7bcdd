/** Tracks which network hosts are on which networks, and so which sessions hear of a change. */
import type { NetworkAttachment, Node } from "../../shared/domain/objects.ts";
import type { NetworkId, NodeId, ServiceId } from "../../shared/util/ids.ts";
import { isSame } from "../../shared/util/is-same.ts";
import type { NetworkCursor } from "./network-cursor.ts";
import type { HostEntry, NetworkEntry } from "./network-entries.ts";

const NONE: readonly never[] = [];

export class NetworkAudience {
  readonly networks: Map<NetworkId, NetworkEntry> = new Map();
  readonly networkHosts: Map<string, HostEntry> = new Map();

  leave(cursor: NetworkCursor): void {
    this.networkHosts.get(cursor.networkHost)?.cursors.delete(cursor);
    this.forgetIdleHost(cursor.networkHost);
  }

  enter(cursor: NetworkCursor, networkHost: string): void {
    this.leave(cursor);
    cursor.restart(networkHost);
    if (networkHost === "") return;
    const entry = this.networkHost(networkHost);
    entry.cursors.add(cursor);
    for (const networkId of entry.networks.keys()) this.tellAll(cursor, networkId);
  }

  tellAll(cursor: NetworkCursor, networkId: NetworkId): void {
    const entry = this.networks.get(networkId);
    cursor.note("network", networkId);
    for (const id of entry?.members.keys() ?? NONE) cursor.note("member", id);
    this.#tellAround(cursor, entry);
  }

  /** Another shared network may keep them visible. */
  #tellAround(cursor: NetworkCursor, entry: NetworkEntry | undefined): void {
    for (const id of entry?.services ?? NONE) cursor.note("service", id);
    for (const networkHost of entry?.networkHosts ?? NONE) {
      if (networkHost === cursor.networkHost) continue;
      for (const id of this.networkHosts.get(networkHost)?.nodes ?? NONE) cursor.note("peer", id);
    }
  }

  *cursorsOn(networkId: NetworkId): Iterable<NetworkCursor> {
    for (const networkHost of this.networks.get(networkId)?.networkHosts ?? NONE) {
      yield* this.networkHosts.get(networkHost)?.cursors ?? NONE;
    }
  }

  cursorsOnAny(networks: readonly { readonly networkId: NetworkId }[]): Set<NetworkCursor> {
    return new Set(networks.flatMap(({ networkId }) => [...this.cursorsOn(networkId)]));
  }

  /** The first node with addresses on a network decides for all. */
  reattach(networkHost: string, nodes: ReadonlyMap<NodeId, Node>): void {
    const entry = this.networkHost(networkHost);
    const before = entry.networks;
    const after = new Map<NetworkId, NetworkAttachment>();
    for (const id of [...entry.nodes].sort()) {
      for (const attachment of nodes.get(id)?.attachments ?? NONE) {
        const { networkId } = attachment;
        if (!after.has(networkId)) after.set(networkId, attachment);
      }
    }
    entry.networks = after;
    for (const networkId of before.keys()) {
      if (after.has(networkId)) continue;
      this.network(networkId).networkHosts.delete(networkHost);
      for (const cursor of entry.cursors) {
        cursor.leave(networkId);
        this.#tellAround(cursor, this.networks.get(networkId));
      }
      this.forgetIdleNetwork(networkId);
    }
    for (const [networkId, attachment] of after) {
      const known = before.get(networkId);
      if (known === undefined) {
        this.network(networkId).networkHosts.add(networkHost);
        for (const cursor of entry.cursors) this.tellAll(cursor, networkId);
      } else if (!isSame(known.addresses, attachment.addresses)) {
        for (const cursor of entry.cursors) cursor.note("network", networkId);
      }
    }
  }

  network(id: NetworkId): NetworkEntry {
    const known = this.networks.get(id);
    if (known !== undefined) return known;
    const made = {
      network: undefined,
      members: new Map(),
      services: new Set<ServiceId>(),
      networkHosts: new Set<string>(),
    };
    this.networks.set(id, made);
    return made;
  }

  forgetIdleNetwork(id: NetworkId): void {
    const entry = this.networks.get(id);
    if (entry === undefined || entry.network !== undefined) return;
    if (entry.members.size + entry.services.size + entry.networkHosts.size === 0)
      this.networks.delete(id);
  }

  networkHost(networkHost: string): HostEntry {
    const known = this.networkHosts.get(networkHost);
    if (known !== undefined) return known;
    const made = {
      nodes: new Set<NodeId>(),
      cursors: new Set<NetworkCursor>(),
      networks: new Map(),
    };
    this.networkHosts.set(networkHost, made);
    return made;
  }

  forgetIdleHost(networkHost: string): void {
    const entry = this.networkHosts.get(networkHost);
    if (entry !== undefined && entry.nodes.size + entry.cursors.size === 0)
      this.networkHosts.delete(networkHost);
  }
}
