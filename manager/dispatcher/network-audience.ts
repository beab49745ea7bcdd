/** Tracks which network hosts are on which networks, and so which sessions hear of a change. */
import type { NetworkAttachment, Node } from "../../shared/domain/objects.ts";
import type { NetworkId, NodeId, ServiceId } from "../../shared/util/ids.ts";
import { isSame } from "../../shared/util/is-same.ts";
import type { ClosedIngress } from "./closed-ingress.ts";
import type { NetworkCursor, RowKind } from "./network-cursor.ts";
import type { HostEntry, NetworkEntry } from "./network-entries.ts";

const NONE: readonly never[] = [];

export class NetworkAudience {
  readonly networks: Map<NetworkId, NetworkEntry> = new Map();
  readonly networkHosts: Map<string, HostEntry> = new Map();
  closed: ClosedIngress | undefined;

  /** Whether a host on the network hears of the row. A peer's `id` is its network host. */
  shows(networkId: NetworkId, networkHost: string, kind: RowKind, id: string): boolean {
    return this.closed?.networkId !== networkId || this.closed.shows(networkHost, kind, id);
  }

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
    cursor.note("network", networkId);
    for (const id of this.networks.get(networkId)?.members.keys() ?? NONE) {
      if (this.shows(networkId, cursor.networkHost, "member", id)) cursor.note("member", id);
    }
    this.#tellAround(cursor, networkId);
  }

  /** Another shared network may keep them visible. */
  #tellAround(cursor: NetworkCursor, networkId: NetworkId): void {
    for (const id of this.networks.get(networkId)?.services ?? NONE) {
      if (this.shows(networkId, cursor.networkHost, "service", id)) cursor.note("service", id);
    }
    for (const networkHost of this.#hostsOf(networkId, "peer", cursor.networkHost)) {
      if (networkHost === cursor.networkHost) continue;
      for (const id of this.networkHosts.get(networkHost)?.nodes ?? NONE) cursor.note("peer", id);
    }
  }

  #hostsOf(networkId: NetworkId, kind: RowKind, id: string): Iterable<string> {
    const isPart = kind !== "network" && this.closed?.networkId === networkId;
    return (
      (isPart && this.closed?.hostsOf(kind, id)) ||
      (this.networks.get(networkId)?.networkHosts ?? NONE)
    );
  }

  /** Without a row: all sessions on the network. */
  *cursorsOn(networkId: NetworkId, kind: RowKind = "network", id = ""): Iterable<NetworkCursor> {
    for (const networkHost of this.#hostsOf(networkId, kind, id)) {
      yield* this.networkHosts.get(networkHost)?.cursors ?? NONE;
    }
  }

  /** Returns the sessions that know the host's nodes through one of these networks. */
  peersOf(networkHost: string, on: readonly NetworkAttachment[]): Set<NetworkCursor> {
    return new Set(on.flatMap((one) => [...this.cursorsOn(one.networkId, "peer", networkHost)]));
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
        this.#tellAround(cursor, networkId);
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
