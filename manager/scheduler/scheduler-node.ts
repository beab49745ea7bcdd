/** A node's free resources. */
import { sicknessOf } from "../../shared/domain/nodes/node-sickness.ts";
import type { GenericResource, Node } from "../../shared/domain/objects.ts";
import { fnv1a } from "../../shared/util/fnv.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import { tally } from "../../shared/util/tally.ts";
import type { Room } from "./filters.ts";
import type { GenericStock } from "./generic-resources.ts";
import { choose, release, withdraw } from "./generic-resources.ts";

/**
 * INVARIANT: free amounts are the node's total less the reservations of its tasks from assigned to
 * running, including tasks that should stop, and less its kept places (kept-room.ts). They are
 * negative if the node has shrunk.
 */
export class SchedulerNode {
  /** Reused after the node's removal. */
  readonly slot: number;
  /** Of nodes with equal load, the lowest comes first. */
  readonly rank: number;
  node: Node;
  ready = false;
  isSick = false;
  /** Without tasks that should stop. */
  activeTasks = 0;
  freeNanoCpus = 0;
  freeMemoryBytes = 0;
  freeGeneric: GenericStock | undefined;
  #reservedNanoCpus = 0;
  #reservedMemoryBytes = 0;
  /** Most nodes need neither. */
  #claims: Map<TaskId, readonly GenericResource[]> | undefined;
  #hostPorts: Map<string, number> | undefined;

  constructor(slot: number, node: Node) {
    this.slot = slot;
    this.rank = rankOf(node.id);
    this.node = node;
    this.describe(node);
  }

  describe(node: Node): void {
    this.node = node;
    this.ready = node.status.state === "ready" && (node.spec.Availability ?? "active") === "active";
    this.isSick = sicknessOf(node) !== undefined;
    const total = node.description?.resources;
    this.freeNanoCpus = (total?.nanoCpus ?? 0) - this.#reservedNanoCpus;
    this.freeMemoryBytes = (total?.memoryBytes ?? 0) - this.#reservedMemoryBytes;
    this.freeGeneric = undefined;
    if (total === undefined || total.generic.length === 0) return;
    this.freeGeneric = new Map();
    release(this.freeGeneric, total.generic);
    for (const claim of this.#claims?.values() ?? []) withdraw(this.freeGeneric, claim);
  }

  /** For questions of the kind "what if". */
  copy(): SchedulerNode {
    const copy = new SchedulerNode(this.slot, this.node);
    copy.reserve(this.#reservedNanoCpus, this.#reservedMemoryBytes);
    for (const [taskId, claim] of this.#claims ?? []) copy.claimGeneric(taskId, claim);
    copy.#hostPorts = new Map(this.#hostPorts);
    return copy;
  }

  /** For room that no task has been assigned. The caller has checked that it is free. */
  take(id: TaskId, room: Room): void {
    this.reserve(room.nanoCpus, room.memoryBytes);
    this.occupyHostPorts(room.hostPorts);
    this.claimGeneric(id, choose(this.freeGeneric, room.generic));
  }

  giveBack(id: TaskId, room: Room): void {
    this.reserve(-room.nanoCpus, -room.memoryBytes);
    this.freeHostPorts(room.hostPorts);
    this.releaseGeneric(id);
  }

  reserve(nanoCpus: number, memoryBytes: number): void {
    this.#reservedNanoCpus += nanoCpus;
    this.#reservedMemoryBytes += memoryBytes;
    this.freeNanoCpus -= nanoCpus;
    this.freeMemoryBytes -= memoryBytes;
  }

  claimGeneric(taskId: TaskId, resources: readonly GenericResource[]): void {
    if (resources.length === 0) return;
    this.#claims ??= new Map();
    this.#claims.set(taskId, resources);
    if (this.freeGeneric !== undefined) withdraw(this.freeGeneric, resources);
  }

  releaseGeneric(taskId: TaskId): void {
    // Counted anew, because the task that takes this one's place may have the same names.
    if (this.#claims?.delete(taskId) === true) this.describe(this.node);
  }

  usesHostPort(port: string): boolean {
    return this.#hostPorts?.has(port) ?? false;
  }

  occupyHostPorts(ports: readonly string[]): void {
    if (ports.length === 0) return;
    this.#hostPorts ??= new Map();
    for (const port of ports) tally(this.#hostPorts, port, 1);
  }

  freeHostPorts(ports: readonly string[]): void {
    if (this.#hostPorts === undefined) return;
    for (const port of ports) tally(this.#hostPorts, port, -1);
  }
}

/**
 * Arbitrary but always the same, so that a new leader, or a plan on another manager, chooses as
 * this one does (FNV-1a).
 */
function rankOf(id: string): number {
  return fnv1a(id);
}

export function comesBefore(a: SchedulerNode, b: SchedulerNode): boolean {
  return a.rank !== b.rank ? a.rank < b.rank : a.slot < b.slot;
}
