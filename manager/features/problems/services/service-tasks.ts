/**
 * Keeps what the checks need to know of each service's tasks. A change costs a few lookups, and a
 * service whose tasks all run costs nothing.
 */

import type { Task } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { isPerNode } from "../../../../shared/domain/specs/service-mode.ts";
import { isOnNode, isTerminal, isWanted } from "../../../../shared/domain/task-state.ts";
import { awaitedBy } from "../../../../shared/domain/verdict/facts.ts";
import { cached } from "../../../../shared/util/cached.ts";
import {
  type NodeId,
  type ServiceId,
  specRevisionId,
  type TaskId,
} from "../../../../shared/util/ids.ts";
import { nameKey } from "../../../store/schema.ts";
import type { Change, ReadTx } from "../../../store/types.ts";
import { countsDifferently } from "../verdicts/verdicts.ts";
import { PullRestarts } from "./pull-restarts.ts";
import {
  afterRun,
  type Failure,
  failureOf,
  isCrash,
  type Streak,
  slotOf,
  templateOf,
  upMsOf,
  withFailure,
} from "./streak.ts";

/** The tasks that should run and don't. */
export interface Backlog {
  /** The nodes that are down and have some of them. */
  readonly lostNodes: ReadonlySet<NodeId>;
  readonly stranded: readonly Task[];
  /** Of the others, the oldest task for each state and reason. The oldest comes first. */
  readonly waiting: readonly Task[];
}

/** A pass counts this many tasks again, which takes some 30 ms. More nodes wait for the next. */
const RECOUNTS_A_PASS = 10_000;

export class ServiceTasks {
  /** The wanted tasks that don't run, or whose node is down, except those that have completed. */
  readonly absent: Map<TaskId, Task> = new Map();
  /** The tasks that were told to stop and have not ended, on nodes that are not down. */
  readonly stopping: Set<TaskId> = new Set();
  readonly streaks: Map<string, Streak> = new Map();
  /** The newest wanted task of each slot that has a streak. */
  readonly successors: Map<string, Task> = new Map();
  readonly pulls: PullRestarts = new PullRestarts();
  lastFailure: Failure | undefined;
  /** It is computed on demand, and a change of a task drops it. */
  backlog: Backlog | undefined;
  /** The most replicas that were ready since the service has lacked some. */
  mostReady = 0;
  /** Of a service that follows its load: why no task was ready since it woke. Empty if one was. */
  wake: { readonly specVersion: number; readonly reason: string } | undefined;
}

export function specOfTask(tx: ReadTx, { serviceId, specVersion }: Task): ServiceSpec {
  const revision = tx.get("specRevision", specRevisionId(serviceId, specVersion));
  return revision?.spec ?? tx.get("service", serviceId)?.spec ?? {};
}

export class TaskTally {
  readonly #services = new Map<ServiceId, ServiceTasks>();
  /** The nodes that are down, each with the services that had a task there. */
  readonly down: Map<NodeId, ReadonlySet<ServiceId>> = new Map();
  /** The checks look at these services only, and delete those that are well. */
  readonly suspects: Set<ServiceId> = new Set();
  /** The nodes whose agents restart, or have not yet found a new leader. */
  readonly returning: Set<NodeId> = new Set();
  readonly #changedNodes = new Set<NodeId>();
  /** A global service may lack a replica then, without a change of its own. */
  #hasOtherNodes = false;

  /** @param inherited the streaks that the last leader knew, by service */
  constructor(tx: ReadTx, inherited: Readonly<Record<string, readonly Streak[]>>) {
    tx.each("node", (node) => {
      if (node.status.state === "down")
        this.down.set(node.id, servicesOf(tx.by("task", "node", node.id)));
      else if (node.status.state !== "ready") this.returning.add(node.id);
    });
    tx.each("service", ({ id }) => this.suspects.add(id));
    const failing = new Set(Object.keys(inherited) as ServiceId[]);
    tx.each("task", (task) => {
      this.#count(task, 1);
      const { state } = task.status;
      if (isTerminal(state) && state !== "shutdown") failing.add(task.serviceId);
    });
    for (const id of failing) if (this.suspects.has(id)) this.#replay(tx, id, inherited[id] ?? []);
  }

  of(id: ServiceId): ServiceTasks {
    return cached(this.#services, id, () => new ServiceTasks());
  }

  forget(id: ServiceId): void {
    this.#services.delete(id);
    this.suspects.delete(id);
  }

  /** @param tx has the change already */
  apply(tx: ReadTx, change: Change): void {
    if (change.table === "task") this.#applyTask(tx, change.before, change.after);
    else if (change.table === "service") {
      this.#touch((change.after ?? change.before).id);
      // A service may end only while another one waits for that.
      for (const name of awaitedBy(change.before?.spec ?? {}))
        for (const { id } of tx.by("service", "name", nameKey(name))) this.suspects.add(id);
    } else if (change.table === "node") {
      this.#changedNodes.add((change.after ?? change.before).id);
      this.#hasOtherNodes ||= countsDifferently(change.before, change.after);
    }
  }

  /** Counts the tasks of the nodes again that went down or came back. Call it before the checks. */
  followNodes(tx: ReadTx): void {
    if (this.#hasOtherNodes) {
      this.#hasOtherNodes = false;
      tx.each("service", ({ id, spec }) => isPerNode(spec) && this.suspects.add(id));
    }
    let recounts = 0;
    for (const id of this.#changedNodes) {
      if (recounts >= RECOUNTS_A_PASS) return;
      this.#changedNodes.delete(id);
      const state = tx.get("node", id)?.status.state;
      if (state === "unknown" || state === "disconnected") this.returning.add(id);
      else this.returning.delete(id);
      const isDown = state === "down";
      if (isDown === this.down.has(id)) continue;
      const tasks = tx.by("task", "node", id);
      recounts += tasks.length;
      for (const task of tasks) this.#count(task, -1);
      if (isDown) this.down.set(id, servicesOf(tasks));
      else this.down.delete(id);
      for (const task of tasks) this.#count(task, 1);
    }
  }

  backlogOf(id: ServiceId): Backlog {
    const tasks = this.of(id);
    if (tasks.backlog !== undefined) return tasks.backlog;
    const stranded: Task[] = [];
    const oldest = new Map<string, Task>();
    let previous: Task | undefined;
    let reason = "";
    for (const task of tasks.absent.values()) {
      if (this.down.has(task.nodeId)) {
        stranded.push(task);
        continue;
      }
      // Most tasks of a large backlog are like the one before, and making the text is the main cost.
      if (previous === undefined || !waitsAlike(previous, task)) {
        reason = `${task.desiredState} ${task.status.state} ${task.status.err ?? ""}`;
      }
      previous = task;
      const known = oldest.get(reason);
      if (known === undefined || byAge(task, known) < 0) oldest.set(reason, task);
    }
    const lostNodes = new Set(stranded.map(({ nodeId }) => nodeId));
    tasks.backlog = { lostNodes, stranded, waiting: [...oldest.values()].sort(byAge) };
    return tasks.backlog;
  }

  /** Ends the streaks whose slots have recovered, or have no task any more. */
  heal(tx: ReadTx, id: ServiceId, upMs: (running: Task) => number): void {
    const tasks = this.of(id);
    for (const [slot, streak] of tasks.streaks) {
      const task = tasks.successors.get(slot);
      if (task === undefined) setStreak(tasks, slot, undefined);
      else if (this.runs(task)) {
        const template = templateOf(specOfTask(tx, task));
        setStreak(tasks, slot, afterRun(streak, template, upMs(task)));
      }
    }
  }

  runs({ status, nodeId }: Task): boolean {
    return status.state === "running" && !this.down.has(nodeId);
  }

  #touch(id: ServiceId): ServiceTasks {
    const tasks = this.of(id);
    tasks.backlog = undefined;
    this.suspects.add(id);
    return tasks;
  }

  #count(task: Task, by: 1 | -1): void {
    if (task.serviceId === "") return;
    const tasks = this.#touch(task.serviceId);
    if (by < 0) tasks.stopping.delete(task.id);
    else if (!isWanted(task) && isOnNode(task) && !this.down.has(task.nodeId))
      tasks.stopping.add(task.id);
    if (!isWanted(task) || task.status.state === "complete" || this.runs(task)) return;
    if (by > 0) tasks.absent.set(task.id, task);
    else tasks.absent.delete(task.id);
  }

  #applyTask(tx: ReadTx, before: Task | undefined, after: Task | undefined): void {
    if (before !== undefined) this.#count(before, -1);
    if (after !== undefined) this.#count(after, 1);
    const task = after ?? before;
    if (task === undefined || task.serviceId === "") return;
    const tasks = this.of(task.serviceId);
    const wasAlive = before !== undefined && isWanted(before) && !isTerminal(before.status.state);
    const hasEnded = wasAlive && isTerminal(task.status.state);
    if (!hasEnded && tasks.streaks.size === 0) return;
    const spec = specOfTask(tx, task);
    const slot = slotOf(task, spec);
    if (hasEnded) noteEnd(tasks, slot, task, spec);
    if (!tasks.streaks.has(slot)) return;
    const known = tasks.successors.get(slot);
    const isSuccessor = known === undefined || known.id === task.id || before === undefined;
    if (after !== undefined && isWanted(after)) {
      if (isSuccessor) tasks.successors.set(slot, after);
    } else if (known?.id === task.id) tasks.successors.delete(slot);
  }

  /** Adds what the stored tasks tell beyond the inherited streaks. */
  #replay(tx: ReadTx, id: ServiceId, inherited: readonly Streak[]): void {
    const tasks = this.of(id);
    for (const streak of inherited) {
      tasks.streaks.set(streak.slot, streak);
    }
    const failures = inherited.map(({ last }) => last);
    for (const [slot, all] of slotsIn(tx, id)) {
      const knownMs = tasks.streaks.get(slot)?.last.createdMs ?? -1;
      for (const task of all) {
        const hasEnded = isTerminal(task.status.state) || !isWanted(task);
        if (hasEnded && task.meta.createdMs > knownMs) {
          noteEnd(tasks, slot, task, specOfTask(tx, task));
        }
      }
      if (tasks.lastFailure !== undefined) failures.push(tasks.lastFailure);
      const successor = tasks.streaks.has(slot) ? all.findLast(isWanted) : undefined;
      if (successor !== undefined) tasks.successors.set(slot, successor);
    }
    tasks.lastFailure = failures.sort((a, b) => a.atMs - b.atMs).at(-1);
  }
}

function noteEnd(tasks: ServiceTasks, slot: string, task: Task, spec: ServiceSpec): void {
  const streak = tasks.streaks.get(slot);
  if (isCrash(task, spec)) {
    const failure = failureOf(task, spec);
    tasks.streaks.set(slot, withFailure(streak, slot, failure));
    tasks.lastFailure = failure;
  } else if (streak !== undefined) {
    const isDone = task.status.state === "complete";
    setStreak(tasks, slot, isDone ? undefined : afterRun(streak, templateOf(spec), upMsOf(task)));
  }
}

function setStreak(tasks: ServiceTasks, slot: string, streak: Streak | undefined): void {
  if (streak !== undefined) tasks.streaks.set(slot, streak);
  else {
    tasks.streaks.delete(slot);
    tasks.successors.delete(slot);
  }
}

/** Each slot's tasks, oldest first. */
function slotsIn(tx: ReadTx, id: ServiceId): ReadonlyMap<string, readonly Task[]> {
  const spec = tx.get("service", id)?.spec ?? {};
  const slots = Map.groupBy(tx.by("task", "service", id), (task) => slotOf(task, spec));
  return new Map([...slots].map(([slot, tasks]) => [slot, tasks.toSorted(byAge)]));
}

function servicesOf(tasks: readonly Task[]): ReadonlySet<ServiceId> {
  return new Set(tasks.filter(isOnNode).map(({ serviceId }) => serviceId));
}

function waitsAlike({ desiredState, status }: Task, other: Task): boolean {
  const { state, err } = other.status;
  return desiredState === other.desiredState && status.state === state && status.err === err;
}

function byAge(a: Task, b: Task): number {
  return a.meta.createdMs - b.meta.createdMs || (a.id < b.id ? -1 : 1);
}
