/**
 * The scheduler's view: the store's state and its own uncommitted decisions. No I/O, no clock.
 *
 * A task is pending (waits for a node), preassigned (pending, but created for a node) or holding
 * (uses its node's resources). New and ended tasks are not kept.
 */

import { sicknessOf } from "../../shared/domain/nodes/node-sickness.ts";
import type { Network, Node, Service, SpecRevision, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { mayStartFirst } from "../../shared/domain/specs/update-order.ts";
import type { TaskError } from "../../shared/domain/task-reasons/words.ts";
import { isTerminal, isWanted, TASK_STATES } from "../../shared/domain/task-state.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId, ServiceId, TaskId } from "../../shared/util/ids.ts";
import { specRevisionId } from "../../shared/util/ids.ts";
import type { Change, ReadTx } from "../store/types.ts";
import { NO_VIEWS, type ViewReader } from "../topics/duty-views.ts";
import { VolumeView } from "../volumes/volume-view.ts";
import { GroupQueue } from "./group-queue.ts";
import { Journal } from "./journal.ts";
import { KeptRoom } from "./kept-room.ts";
import { KnownServices } from "./known-services.ts";
import { MemoryLedger } from "./memory-ledger.ts";
import { keepsRoom } from "./places.ts";
import {
  newRecord,
  type PendingGroup,
  PendingGroups,
  type ServiceRecord,
  specKeyOf,
  type TaskRecord,
} from "./records.ts";
import type { Requirements } from "./requirements.ts";
import { hostPortsOf } from "./requirements.ts";
import { comesBefore, SchedulerNode } from "./scheduler-node.ts";
import { FAILURE_WINDOW_MS, FailureHistory } from "./service-load.ts";
import { Successors } from "./successors.ts";
import { namesMemory } from "./task-size.ts";

export class SchedulerView {
  readonly journal: Journal = new Journal();
  /** To be tried again after a change. */
  readonly fresh: GroupQueue<PendingGroup> = new GroupQueue();
  readonly pending: PendingGroups = new PendingGroups();
  readonly preassigned: Map<TaskId, Task> = new Map();
  readonly freshPreassigned: Set<TaskId> = new Set();
  readonly failures: FailureHistory = new FailureHistory();
  readonly volumes: VolumeView = new VolumeView();
  readonly kept: KeptRoom = new KeptRoom(this);
  readonly memory: MemoryLedger = new MemoryLedger(this);
  readonly dutyViews: ViewReader;
  readonly sickNodes: Set<NodeId> = new Set();
  /** Rises with each change of a node. */
  topology = 0;
  readonly #nodes: (SchedulerNode | undefined)[] = [];
  readonly #freeSlots: number[] = [];
  /** Undefined after a node came or went. */
  #ranked: readonly SchedulerNode[] | undefined;
  readonly #byId = new Map<NodeId, SchedulerNode>();
  readonly #records = new Map<TaskId, TaskRecord>();
  readonly #services = new KnownServices(this.pending);
  readonly successors: Successors = new Successors(this.#records);
  /** Holding tasks whose node or spec is unknown. */
  #unresolved = 0;

  constructor(dutyViews: ViewReader = NO_VIEWS) {
    this.dutyViews = dutyViews;
  }

  static of(tx: ReadTx, now: Instant, dutyViews?: ViewReader): SchedulerView {
    const view = new SchedulerView(dutyViews);
    view.volumes.load(tx);
    for (const network of tx.all("network")) view.putNetwork(network);
    tx.each("service", (service) => view.putService(service));
    tx.each("specRevision", (revision) => view.putSpecRevision(revision));
    for (const node of tx.all("node")) view.putNode(node);
    view.memory.load(tx);
    tx.each("task", (task) => view.putTask(task, now));
    view.refresh();
    return view;
  }

  /** Call it between changes and the decisions on them. */
  refresh(): void {
    this.kept.refresh();
    this.memory.refresh();
  }

  /** Removed nodes leave holes. */
  get nodes(): readonly (SchedulerNode | undefined)[] {
    return this.#nodes;
  }

  get rankedNodes(): readonly SchedulerNode[] {
    this.#ranked ??= [...this.#byId.values()].sort((a, b) => (comesBefore(a, b) ? -1 : 1));
    return this.#ranked;
  }

  get nodeCount(): number {
    return this.#byId.size;
  }

  get taskCount(): number {
    return this.#records.size;
  }

  node(id: NodeId): SchedulerNode | undefined {
    return this.#byId.get(id);
  }

  service(id: ServiceId): Service | undefined {
    return this.#services.get(id)?.current;
  }

  tasksOn(serviceId: ServiceId, slot: number): number {
    return this.#services.get(serviceId)?.tasks.get(slot) ?? 0;
  }

  tasks(): Iterable<Task> {
    return this.#records.values().map(({ task }) => task);
  }

  holdings(): readonly TaskRecord[] {
    return [...this.#records.values()].filter(({ kind }) => kind === "holding");
  }

  startsFirst(id: ServiceId): boolean {
    return this.#services.get(id)?.startsFirst === true;
  }

  apply(change: Change, now: Instant): void {
    // putTask passes a task on, also one that is only decided.
    if (change.table !== "task" || change.after === undefined) this.volumes.apply(change);
    switch (change.table) {
      case "node":
        if (change.after !== undefined) this.putNode(change.after);
        else this.removeNode(change.before.id);
        break;
      case "service":
        if (change.after !== undefined) this.putService(change.after);
        else this.removeService(change.before);
        break;
      case "specRevision":
        if (change.after !== undefined) this.putSpecRevision(change.after);
        else this.#removeSpecRevision(change.before);
        break;
      case "network":
        if (change.after !== undefined) this.putNetwork(change.after);
        else this.#services.removeNetwork(change.before);
        break;
      case "task":
        if (change.after !== undefined) this.putTask(change.after, now);
        else {
          this.kept.removeTask(change.before);
          this.removeTask(change.before.id);
        }
        break;
      default:
        break;
    }
    this.memory.apply(change);
  }

  putNetwork(network: Network): void {
    this.#services.putNetwork(network);
  }

  putService(service: Service): void {
    const { id, specVersion, spec, waitsFor, unmet = [], updateStatus, hold } = service;
    this.kept.putService(service);
    const record = this.#services.ensure(id);
    const isUpdating = updateStatus?.state.endsWith("completed") === false;
    // A global service's update completes without paused nodes, and reaches them later.
    const replaces = isUpdating || (updateStatus !== undefined && spec.Mode?.Global !== undefined);
    const startsFirst = replaces && hold === undefined && mayStartFirst(spec);
    if (record.waitsFor?.err !== waitsFor || record.startsFirst !== startsFirst) {
      record.startsFirst = startsFirst;
      const reason = { kind: "services", dependencies: unmet } as const;
      record.waitsFor = waitsFor === undefined ? undefined : { err: waitsFor, reason };
      this.#retry(record);
    }
    const previous = record.current?.specVersion;
    if (previous !== undefined && previous !== specVersion) {
      this.failures.forgetSpec(specRevisionId(id, previous));
    }
    record.current = service;
    this.#putSpec(record, specVersion, spec);
  }

  removeService({ id }: Service): void {
    const record = this.#services.get(id);
    if (record?.current === undefined) return;
    this.kept.removeService(id);
    const version = record.current.specVersion;
    record.current = undefined;
    this.#services.forgetSpec(record, version);
  }

  putSpecRevision({ serviceId, specVersion, spec }: SpecRevision): void {
    this.#putSpec(this.#services.ensure(serviceId), specVersion, spec);
  }

  #removeSpecRevision({ id, serviceId, specVersion }: SpecRevision): void {
    const record = this.#services.get(serviceId);
    if (record?.current?.specVersion === specVersion) return;
    if (record?.current === undefined) this.kept.removeService(serviceId);
    if (record !== undefined) this.#services.forgetSpec(record, specVersion);
    this.failures.forgetSpec(id);
  }

  #putSpec(service: ServiceRecord, version: number, spec: ServiceSpec): void {
    const known = service.ensureSpec(version);
    if (known.spec !== undefined) return;
    known.spec = spec;
    if (keepsRoom(spec)) this.#keepRoomOf(service);
    if (namesMemory(spec)) this.memory.follow(service.id, service.tasks.size + service.groups > 0);
    if (known.group !== undefined) this.fresh.add(known.group);
    for (const id of this.preassigned.keys()) this.freshPreassigned.add(id);
    if (this.#unresolved > 0) this.#resolveHoldings();
  }

  #keepRoomOf({ id, tasks, groups }: ServiceRecord): void {
    if (!this.kept.follow(id) || tasks.size + groups === 0) return;
    for (const { task } of this.#records.values())
      if (task.serviceId === id) this.kept.putTask(task);
  }

  putNode(node: Node): void {
    this.topology++;
    this.memory.putNode(node.id, node);
    if (sicknessOf(node) === undefined) this.sickNodes.delete(node.id);
    else this.sickNodes.add(node.id);
    const known = this.#byId.get(node.id);
    if (known !== undefined) {
      known.describe(node);
      this.journal.note(known.slot);
      return;
    }
    const slot = this.#freeSlots.pop() ?? this.#nodes.length;
    const state = new SchedulerNode(slot, node);
    this.#nodes[slot] = state;
    this.#ranked = undefined;
    this.#byId.set(node.id, state);
    this.journal.note(slot);
    if (this.#unresolved > 0) this.#resolveHoldings();
  }

  removeNode(id: NodeId): void {
    const state = this.#byId.get(id);
    if (state === undefined) return;
    this.topology++;
    for (const record of this.#records.values()) {
      if (record.kind !== "holding" || record.node !== state) continue;
      this.#release(record);
      record.node = undefined;
      this.#unresolved++;
    }
    this.#byId.delete(id);
    this.sickNodes.delete(id);
    this.#nodes[state.slot] = undefined;
    this.#ranked = undefined;
    this.#freeSlots.push(state.slot);
    this.failures.forgetNode(state.slot);
    this.journal.note(state.slot);
  }

  /** Takes a stored task, or a new decision. */
  putTask(task: Task, now: Instant): void {
    this.volumes.putTask(task);
    this.kept.putTask(task);
    this.memory.putTask(task);
    const record = this.#records.get(task.id);
    const replaced = task.replaces ?? record?.task.replaces;
    this.#put(task, record, now);
    if (replaced !== undefined) this.#recount(replaced, task.id);
  }

  #put(task: Task, record: TaskRecord | undefined, now: Instant): void {
    if (isTerminal(task.status.state)) {
      this.#noteFailure(task, record, now);
      if (record !== undefined) this.#drop(task.id, record);
      return;
    }
    if (TASK_STATES[task.status.state] < TASK_STATES.pending) return;
    const waits = TASK_STATES[task.status.state] < TASK_STATES.assigned;
    if (!waits) this.#hold(task, record);
    else if (!isWanted(task)) {
      if (record !== undefined) this.#drop(task.id, record);
    } else if (task.nodeId === "") this.#await(task, record);
    else {
      this.preassigned.set(task.id, task);
      if (record?.kind === "preassigned") {
        record.task = task;
        return;
      }
      if (record !== undefined) this.#drop(task.id, record);
      this.freshPreassigned.add(task.id);
      this.#records.set(task.id, newRecord("preassigned", task));
    }
  }

  /** As putTask, without lookups. */
  assign(record: TaskRecord, task: Task, node: SchedulerNode, requirements: Requirements): void {
    // Occupies first: leaving the group could drop the service's record.
    const { group } = record;
    record.kind = "holding";
    record.task = task;
    record.node = node;
    record.requirements = requirements;
    record.hostPorts = requirements.class.room.hostPorts;
    record.counted = true;
    this.#occupy(record, group?.service);
    this.#services.leaveGroup(record);
    this.kept.putTask(task);
    this.memory.putTask(task);
    if (task.replaces !== undefined) this.#recount(task.replaces, task.id);
  }

  removeTask(id: TaskId): void {
    const record = this.#records.get(id);
    if (record === undefined) return;
    this.volumes.removeTask(record.task);
    this.kept.removeTask(record.task);
    this.memory.removeTask(record.task);
    this.#drop(id, record);
    if (record.task.replaces !== undefined) this.#recount(record.task.replaces, id);
  }

  /** True if a task that stops for this one holds room, or one that has ended has left some. */
  hasPredecessor(task: Task): boolean {
    return (
      this.successors.predecessorOf(task) !== undefined || this.kept.placesFor(task).length > 0
    );
  }

  /** Calls `decide` while all that the task's predecessor holds or has left counts as free. */
  withoutPredecessor<R>(task: Task, decide: () => R): R {
    return this.kept.without(task, () => this.#withoutHolder(task, decide));
  }

  #withoutHolder<R>(task: Task, decide: () => R): R {
    const old = this.successors.predecessorOf(task);
    if (old === undefined) return decide();
    this.#drop(old.task.id, old);
    try {
      return decide();
    } finally {
      this.#hold(old.task, undefined);
    }
  }

  #recount(oldId: TaskId, nextId: TaskId): void {
    this.successors.note(oldId, nextId);
    const old = this.#records.get(oldId);
    if (old?.kind === "holding") this.#hold(old.task, old);
  }

  requirementsOfGroup(group: PendingGroup): Requirements | undefined {
    if (group.requirements === undefined) {
      const [first] = group.tasks.values();
      if (first !== undefined)
        group.requirements = this.#services.require(group.service, first.task);
    }
    return group.requirements;
  }

  requirementsOf(task: Task): Requirements | undefined {
    return this.#services.require(this.#services.get(task.serviceId), task);
  }

  #retry(service: ServiceRecord): void {
    for (const { group } of service.specs.values()) if (group !== undefined) this.fresh.add(group);
    for (const id of this.preassigned.keys()) this.freshPreassigned.add(id);
  }

  waitsFor(id: ServiceId): TaskError | undefined {
    return this.#services.get(id)?.waitsFor;
  }

  retryAll(): void {
    for (const id of this.preassigned.keys()) this.freshPreassigned.add(id);
    for (const group of this.pending) this.fresh.add(group);
  }

  #await(task: Task, record: TaskRecord | undefined): void {
    if (record?.kind === "pending") {
      record.task = task;
      return;
    }
    if (record !== undefined) this.#drop(task.id, record);
    const group = this.#services.groupOf(task);
    const pending = newRecord("pending", task);
    pending.group = group;
    group.tasks.set(task.id, pending);
    group.unexplained = true;
    group.hasSuccessors ||= task.replaces !== undefined;
    this.fresh.add(group);
    this.#records.set(task.id, pending);
  }

  #hold(task: Task, record: TaskRecord | undefined): void {
    const counted = this.successors.counts(task);
    if (record?.kind === "holding") {
      // The most frequent change in a large cluster.
      if (record.task.nodeId === task.nodeId && record.counted === counted) {
        record.task = task;
        return;
      }
    }
    if (record !== undefined) this.#drop(task.id, record);
    // They hold their resources until they stop.
    const before = record?.kind === "holding" ? record.requirements : undefined;
    const requirements = this.requirementsOf(task) ?? before;
    const node = this.#byId.get(task.nodeId);
    const ports = hostPortsOf(task.endpointPorts);
    const hostPorts = ports.length > 0 ? ports : (requirements?.class.room.hostPorts ?? []);
    const holding = newRecord("holding", task);
    holding.node = node;
    holding.requirements = requirements;
    holding.hostPorts = hostPorts;
    holding.counted = counted;
    this.#records.set(task.id, holding);
    if (node === undefined || requirements === undefined) this.#unresolved++;
    this.#occupy(holding, undefined);
  }

  #occupy(holding: TaskRecord, service: ServiceRecord | undefined): void {
    const { node, requirements, task } = holding;
    if (node === undefined) return;
    const room = requirements?.class.room;
    if (room !== undefined && (room.nanoCpus > 0 || room.memoryBytes > 0)) {
      node.reserve(room.nanoCpus, room.memoryBytes);
    }
    node.claimGeneric(task.id, task.assignedGeneric);
    node.occupyHostPorts(holding.hostPorts);
    if (!holding.counted) return;
    node.activeTasks++;
    holding.service = service ?? this.#services.ensure(task.serviceId);
    const counts = holding.service.tasks;
    counts.set(node.slot, (counts.get(node.slot) ?? 0) + 1);
  }

  #release(holding: TaskRecord): void {
    const { node, requirements, task, service } = holding;
    if (node === undefined) return;
    const room = requirements?.class.room;
    if (room !== undefined) node.reserve(-room.nanoCpus, -room.memoryBytes);
    node.releaseGeneric(task.id);
    node.freeHostPorts(holding.hostPorts);
    this.journal.note(node.slot);
    if (service === undefined) return;
    holding.service = undefined;
    node.activeTasks--;
    const counts = service.tasks;
    const left = (counts.get(node.slot) ?? 0) - 1;
    if (left > 0) counts.set(node.slot, left);
    else counts.delete(node.slot);
    this.#services.tidy(service);
  }

  #drop(id: TaskId, record: TaskRecord): void {
    this.#records.delete(id);
    switch (record.kind) {
      case "holding":
        if (record.node === undefined || record.requirements === undefined) this.#unresolved--;
        this.#release(record);
        break;
      case "preassigned":
        this.preassigned.delete(id);
        this.freshPreassigned.delete(id);
        break;
      case "pending":
        this.#services.leaveGroup(record);
        break;
    }
  }

  /** Counts tasks whose node or spec has arrived. */
  #resolveHoldings(): void {
    // A copy, because the loop moves entries to the map's end.
    for (const [id, record] of [...this.#records]) {
      if (record.kind !== "holding") continue;
      if (record.node !== undefined && record.requirements !== undefined) continue;
      this.#drop(id, record);
      this.#hold(record.task, undefined);
    }
  }

  #noteFailure(task: Task, record: TaskRecord | undefined, now: Instant): void {
    const { state, timestampMs } = task.status;
    if (state !== "failed" && state !== "rejected") return;
    // For a new leader, old failures are history.
    if (record === undefined && timestampMs <= now - FAILURE_WINDOW_MS) return;
    const node = this.#byId.get(task.nodeId);
    if (node !== undefined) this.failures.record(specKeyOf(task), node.slot, timestampMs);
  }
}
