/**
 * Counts the cluster's objects with each change, so that a scrape never walks a million tasks. No
 * I/O.
 */

import { NODE_STATES, type Service, type Task } from "../../../shared/domain/objects.ts";
import { wantedReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { isStopped } from "../../../shared/domain/specs/stopped.ts";
import { isTerminal, TASK_STATES, type TaskState } from "../../../shared/domain/task-state.ts";
import { isOwnFailure } from "../../../shared/domain/tasks/interrupted.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NodeId, ServiceId } from "../../../shared/util/ids.ts";
import {
  counter,
  gauge,
  histogram,
  type MetricFamily,
  type Sample,
} from "../../../shared/util/metrics.ts";
import { modeOf } from "../../orchestrator/policy.ts";
import type { Change, ReadTx } from "../../store/types.ts";

/** Few buckets, because every service has a histogram. */
const DELAY_BOUNDS = [0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300];
const TASK_STATE_NAMES = Object.keys(TASK_STATES) as TaskState[];

interface ServiceNumbers {
  service: Service | undefined;
  /** For services without a number of replicas, and for jobs. */
  wanted: number;
  running: number;
  /** Failed tasks that are still kept. */
  failed: number;
  failures: number;
  restarts: number;
  moves: number;
  /** From creation to running; undefined until this manager saw one as leader. */
  delays: { readonly counts: number[]; sum: number } | undefined;
  readonly slots: Map<number | NodeId, SlotNumbers>;
}

/** A new task with the same spec version and job iteration as the slot's newest is a restart. */
interface SlotNumbers {
  readonly version: number;
  readonly iteration: number | undefined;
  tasks: number;
}

function isFailed(task: Task | undefined): boolean {
  return task !== undefined && isOwnFailure(task.status);
}

function isWanted(task: Task | undefined): boolean {
  if (task === undefined || isTerminal(task.status.state)) return false;
  return task.desiredState === "running" || task.desiredState === "complete";
}

const isRunning = (task: Task | undefined): boolean => task?.status.state === "running";
const slotKey = (task: Task): number | NodeId => task.slot || task.nodeId;

export class ClusterMetrics {
  readonly #nodes = new Map<string, number>();
  readonly #tasks = new Map<string, number>();
  readonly #services = new Map<ServiceId, ServiceNumbers>();

  load(tx: ReadTx): void {
    for (const map of [this.#nodes, this.#tasks, this.#services]) map.clear();
    for (const service of tx.all("service")) this.#numbers(service.id).service = service;
    for (const node of tx.all("node")) move(this.#nodes, undefined, node);
    for (const task of tx.all("task")) this.#task(undefined, task, true);
  }

  /** Returns the scheduling delay in milliseconds of a task that has just started to run. */
  apply(change: Change, now: Instant): number | undefined {
    switch (change.table) {
      case "node":
        move(this.#nodes, change.before, change.after);
        return undefined;
      case "task":
        this.#task(change.before, change.after, false);
        return schedulingDelay(change.before, change.after, now);
      case "service": {
        const { id } = change.after ?? change.before;
        const numbers = this.#numbers(id);
        numbers.service = change.after;
        this.#forgetIfGone(id, numbers);
        return undefined;
      }
      default:
        return undefined;
    }
  }

  /** Only the leader counts, so that sums over managers are right. */
  recordSchedulingDelay(serviceId: ServiceId, delayMs: number): void {
    const numbers = this.#services.get(serviceId);
    if (numbers === undefined) return;
    numbers.delays ??= { counts: new Array<number>(DELAY_BOUNDS.length + 1).fill(0), sum: 0 };
    const { delays } = numbers;
    const seconds = delayMs / 1000;
    const found = DELAY_BOUNDS.findIndex((bound) => seconds <= bound);
    const bucket = found < 0 ? DELAY_BOUNDS.length : found;
    delays.counts[bucket] = (delays.counts[bucket] ?? 0) + 1;
    delays.sum += seconds;
  }

  families(tx: ReadTx, leader: boolean): readonly MetricFamily[] {
    const byState = (
      states: readonly string[],
      counts: ReadonlyMap<string, number>,
    ): readonly Sample[] =>
      states.map((state) => ({ labels: { state }, value: counts.get(state) ?? 0 }));
    return [
      gauge("swarm_manager_leader", "1 on the manager that leads.", leader ? 1 : 0),
      gauge("swarm_manager_nodes", "Number of nodes by state.", byState(NODE_STATES, this.#nodes)),
      gauge(
        "swarm_manager_tasks_total",
        "Number of tasks by state.",
        byState(TASK_STATE_NAMES, this.#tasks),
      ),
      ...this.#serviceFamilies(tx),
    ];
  }

  #serviceFamilies(tx: ReadTx): readonly MetricFamily[] {
    const away = tasksOfDownNodes(tx);
    const known = [...this.#services.values()].flatMap(({ service, ...numbers }) => {
      if (service === undefined) return [];
      const labels = { service_id: service.id, service: service.spec.Name ?? "" };
      const { wanted = 0, running = 0 } = away.get(service.id) ?? {};
      const present = { wanted: numbers.wanted - wanted, running: numbers.running - running };
      return [{ ...numbers, ...present, service, labels }];
    });
    const samples = (value: (numbers: (typeof known)[number]) => number): readonly Sample[] =>
      known.map((numbers) => ({ labels: numbers.labels, value: value(numbers) }));
    const updating = known.flatMap(({ labels, service: { updateStatus } }): Sample[] =>
      updateStatus === undefined
        ? []
        : [{ labels: { ...labels, state: updateStatus.state }, value: 1 }],
    );
    return [
      gauge(
        "skep_service_replicas_desired",
        "Replicas that a service should have.",
        samples(({ service, wanted }) => desired(service, wanted)),
      ),
      gauge(
        "skep_service_replicas_running",
        "Replicas that run.",
        samples(({ running }) => running),
      ),
      gauge(
        "skep_service_tasks_failed",
        "Failed and rejected tasks that are still kept.",
        samples(({ failed }) => failed),
      ),
      counter(
        "skep_service_task_failures_total",
        "Tasks that failed or were rejected, since this manager started.",
        samples(({ failures }) => failures),
      ),
      counter(
        "skep_service_restarts_total",
        "Tasks that replaced one of the same spec, since this manager started.",
        samples(({ restarts }) => restarts),
      ),
      counter(
        "skep_service_moves_total",
        "Tasks that a rebalance started on another node, since this manager started.",
        samples(({ moves }) => moves),
      ),
      histogram(
        "skep_service_scheduling_delay_seconds",
        "Time from a task's creation to its running, while this manager led.",
        DELAY_BOUNDS,
        known.flatMap(({ labels, delays }) =>
          delays === undefined ? [] : [{ labels, value: delays }],
        ),
      ),
      gauge("skep_service_update_state", "1 for the state of the last update.", updating),
    ];
  }

  #task(before: Task | undefined, after: Task | undefined, loading: boolean): void {
    move(this.#tasks, before, after);
    const task = after ?? before;
    if (task === undefined || task.serviceId === "") return;
    const numbers = this.#numbers(task.serviceId);
    const step = (is: (task: Task | undefined) => boolean): number =>
      Number(is(after)) - Number(is(before));
    numbers.wanted += step(isWanted);
    numbers.running += step(isRunning);
    const failed = step(isFailed);
    numbers.failed += failed;
    if (failed > 0 && !loading) numbers.failures++;
    if (before === undefined && openSlot(numbers, task) && !loading) {
      if (task.replaces === undefined) numbers.restarts++;
      else numbers.moves++;
    }
    if (after === undefined) {
      closeSlot(numbers, task);
      this.#forgetIfGone(task.serviceId, numbers);
    }
  }

  #numbers(id: ServiceId): ServiceNumbers {
    return this.#services.getOrInsertComputed(id, () => ({
      service: undefined,
      wanted: 0,
      running: 0,
      failed: 0,
      failures: 0,
      restarts: 0,
      moves: 0,
      delays: undefined,
      slots: new Map(),
    }));
  }

  #forgetIfGone(id: ServiceId, numbers: ServiceNumbers): void {
    const { service, wanted, running, failed } = numbers;
    if (service === undefined && wanted + running + failed === 0) this.#services.delete(id);
  }
}

/** `docker service ls` leaves them out as well. */
function tasksOfDownNodes(
  tx: ReadTx,
): ReadonlyMap<ServiceId, Pick<ServiceNumbers, "wanted" | "running">> {
  const counts = new Map<ServiceId, { wanted: number; running: number }>();
  tx.each("node", ({ id, status }) => {
    if (status.state !== "down") return;
    for (const task of tx.by("task", "node", id)) {
      const count = cached(counts, task.serviceId, () => ({ wanted: 0, running: 0 }));
      count.wanted += Number(isWanted(task));
      count.running += Number(isRunning(task));
    }
  });
  return counts;
}

/** Returns whether the slot had a task of this spec. */
function openSlot({ slots }: ServiceNumbers, task: Task): boolean {
  const slot = slots.get(slotKey(task));
  const { specVersion: version, jobIteration: iteration } = task;
  slots.set(slotKey(task), { version, iteration, tasks: (slot?.tasks ?? 0) + 1 });
  return slot?.version === version && slot.iteration === iteration;
}

function closeSlot({ slots }: ServiceNumbers, task: Task): void {
  const slot = slots.get(slotKey(task));
  if (slot === undefined) return;
  slot.tasks--;
  if (slot.tasks <= 0) slots.delete(slotKey(task));
}

interface Stateful {
  readonly status: { readonly state: string };
}

function move(
  counts: Map<string, number>,
  before: Stateful | undefined,
  after: Stateful | undefined,
): void {
  if (before !== undefined) counts.set(before.status.state, countOf(counts, before) - 1);
  if (after !== undefined) counts.set(after.status.state, countOf(counts, after) + 1);
}

function countOf(counts: ReadonlyMap<string, number>, { status }: Stateful): number {
  return counts.get(status.state) ?? 0;
}

/** A job wants no task once it has ended. */
function desired(service: Service, wanted: number): number {
  if (isStopped(service)) return 0;
  return modeOf(service.spec) === "replicated" ? wantedReplicas(service) : wanted;
}

function schedulingDelay(
  before: Task | undefined,
  after: Task | undefined,
  now: Instant,
): number | undefined {
  if (after?.status.state !== "running" || before?.status.state === "running") return undefined;
  return Math.max(0, now - after.meta.createdMs);
}
