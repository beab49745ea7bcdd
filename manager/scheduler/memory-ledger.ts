/**
 * Adds up the memory that tasks count with on each node, and says how much room is left. A service
 * without a measurement, a limit or a reservation costs it one lookup for each change.
 *
 * INVARIANT: a node's load is the sum of the slots' charges and promises on that node.
 */

import { marginOf } from "../../shared/domain/memory/margin.ts";
import type { Node, NodeMemory, ServiceMemory, Task } from "../../shared/domain/objects.ts";
import { isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import { predecessorIdOf } from "../../shared/domain/tasks/successor.ts";
import { deleteFrom } from "../../shared/util/delete-from.ts";
import type { NodeId, ServiceId } from "../../shared/util/ids.ts";
import type { Change, ReadTx } from "../store/types.ts";
import { type Charge, chargesOf } from "./memory-charges.ts";
import { mustStart, promisedNodeOf } from "./memory-choice.ts";
import type { SchedulerNode } from "./scheduler-node.ts";
import type { SchedulerView } from "./scheduler-view.ts";
import { type Size, sizeOf } from "./task-size.ts";

/** Each promise looks at every node in each pass. The largest services get theirs first. */
const MAX_PROMISES = 200;
const NONE: readonly never[] = [];

interface Account {
  record: ServiceMemory | undefined;
  readonly slots: Map<number | string, Slot>;
  /** The slots with a wanted task on a node that keeps it. */
  served: number;
  /** The slots whose next task is about to start on such a node. */
  restarting: number;
}

interface Slot {
  readonly account: Account;
  tasks: readonly Task[];
  charges: readonly Charge[];
  isServed: boolean;
  isRestarting: boolean;
}

interface Load {
  bytes: number;
  guessBytes: number;
  /** False for a node that is down, drained or removed. */
  keepsTasks: boolean;
  isDown: boolean;
  record: NodeMemory | undefined;
  readonly slots: Set<Slot>;
}

const keyOf = ({ slot, id }: Task): number | string => slot || id;
const isAlive = (task: Task): boolean => isWanted(task) && !isTerminal(task.status.state);

export class MemoryLedger {
  readonly #view: SchedulerView;
  readonly #accounts = new Map<ServiceId, Account>();
  readonly #loads = new Map<NodeId, Load>();
  /** The measured nodes of each machine. */
  readonly #machines = new Map<string, Map<NodeId, Load>>();
  /** The slots of measured services that want a task and are not served. */
  readonly #open = new Set<Slot>();
  /** The measured services whose update starts new tasks before old ones stop. */
  readonly #updating = new Set<Account>();
  readonly #promises = new Map<Account, Charge>();
  /** The services whose earlier tasks `refresh` must read from the view. */
  readonly #unread = new Set<ServiceId>();

  constructor(view: SchedulerView) {
    this.#view = view;
  }

  /** False while memory has no say in any placement. */
  get isInUse(): boolean {
    return this.#accounts.size > 0 || this.#machines.size > 0;
  }

  /** Call it before the view gets its tasks. */
  load(tx: ReadTx): void {
    tx.each("nodeMemory", (record) => this.#putMachine(record.id, record));
    tx.each("serviceMemory", (record) => this.#putSizes(record.id, record, false));
  }

  apply({ table, before, after }: Change): void {
    if (table === "nodeMemory") this.#putMachine((after ?? before).id, after);
    else if (table === "serviceMemory") this.#putSizes((after ?? before).id, after, true);
    else if (table === "service") this.#noteUpdate((after ?? before).id);
    else if (table === "task" && after === undefined) this.removeTask(before);
    else if (table === "node" && after === undefined) this.putNode(before.id, undefined);
    else if (table === "specRevision" && !this.#view.service((after ?? before).serviceId))
      this.#tidy((after ?? before).serviceId);
  }

  /** @param hasTasks true if the view may have tasks of the service already */
  follow(id: ServiceId, hasTasks: boolean): Account {
    return this.#accounts.getOrInsertComputed(id, () => {
      if (hasTasks) this.#unread.add(id);
      return { record: undefined, slots: new Map(), served: 0, restarting: 0 };
    });
  }

  putNode(id: NodeId, node: Node | undefined): void {
    const load = this.#loads.get(id);
    if (load === undefined) return;
    const { keepsTasks } = load;
    Object.assign(load, stateOf(node));
    if (load.keepsTasks !== keepsTasks) for (const slot of [...load.slots]) this.#recount(slot);
    if (node === undefined && load.slots.size === 0 && load.record === undefined && !load.bytes)
      this.#loads.delete(id);
  }

  putTask(task: Task): void {
    if (this.#accounts.size > 0) this.#change(task, task);
  }

  removeTask(task: Task): void {
    this.#change(task, undefined);
  }

  /** Call it between the view's changes and the decisions on them. */
  refresh(): void {
    if (this.#unread.size > 0) {
      for (const task of this.#view.tasks())
        if (this.#unread.has(task.serviceId)) this.putTask(task);
      this.#unread.clear();
    }
    if (this.#open.size + this.#updating.size + this.#promises.size > 0) this.#promise();
  }

  sizeOf(task: Task): Size {
    const record = this.#accounts.get(task.serviceId)?.record;
    return sizeOf(record, task.specVersion, this.#view.requirementsOf(task));
  }

  /** True if another replica of the task's service runs, or is about to start again. */
  isExtra(task: Task): boolean {
    const slot = this.#slotOf(task);
    const { served = 0, restarting = 0 } = this.#accounts.get(task.serviceId) ?? {};
    return served > Number(slot?.isServed ?? false) || (restarting > 0 && !slot?.isRestarting);
  }

  /** True if another replica of the task's service runs, and no task is on its way to replace it. */
  hasSteadyPeer(task: Task): boolean {
    const isSteady = ({ isServed, tasks }: Slot): boolean =>
      isServed && tasks.filter(isWanted).every(({ status }) => status.state === "running");
    return this.#accounts.get(task.serviceId)?.slots.values().some(isSteady) === true;
  }

  /** True if another task of the slot is wanted, on a node that is neither down nor drained. */
  hasElder(task: Task): boolean {
    const isElder = ({ task: other, nodeId }: Charge): boolean =>
      other !== undefined &&
      other.id !== task.id &&
      isWanted(other) &&
      this.#loadOf(nodeId).keepsTasks;
    return this.#slotOf(task)?.charges.some(isElder) === true;
  }

  /** The node of the slot's last task, if that task has ended. */
  ownNodeOf(task: Task): NodeId | undefined {
    return this.#slotOf(task)?.charges.find((charge) => charge.task === undefined)?.nodeId;
  }

  /** The memory that counts as taken for other tasks, but is free for this one. */
  creditsOf(task: Task): readonly Charge[] {
    const slot = this.#slotOf(task);
    if (slot === undefined) return NONE;
    const promised = this.#promises.get(slot.account);
    const promise = promised && mustStart(this.#view, task) ? promised : undefined;
    if (promise === undefined && slot.charges.length === 0) return NONE;
    const isOwn = ({ task: holder }: Charge): boolean =>
      holder === undefined || holder.id === task.id || holder.id === predecessorIdOf(task);
    return slot.charges.filter(isOwn).concat(promise ?? []);
  }

  /** Negative on an overfull node. Infinite on a node that is not measured. */
  roomOn({ node }: SchedulerNode, credits: readonly Charge[] = NONE): number {
    const own = this.#loads.get(node.id);
    if (own?.record === undefined) return Number.POSITIVE_INFINITY;
    const { totalBytes, otherBytes, machine } = own.record;
    let room = totalBytes - marginOf(totalBytes) - otherBytes;
    for (const [id, load] of this.#machines.get(machine) ?? NONE) {
      // If the tasks of a node that is down still run, they are among the other programs.
      if (load.isDown && load !== own) continue;
      room -= load.bytes;
      for (const { nodeId, bytes } of credits) if (nodeId === id) room += bytes;
    }
    return room;
  }

  /** True if that much more would not fit on the node, even with its margin. */
  overfills(node: SchedulerNode, bytes: number, credits: readonly Charge[]): boolean {
    const { totalBytes = 0 } = this.#loads.get(node.node.id)?.record ?? {};
    return bytes > this.roomOn(node, credits) + marginOf(totalBytes);
  }

  /** The room if the node's unmeasured tasks grew to their limits. It only ranks nodes. */
  spareOn(one: SchedulerNode, credits: readonly Charge[] = NONE): number {
    const { id, description } = one.node;
    const { bytes = 0, guessBytes = 0, record } = this.#loads.get(id) ?? {};
    let spare = record
      ? this.roomOn(one, credits)
      : (description?.resources.memoryBytes ?? 0) - bytes;
    for (const credit of credits)
      if (credit.nodeId === id) spare += credit.guessBytes + (record ? 0 : credit.bytes);
    return spare - guessBytes;
  }

  /** True if the node has a task that counts with its limit. */
  hasGuesses({ node }: SchedulerNode): boolean {
    return (this.#loads.get(node.id)?.guessBytes ?? 0) > 0;
  }

  #slotOf(task: Task): Slot | undefined {
    return this.#accounts.get(task.serviceId)?.slots.get(keyOf(task));
  }

  #loadOf(id: NodeId): Load {
    return this.#loads.getOrInsertComputed(id, () => ({
      ...stateOf(this.#view.node(id)?.node),
      bytes: 0,
      guessBytes: 0,
      record: undefined,
      slots: new Set(),
    }));
  }

  #putMachine(id: NodeId, record: NodeMemory | undefined): void {
    const load = this.#loadOf(id);
    if (load.record !== undefined) deleteFrom(this.#machines, load.record.machine, id);
    load.record = record;
    if (record !== undefined)
      this.#machines.getOrInsertComputed(record.machine, () => new Map()).set(id, load);
    this.#noteChange(id);
    this.putNode(id, this.#view.node(id)?.node);
  }

  #putSizes(id: ServiceId, record: ServiceMemory | undefined, hasTasks: boolean): void {
    const account = this.follow(id, hasTasks);
    account.record = record;
    for (const slot of account.slots.values()) this.#recount(slot);
    if (this.#view.pending.size > 0) this.#view.retryAll();
    this.#noteUpdate(id);
    this.#tidy(id);
  }

  #noteUpdate(id: ServiceId): void {
    const account = this.#accounts.get(id);
    if (account === undefined) return;
    const isUpdating = this.#view.service(id)?.updateStatus?.state.endsWith("paused") === false;
    if (account.record && isUpdating && this.#view.startsFirst(id)) this.#updating.add(account);
    else this.#updating.delete(account);
  }

  #tidy(id: ServiceId): void {
    const account = this.#accounts.get(id);
    if (account?.slots.size === 0 && !account.record && !this.#view.service(id))
      this.#accounts.delete(id);
  }

  #change(task: Task, after: Task | undefined): void {
    const account = this.#accounts.get(task.serviceId);
    if (account === undefined) return;
    const slot = account.slots.getOrInsertComputed(keyOf(task), () => ({
      account,
      tasks: NONE,
      charges: NONE,
      isServed: false,
      isRestarting: false,
    }));
    slot.tasks = slot.tasks.filter(({ id }) => id !== task.id).concat(after ?? []);
    this.#recount(slot);
    if (slot.tasks.length > 0) return;
    account.slots.delete(keyOf(task));
    this.#tidy(task.serviceId);
  }

  #recount(slot: Slot): void {
    const { account, charges: before } = slot;
    slot.charges = chargesOf(slot.tasks, (task) => this.sizeOf(task));
    for (const charge of before) this.#add(charge, -1).slots.delete(slot);
    for (const charge of slot.charges) this.#add(charge, 1).slots.add(slot);
    this.#noteGains(before, slot.charges);
    const kept = slot.charges.filter(({ nodeId }) => this.#loadOf(nodeId).keepsTasks);
    const isServed = kept.some(({ task }) => task !== undefined && isWanted(task));
    const isRestarting = kept.some(({ task }) => task === undefined);
    const isFirst = isServed && account.served === 0;
    account.served += Number(isServed) - Number(slot.isServed);
    account.restarting += Number(isRestarting) - Number(slot.isRestarting);
    slot.isServed = isServed;
    slot.isRestarting = isRestarting;
    if (!isServed && account.record !== undefined && slot.tasks.some(isAlive)) this.#open.add(slot);
    else this.#open.delete(slot);
    const promise = isFirst ? this.#promises.get(account) : undefined;
    if (promise === undefined) return;
    this.#promises.delete(account);
    this.#add(promise, -1);
    this.#noteGains([promise], slot.charges);
  }

  #add({ nodeId, bytes, guessBytes }: Charge, sign: 1 | -1): Load {
    const load = this.#loadOf(nodeId);
    load.bytes += sign * bytes;
    load.guessBytes += sign * guessBytes;
    return load;
  }

  /** Lets the waiting tasks try again if a node has gained room. */
  #noteGains(before: readonly Charge[], after: readonly Charge[]): void {
    for (const { nodeId, bytes } of before) {
      if (!after.some((one) => one.nodeId === nodeId && one.bytes >= bytes))
        this.#noteChange(nodeId);
    }
  }

  #noteChange(id: NodeId): void {
    const node = this.#view.node(id);
    if (node !== undefined) this.#view.journal.note(node.slot);
  }

  /**
   * Keeps room for one replica of each service that has none. A single replica fails over later
   * than the replicas of other services, which would otherwise have filled the nodes by then.
   * Also keeps room for the next task of each start-first update, or waiting replicas would take
   * what each old task frees.
   */
  #promise(): void {
    const before = new Map(this.#promises);
    for (const promise of before.values()) this.#add(promise, -1);
    this.#promises.clear();
    const bare = Map.groupBy(
      this.#open.values().filter(({ account }) => account.served + account.restarting === 0),
      ({ account }) => account,
    );
    for (const account of this.#updating)
      bare.getOrInsertComputed(account, () => account.slots.values().take(1).toArray());
    const due = [...bare].flatMap(([account, slots]) => {
      const task = slots[0]?.tasks.findLast(isAlive);
      return task === undefined ? [] : { account, task, bytes: this.sizeOf(task).startBytes };
    });
    due.sort((a, b) => b.bytes - a.bytes || (a.task.serviceId < b.task.serviceId ? -1 : 1));
    for (const { account, task, bytes } of due.slice(0, MAX_PROMISES)) {
      const nodeId = promisedNodeOf(this.#view, task)?.node.id;
      if (nodeId === undefined) continue;
      const promise = { nodeId, bytes, guessBytes: 0 };
      this.#promises.set(account, promise);
      this.#add(promise, 1);
    }
    for (const [account, promise] of before)
      this.#noteGains([promise], [this.#promises.get(account) ?? []].flat());
  }
}

function stateOf(node: Node | undefined): Pick<Load, "keepsTasks" | "isDown"> {
  const isDown = node === undefined || node.status.state === "down";
  return { isDown, keepsTasks: !isDown && node.spec.Availability !== "drain" };
}
