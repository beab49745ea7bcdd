/**
 * Computes what each network host sees of networks, members, services and peers, and marks changes
 * in its sessions. A host is on the networks that its nodes have addresses on.
 *
 * INVARIANT: a session that has taken all its messages knows exactly the rows that `rowsOf` returns
 * for its network host.
 */

import { ingressAccessOf } from "../../shared/domain/network/ingress-access.ts";
import { isEdge } from "../../shared/domain/nodes/edge-nodes.ts";
import type {
  Cluster,
  Network,
  NetworkAttachment,
  Node,
  Service,
  Task,
} from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NetworkId, NodeId, ServiceId, TaskId } from "../../shared/util/ids.ts";
import { isSame } from "../../shared/util/is-same.ts";
import { SetMap } from "../../shared/util/set-map.ts";
import { connectionsEndAt } from "../orchestrator/failover.ts";
import type { Change, ReadTx } from "../store/types.ts";
import { AdmittedEdges } from "./admitted-edges.ts";
import { ClosedIngress } from "./closed-ingress.ts";
import { ConfinedTasks } from "./confined-tasks.ts";
import { Confirmation } from "./confirmation.ts";
import { DataAddresses } from "./data-addresses.ts";
import { Drains } from "./drains.ts";
import { MemberNames } from "./member-names.ts";
import { NetworkAudience } from "./network-audience.ts";
import { NetworkCursor, type NetworkRows, type RowKind } from "./network-cursor.ts";
import type { ServiceEntry } from "./network-entries.ts";
import { attachmentsOf, changedFor, networkHostOf, sameNode, samePlace } from "./network-nodes.ts";
import {
  isLeaving,
  isPlaced,
  type MemberRow,
  memberIdOf,
  memberRow,
  type NetworkSettings,
  networkRow,
  networksOfService,
  peerRow,
  publishesPorts,
  serviceRow,
} from "./network-wire.ts";
import { OverdueTasks } from "./overdue-tasks.ts";
import type { NetworkAck } from "./parse-message.ts";
import { PrivatePorts } from "./private-ports.ts";
import { isStandby, restsReserve, ServingTasks } from "./serving-tasks.ts";
import { SharedAddresses } from "./shared-addresses.ts";

const NONE: readonly never[] = [];
const ANNOUNCEMENT_MS = 60_000;

export class NetworkView {
  readonly #audience = new NetworkAudience();
  readonly #nodes = new Map<NodeId, Node>();
  readonly #services = new Map<ServiceId, ServiceEntry>();
  /** Only placed tasks with networks. */
  readonly #tasks = new Map<TaskId, Task>();
  readonly #tasksByNode = new SetMap<NodeId, TaskId>();
  readonly #names = new MemberNames();
  readonly #serving = new ServingTasks();
  readonly #shared = new SharedAddresses(this.#tasks, this.#nodes);
  readonly #drains = new Drains();
  /** Keys that may not have reached all peers. */
  readonly #announcements = new Map<NodeId, Confirmation>();
  readonly #cursors = new Map<NodeId, NetworkCursor>();
  readonly #addresses = new DataAddresses();
  readonly #edges = new AdmittedEdges();
  readonly #overdue = new OverdueTasks();
  readonly #private = new PrivatePorts();
  readonly confined: ConfinedTasks = new ConfinedTasks();
  #leadingSince = Number.POSITIVE_INFINITY;
  #volumesWait = false;
  #ingress: NetworkId | undefined;
  #settings: NetworkSettings = { dataPathPort: 0, isIngressClosed: true };
  #loading = false;

  load(tx: ReadTx, now: Instant = Number.POSITIVE_INFINITY): void {
    this.#loading = true;
    this.#drains.awaitAgents();
    this.confined.load(tx);
    for (const cluster of tx.all("cluster")) this.#putCluster(cluster);
    tx.each("network", (network) => this.#putNetwork(network.id, network));
    this.#edges.inherit(tx.all("node"), now);
    tx.each("node", (node) => this.#putNode(node.id, node));
    tx.each("service", (service) => this.#putService(service.id, service));
    tx.each("specRevision", (revision) => this.#names.put(revision.id, revision));
    tx.each("task", (task) => this.#putTask(task.id, task));
    this.#private.load(tx);
    this.#loading = false;
  }

  note(change: Change): void {
    if (this.#private.note(change)) this.#tellPrivatePorts();
    if (this.confined.note(change))
      for (const task of this.#tasks.values()) if (this.confined.of(task)) this.#setMembers(task);
    switch (change.table) {
      case "task":
        this.#putTask((change.after ?? change.before).id, change.after);
        return;
      case "node":
        this.#putNode((change.after ?? change.before).id, change.after);
        return;
      case "service":
        this.#putService((change.after ?? change.before).id, change.after);
        return;
      case "network":
        this.#putNetwork((change.after ?? change.before).id, change.after);
        return;
      case "specRevision":
        this.#names.put((change.after ?? change.before).id, change.after);
        return;
      case "cluster":
        if (change.after !== undefined) this.#putCluster(change.after);
        return;
      default:
        return;
    }
  }

  // --- sessions

  open(nodeId: NodeId, wake: () => void): NetworkCursor {
    const cursor = new NetworkCursor(nodeId, wake);
    this.#cursors.set(nodeId, cursor);
    this.#audience.enter(cursor, networkHostOf(this.#nodes.get(nodeId)));
    for (const [taskId, drain] of this.#drains.all) {
      if (!drain.done) this.#ask(cursor, taskId, drain);
      else if (this.#tasks.get(taskId)?.nodeId === nodeId) cursor.drained(taskId);
    }
    // The previous leader's answers are unknown, so it asks all peers again.
    this.#announce(nodeId);
    this.#tellPrivatePorts([cursor]);
    return cursor;
  }

  #tellPrivatePorts(cursors: Iterable<NetworkCursor> = this.#cursors.values()): void {
    const rowOf = this.#private.rowsFor(this.#nodes);
    for (const cursor of cursors) cursor.keepPrivate(rowOf(cursor.networkHost));
  }

  close(cursor: NetworkCursor): void {
    if (this.#cursors.get(cursor.nodeId) === cursor) this.#cursors.delete(cursor.nodeId);
    this.#audience.leave(cursor);
    this.#drains.releaseAll(cursor);
    cursor.close();
  }

  /** Only an edge may hold a task's stop, because no other node may delay another node's task. */
  acknowledge(cursor: NetworkCursor, { version, held, released }: NetworkAck): void {
    const node = this.#nodes.get(cursor.nodeId);
    if (node !== undefined && isEdge(node))
      for (const id of held) if (this.#tasks.has(id)) this.#drains.hold(id, cursor);
    for (const id of released) this.#drains.release(id, cursor);
    cursor.ack(version);
  }

  rowsOf(networkHost: string): NetworkRows {
    const own =
      this.#audience.networkHosts.get(networkHost)?.networks ??
      new Map<NetworkId, NetworkAttachment>();
    const isOn = (id: NetworkId): boolean =>
      own.has(id) && this.#audience.networks.get(id)?.network !== undefined;
    const shows = (on: NetworkId, kind: RowKind, id: string): boolean =>
      isOn(on) && this.#audience.shows(on, networkHost, kind, id);
    return {
      network: (id) => {
        const network = this.#audience.networks.get(id)?.network;
        if (network === undefined || !own.has(id)) return undefined;
        return networkRow(network, own.get(id), this.#settings);
      },
      peer: (id) => {
        const node = this.#nodes.get(id);
        const other = networkHostOf(node);
        if (node === undefined || other === "" || other === networkHost) return undefined;
        const shared = attachmentsOf(node).filter((one) => shows(one.networkId, "peer", other));
        if (shared.length === 0) return undefined;
        const row = peerRow(node, this.#addresses.of(node), shared);
        return this.#edges.has(id) ? { ...row, edge: true } : row;
      },
      member: (id) => {
        const networkId = id.slice(id.indexOf("/") + 1) as NetworkId;
        return shows(networkId, "member", id)
          ? this.#audience.networks.get(networkId)?.members.get(id)
          : undefined;
      },
      service: (id) => {
        const entry = this.#services.get(id);
        return entry?.networkIds.some((on) => shows(on, "service", id)) ? entry.row : undefined;
      },
    };
  }

  /** Nodes whose address lies within a cluster network. */
  get cutOff(): ReadonlySet<NodeId> {
    return this.#addresses.inside;
  }

  sweep(now: Instant): void {
    const leadingSince = Math.min(this.#leadingSince, now);
    this.#leadingSince = leadingSince;
    this.#drains.sweep(now, leadingSince);
    for (const all of [this.#announcements, this.#cursors]) {
      for (const one of all.values()) one.sweep(now);
    }
    for (const { id, wasAdmitted } of this.#edges.sweep(now)) {
      this.#placeEdge(id);
      if (wasAdmitted) this.#notePeer(id, this.#nodes.get(id));
    }
    const context = { nodes: this.#nodes, now, leadingSince, waitsForVolumes: this.#volumesWait };
    const overdue = this.#overdue.sweep(
      (nodeId) => [...this.#tasksByNode.get(nodeId)].flatMap((id) => this.#tasks.get(id) ?? []),
      (task) => connectionsEndAt(this.#services.get(task.serviceId)?.service, task, context) <= now,
    );
    for (const task of overdue) this.#setMembers(task);
  }

  // --- tasks

  #putTask(id: TaskId, after: Task | undefined): void {
    const before = this.#tasks.get(id);
    const placed =
      after !== undefined && after.networks.length > 0 && isPlaced(after) ? after : undefined;
    if (before === undefined && placed === undefined) return;
    if (before !== undefined && before.nodeId !== placed?.nodeId) {
      this.#tasksByNode.remove(before.nodeId, id);
    }
    if (placed === undefined) this.#tasks.delete(id);
    else {
      this.#tasks.set(id, placed);
      this.#tasksByNode.add(placed.nodeId, id);
    }
    this.#noteMembers(id, before, placed);
    this.#noteDrain(id, placed);
  }

  #noteMembers(id: TaskId, before: Task | undefined, after: Task | undefined): void {
    const known = after ?? before;
    const node = after && this.#nodes.get(after.nodeId);
    const service = known && this.#services.get(known.serviceId)?.service;
    const keepsReserve = service !== undefined && restsReserve(service);
    const serving = known ? this.#serving.put(known, after, node, keepsReserve) : NONE;
    for (const otherId of [...serving, ...this.#shared.put(id, before, after)]) {
      const other = this.#tasks.get(otherId);
      if (other !== undefined) this.#setMembers(other);
    }
    for (const { networkId } of before?.networks ?? NONE) {
      const stays = after?.networks.some((one) => one.networkId === networkId) ?? false;
      if (!stays && before !== undefined) this.#setMember(before, networkId);
    }
    if (after !== undefined) this.#setMembers(after);
  }

  #setMembers(task: Task): void {
    const node = this.#nodes.get(task.nodeId);
    const ready = this.#serving.isReady(task);
    const marks = { ...this.#overdue.of(task), ...this.confined.of(task) };
    const own = node && { ...this.#names.of(task, node), ...marks };
    const names = isStandby(task, node) ? { ...own, standby: true } : own;
    for (const attachment of task.networks) {
      // A node without a network host is unreachable.
      const row =
        node === undefined || networkHostOf(node) === "" || this.#shared.isHidden(task, attachment)
          ? undefined
          : { ...memberRow(task, attachment, node, this.#addresses.of(node), ready), ...names };
      this.#setMember(task, attachment.networkId, row);
    }
  }

  #setMember(task: Task, networkId: NetworkId, row?: MemberRow): void {
    const id = memberIdOf(task.id, networkId);
    const { closed } = this.#audience;
    if (closed?.networkId === networkId) {
      const own = { serviceId: task.serviceId, hasOnlyRoutes: this.#names.hasOnlyRoutes(task) };
      closed.putMember(id, row && { ...own, networkHost: row.networkHost ?? "" });
    }
    const entry = this.#audience.network(networkId);
    const before = entry.members.get(id);
    // A task's status changes often, its row rarely.
    if (isSame(before, row)) return;
    if (row === undefined) entry.members.delete(id);
    else entry.members.set(id, row);
    for (const one of this.#audience.cursorsOn(networkId, "member", id)) one.note("member", id);
    this.#audience.forgetIdleNetwork(networkId);
  }

  #noteDrain(id: TaskId, task: Task | undefined): void {
    if (task === undefined) this.#drains.forget(id);
    else if (!isLeaving(task)) this.#drains.cancel(id);
    else if (!this.#drains.all.has(id)) this.#beginDrain(task);
  }

  #beginDrain(task: Task): void {
    const { id } = task;
    const drain = this.#drains.begin(id, () => this.#cursors.get(task.nodeId)?.drained(id));
    const cursors = task.networks.flatMap(({ networkId }) => [
      ...this.#audience.cursorsOn(networkId, "member", memberIdOf(id, networkId)),
    ]);
    for (const cursor of new Set(cursors)) this.#ask(cursor, id, drain);
    drain.settle();
  }

  #ask(cursor: NetworkCursor, id: TaskId, drain: Confirmation): void {
    const own = this.#audience.networkHosts.get(cursor.networkHost)?.networks;
    for (const { networkId } of this.#tasks.get(id)?.networks ?? NONE) {
      const member = memberIdOf(id, networkId);
      const shows = this.#audience.shows(networkId, cursor.networkHost, "member", member);
      if (shows && own?.has(networkId)) cursor.await("member", member, drain);
    }
  }

  // --- nodes and network hosts

  #putNode(id: NodeId, after: Node | undefined): void {
    const before = this.#nodes.get(id);
    if (after === undefined) {
      this.#nodes.delete(id);
      this.#addresses.removeNode(id);
    } else this.#nodes.set(id, after);
    this.#overdue.putNode(id, after);
    if (this.#edges.put(id, after)) this.#notePeer(id, after);
    this.#placeEdge(id);
    if (before !== undefined && after !== undefined && sameNode(before, after)) return;
    const hasMoved = before === undefined || after === undefined || !samePlace(before, after);
    if (after !== undefined && hasMoved) this.#addresses.putNode(after);
    const [was, is] = [networkHostOf(before), networkHostOf(after)];
    if (was !== is) {
      if (was !== "") this.#audience.networkHost(was).nodes.delete(id);
      if (is !== "") this.#audience.networkHost(is).nodes.add(id);
    }
    const changed = changedFor(before, after);
    for (const networkHost of new Set([was, is])) {
      if (networkHost !== "") this.#audience.reattach(networkHost, this.#nodes);
      for (const cursor of this.#audience.peersOf(networkHost, changed)) cursor.note("peer", id);
    }
    const cursor = this.#cursors.get(id);
    if (cursor !== undefined && cursor.networkHost !== is) this.#audience.enter(cursor, is);
    const [old, next] = [before, after].map((one) => one?.description?.wireguardNextPublicKey);
    if (!isSame(old, next)) this.#announce(id);
    if (hasMoved) this.#noteMembersOf(id);
    if (hasMoved && !this.#loading) this.#tellPrivatePorts();
    this.#audience.forgetIdleHost(was);
    this.#audience.forgetIdleHost(is);
  }

  #notePeer(id: NodeId, node: Node | undefined): void {
    const cursors = this.#audience.peersOf(networkHostOf(node), attachmentsOf(node));
    for (const cursor of cursors) cursor.note("peer", id);
  }

  #placeEdge(id: NodeId): void {
    const networkHost = this.#edges.mayServe(id) ? networkHostOf(this.#nodes.get(id)) : "";
    this.#audience.closed?.putHub(id, networkHost);
  }

  #noteMembersOf(nodeId: NodeId): void {
    for (const taskId of this.#tasksByNode.get(nodeId)) this.#noteMembersAgain(taskId);
  }

  #noteMembersAgain(taskId: TaskId): void {
    const task = this.#tasks.get(taskId);
    this.#noteMembers(taskId, task, task);
  }

  #announce(nodeId: NodeId): void {
    this.#announcements.delete(nodeId);
    const node = this.#nodes.get(nodeId);
    const key = node?.description?.wireguardNextPublicKey;
    const own = this.#cursors.get(nodeId);
    if (node === undefined || key === undefined || own === undefined) return;
    const announcement = new Confirmation(ANNOUNCEMENT_MS, 0, () => {
      // A newer announcement took over its sessions, which ends this one.
      if (this.#announcements.get(nodeId) !== announcement) return;
      this.#announcements.delete(nodeId);
      own.known(key);
    });
    this.#announcements.set(nodeId, announcement);
    for (const cursor of this.#audience.peersOf(networkHostOf(node), attachmentsOf(node))) {
      if (cursor.networkHost !== own.networkHost) cursor.await("peer", nodeId, announcement);
    }
    announcement.settle();
  }

  // --- services and networks

  #putService(id: ServiceId, after: Service | undefined): void {
    const before = this.#services.get(id);
    const { service } = before ?? {};
    if (
      service !== undefined &&
      after?.spec === service.spec &&
      after.endpoint === service.endpoint &&
      restsReserve(after) === restsReserve(service) &&
      after.migration?.stage === service.migration?.stage
    )
      return;
    this.#audience.closed?.putService(id, after !== undefined && publishesPorts(after));
    const networkIds = after === undefined ? NONE : networksOfService(after, this.#ingress);
    if (after === undefined) this.#services.delete(id);
    else {
      const row = serviceRow(after, networkIds);
      this.#services.set(id, { service: after, row, networkIds });
      if (service && restsReserve(service) !== restsReserve(after))
        for (const task of this.#serving.tasksOf(id)) this.#noteMembersAgain(task);
      if (isSame(before?.row, row)) return;
    }
    const touched = new Set([...(before?.networkIds ?? NONE), ...networkIds]);
    for (const networkId of touched) {
      const { services } = this.#audience.network(networkId);
      if (networkIds.includes(networkId)) services.add(id);
      else services.delete(id);
      for (const one of this.#audience.cursorsOn(networkId, "service", id)) one.note("service", id);
      this.#audience.forgetIdleNetwork(networkId);
    }
  }

  #putNetwork(id: NetworkId, after: Network | undefined): void {
    const allocated = after?.driverState === undefined ? undefined : after;
    const entry = this.#audience.network(id);
    const before = entry.network;
    entry.network = allocated;
    if (before?.spec.Ingress === true || allocated?.spec.Ingress === true) {
      this.#setIngress(allocated?.spec.Ingress === true ? id : undefined);
    }
    for (const cursor of this.#audience.cursorsOn(id)) {
      if (before === undefined || allocated === undefined) {
        if (allocated === undefined) cursor.leave(id);
        this.#audience.tellAll(cursor, id);
      } else if (before !== allocated) cursor.note("network", id);
    }
    for (const nodeId of this.#addresses.putNetwork(id, allocated, this.#nodes.values())) {
      this.#notePeer(nodeId, this.#nodes.get(nodeId));
      this.#noteMembersOf(nodeId);
    }
    this.#audience.forgetIdleNetwork(id);
  }

  #setIngress(id: NetworkId | undefined): void {
    if (this.#ingress === id) return;
    this.#ingress = id;
    this.#closeOrOpen();
    for (const [serviceId, { service }] of [...this.#services]) {
      // Removed first, because the same spec now means other networks.
      this.#putService(serviceId, undefined);
      this.#putService(serviceId, service);
    }
  }

  #closeOrOpen(): void {
    const [audience, was] = [this.#audience, this.#audience.closed?.networkId];
    const is = this.#settings.isIngressClosed ? this.#ingress : undefined;
    if (was === is) return;
    audience.closed = undefined;
    for (const id of [was, is].filter((one) => one !== undefined)) {
      for (const cursor of audience.cursorsOn(id)) audience.tellAll(cursor, id);
    }
    if (is === undefined) return;
    const closed = new ClosedIngress(is, audience.network(is), audience.networkHosts);
    audience.closed = closed;
    for (const id of this.#nodes.keys()) this.#placeEdge(id);
    for (const [id, { service }] of this.#services) closed.putService(id, publishesPorts(service));
    for (const task of this.#tasks.values()) this.#setMembers(task);
  }

  #putCluster({ dataPathPort, spec, waitsForVolumes }: Cluster): void {
    this.#volumesWait = waitsForVolumes === true;
    const settings = { dataPathPort, isIngressClosed: ingressAccessOf(spec) === "closed" };
    if (isSame(this.#settings, settings)) return;
    this.#settings = settings;
    this.#closeOrOpen();
    for (const id of this.#audience.networks.keys()) {
      for (const cursor of this.#audience.cursorsOn(id)) cursor.note("network", id);
    }
  }
}
