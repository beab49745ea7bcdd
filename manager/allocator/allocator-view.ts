/**
 * The allocator's view of the store. No I/O, no clock.
 *
 * INVARIANT: an address or port is taken while an object here holds it. A plan's decisions are here
 * at once, and undone if they were not written.
 */

import { fixedAddressesOf, hasFixedAddress } from "../../shared/domain/network/fixed-addresses.ts";
import { isEdge } from "../../shared/domain/nodes/edge-nodes.ts";
import type {
  Network,
  NetworkAttachment,
  Node,
  Service,
  SpecRevision,
  Task,
} from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { publishedPorts } from "../../shared/domain/specs/published-ports.ts";
import { wantedReplicas } from "../../shared/domain/specs/replica-range.ts";
import { isPerNode } from "../../shared/domain/specs/service-mode.ts";
import type { TaskError } from "../../shared/domain/task-reasons/words.ts";
import { isTerminal } from "../../shared/domain/task-state.ts";
import { predecessorIdOf } from "../../shared/domain/tasks/successor.ts";
import { holdsAddresses, isNetworkAttachment } from "../../shared/domain/tasks/task-networks.ts";
import { hasRoutes } from "../../shared/features/sites/labels.ts";
import {
  type NetworkId,
  type NodeId,
  type ServiceId,
  specRevisionId,
  type TaskId,
} from "../../shared/util/ids.ts";
import type { IpAddress } from "../../shared/util/ip.ts";
import type { Change, ReadTx } from "../store/types.ts";
import { AddressBook } from "./address-book.ts";
import { isAmong } from "./address-pool.ts";
import { FormerAddresses } from "./former-addresses.ts";
import { type Needs, needsOfSpec, overlaysOf, publishesIngress } from "./needs.ts";
import { attachmentsOf, NetworkHosts } from "./network-hosts.ts";
import type { AllocatorAction } from "./plan.ts";
import { PortBook } from "./port-book.ts";
import { RetryQueue } from "./retry-queue.ts";

type Held = Pick<NetworkAttachment, "networkId" | "addresses">;
const NONE: readonly Held[] = Object.freeze([]);
const NOWHERE = "" as NodeId;

export class AllocatorView {
  readonly networks: Map<NetworkId, Network> = new Map();
  readonly services: Map<ServiceId, Service> = new Map();
  readonly newTasks: Map<TaskId, Task> = new Map();
  /** Attachment tasks that have ended, to be deleted. */
  readonly abandoned: Map<TaskId, Task> = new Map();
  readonly addresses: AddressBook = new AddressBook();
  readonly former: FormerAddresses;
  readonly ports: PortBook = new PortBook();
  readonly networkHosts: NetworkHosts = new NetworkHosts();
  readonly waitingServices: RetryQueue<ServiceId> = new RetryQueue();
  readonly waitingTasks: RetryQueue<TaskId> = new RetryQueue(
    (id) => this.newTasks.get(id)?.serviceId ?? "",
  );
  /** These tasks wait until another holder leaves their fixed address. */
  readonly awaitingHolder: Set<TaskId> = new Set();
  readonly waitingHosts: RetryQueue<string> = new RetryQueue();
  /** Since when a network host is on a network that it does not need. */
  readonly idle: Map<string, ReadonlyMap<NetworkId, number>> = new Map();
  readonly shortages: Map<ServiceId, TaskError> = new Map();
  ingressId: NetworkId | undefined;
  /** Counts the addresses that have become free. */
  releases = 0;
  readonly #revisions: Map<string, SpecRevision> = new Map();
  readonly #held: Map<string, readonly Held[]> = new Map();
  readonly #holdingTasks: Map<string, Task> = new Map();
  readonly #placed: Map<TaskId, { nodeId: NodeId; networks: readonly Held[] }> = new Map();
  #publishing = 0;
  #sites = 0;

  constructor(former: FormerAddresses = new FormerAddresses()) {
    this.former = former;
  }

  load(tx: ReadTx): void {
    for (const network of tx.all("network")) this.putNetwork(network);
    tx.each("specRevision", (revision) => this.#revisions.set(revision.id, revision));
    tx.each("node", (node) => this.putNode(node));
    tx.each("service", (service) => this.putService(service));
    const newest = new Map<NetworkId, Task>();
    const waiting: Task[] = [];
    tx.each("task", (task) => {
      if (task.status.state === "new") waiting.push(task);
      else this.putTask(task);
      for (const { networkId } of task.networks) {
        const known = newest.get(networkId);
        if (known === undefined || known.meta.createdMs < task.meta.createdMs) {
          newest.set(networkId, task);
        }
      }
    });
    // Continue the rotation where the previous leader stopped.
    for (const [id, { networks }] of newest) {
      for (const { networkId, addresses } of networks) {
        if (networkId !== id) continue;
        for (const address of addresses) this.addresses.goOnAfter(id, address);
      }
    }
    waiting.sort((a, b) => a.meta.createdMs - b.meta.createdMs || (a.id < b.id ? -1 : 1));
    for (const task of waiting) this.putTask(task);
    for (const { networkId, addr } of this.former.all) this.addresses.spare(networkId, addr);
    this.networkHosts.touchAll();
  }

  apply(change: Change): void {
    switch (change.table) {
      case "task":
        if (change.kind === "remove") this.removeTask(change.before.id);
        else this.putTask(change.after);
        break;
      case "service":
        if (change.kind === "remove") this.removeService(change.before.id);
        else this.putService(change.after);
        break;
      case "node":
        if (change.kind === "remove") this.removeNode(change.before.id);
        else this.putNode(change.after);
        break;
      case "network":
        if (change.kind === "remove") this.#removeNetwork(change.before);
        else this.putNetwork(change.after);
        break;
      case "specRevision":
        if (change.kind === "remove") this.#revisions.delete(change.before.id);
        else this.#revisions.set(change.after.id, change.after);
        break;
      default:
        break;
    }
  }

  get hasWork(): boolean {
    return (
      this.waitingServices.hasWork ||
      this.waitingTasks.hasWork ||
      this.waitingHosts.hasWork ||
      this.networkHosts.dirty.size > 0 ||
      this.abandoned.size > 0
    );
  }

  get hasIngress(): boolean {
    return this.#publishing > 0;
  }

  get hasSites(): boolean {
    return this.#sites > 0;
  }

  putNetwork(network: Network): void {
    this.networks.set(network.id, network);
    this.addresses.putNetwork(network);
    if (network.spec.Ingress === true) this.ingressId = network.id;
    this.#freed(network.id);
  }

  putNode(node: Node): void {
    const before = this.networkHosts.nodes.get(node.id);
    this.networkHosts.put(node);
    if (this.hasSites && before !== undefined && isEdge(before) !== isEdge(node)) {
      this.networkHosts.touchNode(node.id);
    }
    this.#hold(`node ${node.id}`, attachmentsOf(node));
    this.#holdersChanged();
  }

  removeNode(id: NodeId): void {
    this.networkHosts.remove(id);
    this.#hold(`node ${id}`, NONE);
    this.#holdersChanged();
  }

  putService(service: Service): void {
    const before = this.services.get(service.id);
    this.services.set(service.id, service);
    if (before?.endpoint === service.endpoint && before?.spec === service.spec) return;
    this.#holdPorts(before, service);
    this.#reserve(before, service);
    this.#hold(`service ${service.id}`, virtualIpsOf(service));
    this.waitingServices.enter(service.id);
  }

  removeService(id: ServiceId): void {
    const before = this.services.get(id);
    if (before === undefined) return;
    this.services.delete(id);
    this.shortages.delete(id);
    this.#holdPorts(before, undefined);
    this.#reserve(before, undefined);
    this.#hold(`service ${id}`, NONE);
    this.waitingServices.leave(id);
    this.former.note(before);
    for (const { networkId, addr } of before.endpoint?.virtualIps ?? []) {
      this.addresses.spare(networkId, addr);
    }
  }

  putTask(task: Task): void {
    const { id } = task;
    const fresh = task.status.state === "new";
    // Most tasks hold nothing here, so this path must be cheap.
    if (!fresh && task.networks.length === 0 && !this.#held.has(id) && !this.newTasks.has(id)) {
      if (task.ownSpec !== undefined) this.#noteAbandoned(task);
      return;
    }
    const holds = holdsAddresses(task);
    this.#hold(id, holds ? task.networks : NONE);
    if (holds && task.networks.length > 0) this.#holdingTasks.set(id, task);
    else this.#holdingTasks.delete(id);
    this.#holdersChanged();
    this.#place(id, task.networks, holds ? task.nodeId : NOWHERE, this.replicasOf(task.serviceId));
    if (fresh && holds) {
      const known = this.newTasks.get(id);
      this.newTasks.set(id, task);
      if (known === undefined) this.waitingTasks.enter(id);
    } else if (this.newTasks.delete(id)) {
      this.waitingTasks.leave(id);
    }
    this.#noteAbandoned(task);
  }

  removeTask(id: TaskId): void {
    this.#place(id, NONE, NOWHERE);
    this.#hold(id, NONE);
    this.#holdingTasks.delete(id);
    this.#holdersChanged();
    this.newTasks.delete(id);
    this.abandoned.delete(id);
    this.waitingTasks.leave(id);
  }

  /** Restores the stored object of a decision that was not written. `again`: decide once more. */
  restore(
    tx: ReadTx,
    { table, before }: Pick<AllocatorAction, "table" | "before">,
    again: boolean,
  ): void {
    const after = tx.get(table, before.id);
    const kind = after === undefined ? "remove" : "update";
    this.apply({ table, kind, before, after } as Change);
    if (after === undefined) return;
    if (table === "node") this.networkHosts.mark(before.id as NodeId, again);
    else if (table === "service") this.waitingServices.mark(before.id as ServiceId, again);
    else this.waitingTasks.mark(before.id as TaskId, again);
  }

  needsOf(task: Task): Needs | undefined {
    if (task.ownSpec !== undefined) {
      return { networks: task.ownSpec.Networks ?? [], ingress: false };
    }
    const spec = this.specOf(task);
    return spec && needsOfSpec(spec);
  }

  specOf(task: Task): ServiceSpec | undefined {
    const service = this.services.get(task.serviceId);
    if (service?.specVersion === task.specVersion) return service.spec;
    return this.#revisions.get(specRevisionId(task.serviceId, task.specVersion))?.spec;
  }

  wantedNetworks({ networks, ingress }: Needs): readonly NetworkId[] {
    const wanted = overlaysOf(networks) as readonly NetworkId[];
    return ingress && this.ingressId !== undefined ? [...wanted, this.ingressId] : wanted;
  }

  /** A container without a service counts as one replica. */
  replicasOf(id: ServiceId): number {
    const service = this.services.get(id);
    if (service === undefined) return 1;
    return isPerNode(service.spec) ? this.networkHosts.nodes.size : wantedReplicas(service);
  }

  nameOf(id: NetworkId): string {
    return this.networks.get(id)?.spec.Name ?? id;
  }

  /** Lists the tasks that have the address, and "other" for a node or a virtual address. */
  holdersOf(address: IpAddress): readonly (Task | "other")[] {
    return [...this.#held]
      .filter(([, held]) => held.some(({ addresses }) => isAmong(address, addresses)))
      .map(([owner]) => this.#holdingTasks.get(owner) ?? "other");
  }

  /** The addresses of a successor's predecessor, for a network that has no others left. */
  inheritable(task: Task, id: NetworkId): readonly string[] | undefined {
    const oldId = predecessorIdOf(task);
    const old = oldId === undefined ? undefined : this.#holdingTasks.get(oldId);
    const isFree = (one: Task): boolean => !hasFixedAddress(this.specOf(one) ?? {});
    if (old === undefined || ![old, task].every(isFree)) return undefined;
    return old.networks.find(({ networkId }) => networkId === id)?.addresses;
  }

  #holdersChanged(): void {
    if (this.awaitingHolder.size === 0) return;
    for (const id of this.awaitingHolder) if (this.newTasks.has(id)) this.waitingTasks.enter(id);
    this.awaitingHolder.clear();
  }

  #reserve(before: Service | undefined, after: Service | undefined): void {
    for (const { address } of fixedAddressesOf(after?.spec ?? {})) this.addresses.reserve(address);
    for (const { address } of fixedAddressesOf(before?.spec ?? {})) {
      for (const id of this.addresses.unreserve(address)) this.#freed(id);
    }
    this.#holdersChanged();
  }

  #removeNetwork({ id }: Network): void {
    this.networkHosts.touchNetwork(id);
    this.networks.delete(id);
    this.addresses.removeNetwork(id);
    if (this.ingressId === id) this.ingressId = undefined;
  }

  #noteAbandoned(task: Task): void {
    if (isNetworkAttachment(task) && isTerminal(task.status.state)) {
      this.abandoned.set(task.id, task);
    }
  }

  /** Holds the new addresses first, so that one in both lists is never free. */
  #hold(owner: string, now: readonly Held[]): void {
    const before = this.#held.get(owner) ?? NONE;
    if (before === now) return;
    for (const { networkId, addresses } of now) {
      for (const address of addresses) this.addresses.hold(networkId, address);
    }
    for (const { networkId, addresses } of before) {
      for (const address of addresses) {
        if (!this.addresses.release(networkId, address)) continue;
        this.releases++;
        this.#freed(networkId);
      }
    }
    if (now.length > 0) this.#held.set(owner, now);
    else this.#held.delete(owner);
  }

  #freed(id: NetworkId): void {
    this.waitingHosts.freed(id);
    this.waitingServices.freed(id);
    this.waitingTasks.freed(id);
  }

  #holdPorts(before: Service | undefined, after: Service | undefined): void {
    if (after !== undefined) for (const key of publishedPorts(after)) this.ports.hold(key);
    if (before !== undefined) for (const key of publishedPorts(before)) this.ports.release(key);
    if (before !== undefined) {
      for (const protocol of ["tcp", "udp", "sctp"]) this.waitingServices.freed(protocol);
    }
    const [published, hadSites] = [this.hasIngress, this.hasSites];
    if (after !== undefined && hasRoutes(after.spec)) this.#sites++;
    if (before !== undefined && hasRoutes(before.spec)) this.#sites--;
    if (after !== undefined && publishesIngress(after.spec)) this.#publishing++;
    if (before !== undefined && publishesIngress(before.spec)) this.#publishing--;
    if (published !== this.hasIngress || hadSites !== this.hasSites) this.networkHosts.touchAll();
  }

  /** A task's networks do not change once it has a node and addresses. */
  #place(id: TaskId, networks: readonly Held[], nodeId: NodeId, replicas = 0): void {
    const before = this.#placed.get(id);
    const now = networks.length > 0 ? nodeId : NOWHERE;
    if ((before?.nodeId ?? NOWHERE) === now) return;
    if (before !== undefined) this.#countTask(before.networks, before.nodeId, -1);
    if (now === NOWHERE) {
      this.#placed.delete(id);
    } else {
      this.#placed.set(id, { nodeId: now, networks });
      this.#countTask(networks, now, 1, replicas);
    }
  }

  #countTask(networks: readonly Held[], nodeId: NodeId, by: 1 | -1, replicas = 0): void {
    for (const one of networks) this.networkHosts.countTask(nodeId, one.networkId, by, replicas);
  }
}

function virtualIpsOf(service: Service): readonly Held[] {
  return (service.endpoint?.virtualIps ?? []).map(({ networkId, addr }) => ({
    networkId,
    addresses: [addr],
  }));
}
