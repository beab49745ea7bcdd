/**
 * Decides which rows of the closed ingress network a host needs, and marks the rows that come into
 * its view or leave it.
 *
 * There, a task that only has routes accepts connections from edges and from its own host alone. So
 * a host that is no *hub* hears only of its own tasks, of published tasks, and of their services. A
 * hub hears of everything: it has an edge, or a published task, which must be able to answer any
 * task that connects to it.
 *
 * INVARIANT: two hosts are each other's peers, or neither knows the other. All are peers while
 * anything is published, because a connection may enter the mesh anywhere.
 */
import type { NetworkId, ServiceId } from "../../shared/util/ids.ts";
import { SetMap } from "../../shared/util/set-map.ts";
import type { RowKind } from "./network-cursor.ts";
import type { HostEntry, NetworkEntry } from "./network-entries.ts";

interface Member {
  readonly networkHost: string;
  readonly serviceId: ServiceId;
  /** By the task's own spec, which may be older than its service's. */
  readonly hasOnlyRoutes: boolean;
}

export class ClosedIngress {
  readonly networkId: NetworkId;
  readonly #network: NetworkEntry;
  readonly #hosts: ReadonlyMap<string, HostEntry>;
  readonly #members = new Map<string, Member>();
  readonly #membersByService = new SetMap<ServiceId, string>();
  /** The ids of services and of members. */
  readonly #published = new Set<string>();
  /** The edges and the published members of each hub, and the other way round. */
  readonly #hubs = new SetMap<string, string>();
  readonly #hubOf = new Map<string, string>();

  /** The caller keeps the entries current. */
  constructor(networkId: NetworkId, network: NetworkEntry, hosts: ReadonlyMap<string, HostEntry>) {
    this.networkId = networkId;
    this.#network = network;
    this.#hosts = hosts;
  }

  /** @param id of a peer, its network host */
  shows(networkHost: string, kind: RowKind, id: string): boolean {
    if (this.#hubs.has(networkHost)) return true;
    if (kind === "peer") return this.#published.size > 0 || this.#hubs.has(id);
    if (this.#published.has(id)) return true;
    const members = kind === "member" ? [id] : [...this.#membersByService.get(id as ServiceId)];
    return members.some((one) => this.#members.get(one)?.networkHost === networkHost);
  }

  /** Lists the hosts on the network for which `shows` is true, and a peer's own. */
  hostsOf(kind: RowKind, id: string): Iterable<string> {
    const all = this.#network.networkHosts;
    // No host has the empty id, so it sees only what all see.
    if (this.shows("", kind, id)) return all;
    const members = kind === "member" ? [id] : [...this.#membersByService.get(id as ServiceId)];
    const own = kind === "peer" ? [id] : members.map((one) => this.#members.get(one)?.networkHost);
    return [...this.#hubs.keys(), ...own].flatMap((one) => (one && all.has(one) ? one : []));
  }

  putMember(id: string, after: Member | undefined): void {
    const before = this.#members.get(id);
    const isPublished = !!after && (!after.hasOnlyRoutes || this.#published.has(after.serviceId));
    const hasMoved = before?.networkHost !== after?.networkHost;
    if (after !== undefined && !hasMoved) this.#members.set(id, after);
    if (!hasMoved && isPublished === this.#published.has(id)) return;
    this.#note(this.hostsOf("member", id), "member", [id]);
    if (before !== undefined) this.#membersByService.remove(before.serviceId, id);
    if (after !== undefined) this.#membersByService.add(after.serviceId, id);
    if (after !== undefined) this.#members.set(id, after);
    else this.#members.delete(id);
    this.#publish(id, isPublished);
    this.putHub(id, isPublished ? after.networkHost : "");
    this.#note(this.hostsOf("member", id), "member", [id]);
    for (const { networkHost, serviceId } of [before, after].filter((one) => one !== undefined)) {
      if (!this.#published.has(serviceId)) this.#note([networkHost], "service", [serviceId]);
    }
  }

  putService(id: ServiceId, isPublished: boolean): void {
    if (isPublished === this.#published.has(id)) return;
    this.#publish(id, isPublished);
    this.#note(this.#network.networkHosts, "service", [id]);
    const members = [...this.#membersByService.get(id)];
    for (const one of members) this.putMember(one, this.#members.get(one));
  }

  /** @param networkHost the host that this node or member makes a hub; empty for none */
  putHub(id: string, networkHost: string): void {
    const before = this.#hubOf.get(id) ?? "";
    if (before === networkHost) return;
    this.#hubs.remove(before, id);
    for (const one of [before, networkHost]) if (!this.#hubs.has(one)) this.#noteHub(one);
    this.#hubOf.delete(id);
    if (networkHost === "") return;
    this.#hubs.add(networkHost, id);
    this.#hubOf.set(id, networkHost);
  }

  #publish(id: string, isPublished: boolean): void {
    const hadMesh = this.#published.size > 0;
    if (isPublished) this.#published.add(id);
    else this.#published.delete(id);
    const all = this.#network.networkHosts;
    if (hadMesh !== this.#published.size > 0) this.#notePeers(all, all);
  }

  /** The host begins or ceases to be a hub. */
  #noteHub(networkHost: string): void {
    const { networkHosts, services } = this.#network;
    if (!networkHosts.has(networkHost)) return;
    const isRouted = (id: string): boolean => !this.#published.has(id);
    this.#note([networkHost], "member", [...this.#members.keys()].filter(isRouted));
    this.#note([networkHost], "service", [...services].filter(isRouted));
    if (this.#published.size > 0) return;
    this.#notePeers([networkHost], networkHosts);
    this.#notePeers(networkHosts, [networkHost]);
  }

  #notePeers(listeners: Iterable<string>, peers: Iterable<string>): void {
    for (const one of peers) this.#note(listeners, "peer", this.#hosts.get(one)?.nodes ?? []);
  }

  #note(listeners: Iterable<string>, kind: RowKind, ids: Iterable<string>): void {
    for (const networkHost of listeners) {
      for (const cursor of this.#hosts.get(networkHost)?.cursors ?? []) {
        for (const id of ids) cursor.note(kind, id);
      }
    }
  }
}
