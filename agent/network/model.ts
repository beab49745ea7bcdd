/**
 * This node's networks as the managers last described them. Returns what each NetworkState changed,
 * so that drivers only handle changes. Only NetworkLoop writes the model.
 */

import type { BindAddress } from "../../shared/domain/network/bind-address.ts";
import type { IpSubnet } from "../../shared/domain/network/subnet.ts";
import type { WireguardKey } from "../../shared/domain/network/values.ts";
import type { Port } from "../../shared/domain/objects.ts";
import type { Labels } from "../../shared/domain/spec.ts";
import type { NetworkId, NodeId, ServiceId, TaskId } from "../../shared/util/ids.ts";
import type { IpAddress } from "../../shared/util/ip.ts";
import { SetMap } from "../../shared/util/set-map.ts";

export interface OverlayNetwork {
  readonly id: NetworkId;
  readonly name: string;
  readonly vni: number;
  /** VNIs of the segments after the first. */
  readonly furtherVnis: readonly number[];
  readonly subnets: readonly NetworkSubnet[];
  readonly internal: boolean;
  readonly attachable: boolean;
  readonly ingress: boolean;
  /** Of the ingress network: its tasks accept only their published and routed ports. */
  readonly closed?: boolean;
  readonly encrypted: boolean;
  /** The network was encrypted while containers were on it, and a container can't change its MTU. */
  readonly keepsPlainMtu?: boolean;
  readonly options: Labels;
  readonly labels: Labels;
  readonly dataPathPort: number;
}

export interface NetworkSubnet {
  readonly subnet: IpSubnet;
  /** This network host's address; empty until the managers choose it. */
  readonly gateway: IpAddress | "";
  /** Shared by bridges whose nodes have no address in this segment. */
  readonly sharedGateway?: IpAddress;
}

/** A node on another network host. */
export interface NetworkPeer {
  readonly nodeId: NodeId;
  readonly networkHost: string;
  /** Destination of its VXLAN packets. */
  readonly addr: IpAddress;
  readonly wireguardKey: WireguardKey | "";
  readonly wireguardPort: number;
  /** Announced during a rotation, else empty. */
  readonly wireguardNextKey: WireguardKey | "";
  readonly wireguardNextPort: number;
  readonly gateways: readonly PeerGateway[];
  /** True if it may connect to routed ports. */
  readonly edge?: boolean;
}

export interface PeerGateway {
  readonly networkId: NetworkId;
  readonly addresses: readonly IpAddress[];
}

export interface NetworkMember {
  /** TASK_ID/NETWORK_ID */
  readonly id: string;
  readonly taskId: TaskId;
  readonly networkId: NetworkId;
  /** Empty for an attached container. */
  readonly serviceId: ServiceId | "";
  readonly nodeId: NodeId;
  readonly networkHost: string;
  /** Empty for a task on its host's network. */
  readonly addresses: readonly IpAddress[];
  readonly aliases: readonly string[];
  /** SERVICE.SLOT.TASK_ID */
  readonly taskName: string;
  /** Empty unless the task's spec sets one. */
  readonly hostname: string;
  /** The host name contains what the task's node says of itself. */
  readonly hostnameFromNode: boolean;
  /** The short form. Empty until the task runs. */
  readonly containerId: string;
  /** About to stop. A member that is neither ready, standby nor leaving is starting. */
  readonly leaving: boolean;
  /** Running, healthy and not stopping: gets new connections. */
  readonly ready: boolean;
  /** Not ready only because it fails its traffic check. Its own names and `tasks.NAME` have it. */
  readonly standby?: boolean;
  /** Started, but not healthy yet. Its virtual address leads to it while no task is ready. */
  readonly standsIn?: boolean;
  readonly nodeDown?: boolean;
  /** Its node has been down for longer than the task waits for it. */
  readonly overdue?: boolean;
  /** The node's address, for a task on its host's network. */
  readonly hostAddr: IpAddress | "";
  readonly hostPorts: readonly Port[];
  /** Those of the task's own spec, which may be older than its service's. */
  readonly routedPorts?: readonly number[];
  readonly confinement?: Confinement;
}

/** A preview's task connects only to the containers on its networks, and to these hosts. */
export interface Confinement {
  readonly previewId: string;
  /** See shared/features/previews/open-hosts.ts. */
  readonly openHosts: readonly string[];
}

export interface NetworkService {
  readonly id: ServiceId;
  readonly name: string;
  /** Absent outside a stack. */
  readonly stack?: string;
  /** The host name of all its tasks, if other services get the virtual address for it. */
  readonly hostname?: string;
  /** Empty for dnsrr services. */
  readonly virtualIps: readonly { readonly networkId: NetworkId; readonly addr: IpAddress }[];
  /** These ports have no entry in the label `skep.publish.bind`. */
  readonly ports: readonly Port[];
  readonly boundPorts: readonly BoundPorts[];
  /** Edges connect to these TCP ports of the tasks. */
  readonly routedPorts?: readonly number[];
  readonly aliases: readonly ServiceAliases[];
  /** Only labels with the prefix `skep.`. */
  readonly labels: Labels;
  readonly networkIds: readonly NetworkId[];
}

/** Ingress ports that answer at one address. A port with several addresses is listed for each. */
export interface BoundPorts {
  readonly address: BindAddress;
  readonly ports: readonly Port[];
}

export interface ServiceAliases {
  readonly networkId: NetworkId;
  readonly names: readonly string[];
}

/** These published ports of this host answer only private addresses and the cluster's nodes. */
export interface PrivatePorts {
  readonly ports: readonly Port[];
  /** The nodes' public addresses. */
  readonly nodes: readonly IpAddress[];
}

export interface NetworkUpdate {
  /** Removes everything that is not listed. */
  readonly complete: boolean;
  readonly networks: readonly OverlayNetwork[];
  readonly removedNetworks: readonly NetworkId[];
  readonly peers: readonly NetworkPeer[];
  readonly removedPeers: readonly NodeId[];
  readonly members: readonly NetworkMember[];
  readonly removedMembers: readonly string[];
  readonly services: readonly NetworkService[];
  readonly removedServices: readonly ServiceId[];
  readonly drainedTasks: readonly TaskId[];
  /** This node's next WireGuard key, once all peers have it. */
  readonly knownKey: WireguardKey | "";
  /** If absent, the earlier ones stay, unless the update is complete. */
  readonly privatePorts?: PrivatePorts;
}

export interface Changed<T> {
  readonly before: T | undefined;
  readonly after: T | undefined;
}

export interface NetworkChange {
  readonly networks: readonly Changed<OverlayNetwork>[];
  readonly peers: readonly Changed<NetworkPeer>[];
  readonly members: readonly Changed<NetworkMember>[];
  readonly services: readonly Changed<NetworkService>[];
  /** Tasks of this node that may stop now. */
  readonly drained: readonly TaskId[];
  readonly knownKey: WireguardKey | "";
}

export class NetworkModel {
  readonly #networks = new Table<OverlayNetwork>(({ id }) => id);
  readonly #peers = new Table<NetworkPeer>(({ nodeId }) => nodeId);
  readonly #members = new Table<NetworkMember>(({ id }) => id);
  readonly #services = new Table<NetworkService>(({ id }) => id);
  readonly #membersByNetwork = new Index<NetworkMember>(({ networkId }) => [networkId]);
  readonly #membersByTask = new Index<NetworkMember>(({ taskId }) => [taskId]);
  readonly #membersByService = new Index<NetworkMember>(({ serviceId, networkId }) =>
    serviceId === "" ? [] : [`${serviceId}/${networkId}`],
  );
  readonly #servicesByNetwork = new Index<NetworkService>(({ networkIds }) => networkIds);
  #privatePorts: PrivatePorts | undefined;

  /** A row that is both removed and listed stays. */
  apply(update: NetworkUpdate): NetworkChange {
    if (update.complete) {
      for (const table of [this.#networks, this.#peers, this.#members, this.#services]) {
        table.removeAll();
      }
    }
    if (update.complete || update.privatePorts)
      this.#privatePorts = update.privatePorts?.ports.length ? update.privatePorts : undefined;
    for (const id of update.removedNetworks) this.#removeNetwork(id);
    for (const id of update.removedPeers) this.#peers.remove(id);
    for (const id of update.removedMembers) this.#members.remove(id);
    for (const id of update.removedServices) this.#services.remove(id);
    for (const network of update.networks) this.#networks.put(network);
    for (const peer of update.peers) this.#peers.put(peer);
    for (const member of update.members) this.#members.put(member);
    for (const service of update.services) this.#services.put(service);
    const members = this.#members.commit();
    const services = this.#services.commit();
    for (const index of [this.#membersByNetwork, this.#membersByTask, this.#membersByService]) {
      index.note(members);
    }
    this.#servicesByNetwork.note(services);
    const networks = this.#networks.commit();
    return {
      networks,
      peers: this.#peers.commit(),
      members,
      services,
      drained: update.drainedTasks,
      knownKey: update.knownKey,
    };
  }

  #removeNetwork(id: NetworkId): void {
    this.#networks.remove(id);
    for (const member of this.#membersByNetwork.get(id)) this.#members.remove(member.id);
  }

  /** Turns an empty model into this one. */
  snapshot(): NetworkUpdate {
    return {
      complete: true,
      networks: [...this.#networks.values()],
      removedNetworks: [],
      peers: [...this.#peers.values()],
      removedPeers: [],
      members: [...this.#members.values()],
      removedMembers: [],
      services: [...this.#services.values()],
      removedServices: [],
      drainedTasks: [],
      knownKey: "",
      ...(this.#privatePorts && { privatePorts: this.#privatePorts }),
    };
  }

  /** Undefined if there are none. */
  privatePorts(): PrivatePorts | undefined {
    return this.#privatePorts;
  }

  networks(): Iterable<OverlayNetwork> {
    return this.#networks.values();
  }

  network(id: NetworkId): OverlayNetwork | undefined {
    return this.#networks.get(id);
  }

  ingress(): OverlayNetwork | undefined {
    for (const network of this.#networks.values()) if (network.ingress) return network;
    return undefined;
  }

  peers(): Iterable<NetworkPeer> {
    return this.#peers.values();
  }

  peer(nodeId: NodeId): NetworkPeer | undefined {
    return this.#peers.get(nodeId);
  }

  members(): Iterable<NetworkMember> {
    return this.#members.values();
  }

  member(taskId: TaskId, networkId: NetworkId): NetworkMember | undefined {
    return this.#members.get(memberId(taskId, networkId));
  }

  membersOf(taskId: TaskId): Iterable<NetworkMember> {
    return this.#membersByTask.get(taskId);
  }

  tasksOf(serviceId: ServiceId, networkId: NetworkId): readonly NetworkMember[] {
    return [...this.#membersByService.get(`${serviceId}/${networkId}`)];
  }

  backends(serviceId: ServiceId, networkId: NetworkId): readonly NetworkMember[] {
    return this.tasksOf(serviceId, networkId).filter(({ ready }) => ready);
  }

  services(): Iterable<NetworkService> {
    return this.#services.values();
  }

  service(id: ServiceId): NetworkService | undefined {
    return this.#services.get(id);
  }

  servicesOn(networkId: NetworkId): Iterable<NetworkService> {
    return this.#servicesByNetwork.get(networkId);
  }
}

export function memberId(taskId: TaskId, networkId: NetworkId): string {
  return `${taskId}/${networkId}`;
}

/** Rows by id, with their changes since the last commit. */
class Table<T> {
  readonly #rows = new Map<string, T>();
  readonly #touched = new Map<string, T | undefined>();
  readonly #idOf: (row: T) => string;

  constructor(idOf: (row: T) => string) {
    this.#idOf = idOf;
  }

  get(id: string): T | undefined {
    return this.#rows.get(id);
  }

  values(): Iterable<T> {
    return this.#rows.values();
  }

  put(row: T): void {
    const id = this.#idOf(row);
    this.#touch(id);
    this.#rows.set(id, row);
  }

  remove(id: string): void {
    this.#touch(id);
    this.#rows.delete(id);
  }

  removeAll(): void {
    for (const id of this.#rows.keys()) this.#touch(id);
    this.#rows.clear();
  }

  #touch(id: string): void {
    if (!this.#touched.has(id)) this.#touched.set(id, this.#rows.get(id));
  }

  commit(): readonly Changed<T>[] {
    const changes: Changed<T>[] = [];
    for (const [id, before] of this.#touched) {
      const after = this.#rows.get(id);
      if (before === after) continue;
      // decode-state.ts gives fields a fixed order.
      const isSame = before !== undefined && JSON.stringify(before) === JSON.stringify(after);
      if (isSame) this.#rows.set(id, before);
      else changes.push({ before, after });
    }
    this.#touched.clear();
    return changes;
  }
}

/** Rows by keys that follow from them. */
export class Index<T> {
  readonly #rows = new SetMap<string, T>();
  readonly #keysOf: (row: T) => readonly string[];

  constructor(keysOf: (row: T) => readonly string[]) {
    this.#keysOf = keysOf;
  }

  get(key: string): Iterable<T> {
    return this.#rows.get(key);
  }

  note(changes: readonly Changed<T>[]): void {
    for (const { before, after } of changes) {
      if (before !== undefined)
        for (const key of this.#keysOf(before)) this.#rows.remove(key, before);
      if (after !== undefined) for (const key of this.#keysOf(after)) this.#rows.add(key, after);
    }
  }
}
