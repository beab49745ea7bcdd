/**
 * Runs all tasks of this node: applies assignments, stores them on disk, and watches the runtime.
 * Works without managers.
 */

import { deviceNeedsOf, ownDevicesOf } from "../../shared/domain/devices/node-devices.ts";
import { ownerOfStep } from "../../shared/domain/labels/step-label.ts";
import type { Task, TaskStatus } from "../../shared/domain/objects.ts";
import { DEFAULTS, type Mount, type ServiceSpec } from "../../shared/domain/spec.ts";
import { DEFAULT_LOG_LIMIT } from "../../shared/domain/specs/log-limit.ts";
import { isTerminal } from "../../shared/domain/task-state.ts";
import { isEngineName } from "../../shared/domain/volumes/image-volumes.ts";
import { localVolumesOf } from "../../shared/domain/volumes/local-volumes.ts";
import { localDataOf } from "../../shared/domain/volumes/plain-folders.ts";
import { LeasedSlots } from "../../shared/node/leased-slots.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { Clock, Instant } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Rng } from "../../shared/util/rng.ts";
import type { NodeNetwork } from "../network/network.ts";
import type { LogDefaults, Observed, Runtime, RuntimeEvent } from "../runtime/runtime.ts";
import { Assignment, type AssignmentChange, type NodeName } from "./assignment.ts";
import { hasHadContainer, KeptImages } from "./kept-image.ts";
import type { TaskHost } from "./steps-driver.ts";
import { MAX_STOP_MS } from "./stop-order.ts";
import type { SavedTasks, TaskDb } from "./task-db.ts";
import type { TaskHooks } from "./task-hooks.ts";
import { TaskLoop } from "./task-loop.ts";
import { UnknownTasks } from "./unknown-tasks.ts";

export interface TaskWorkerOptions {
  readonly nodeId: NodeId;
  readonly node: NodeName;
  readonly runtime: Runtime;
  /** Absent in simulations. */
  readonly network?: NodeNetwork;
  /** Absent in simulations. */
  readonly hooks?: TaskHooks;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  /** Absent: tasks are lost after a restart (simulations). */
  readonly db?: TaskDb;
  /** Concurrent engine operations; default 10. */
  readonly parallel?: number;
  /** May repeat a state. "ended" means that no container runs either. */
  readonly onEngine?: (state: "answers" | "ended") => void;
  /** Hears of each anonymous volume that a task's spec names. May repeat a name. */
  readonly onAdoptedVolume?: (name: string) => void;
}

/** A task that has a container, with what its metrics are labelled with. */
export interface MeasuredTask {
  readonly task: Task;
  readonly spec: ServiceSpec;
  readonly containerId: string;
  readonly startedMs: Instant | null;
}

export type KnownTask = Pick<MeasuredTask, "task" | "spec">;

export type HealthEvent = Extract<RuntimeEvent, { kind: "health" }>;

/** "unasked": the engine has the container, but has not answered about it. */
type Listed = ReadonlyMap<TaskId, Observed | "unasked">;

const DEFAULT_PARALLEL = 10;
const LEASE_MS = 2_000;
const RELIST_MS = 1_000;
const REMOVAL_CHECK_MS = 50;
const MS = 1e6;

const NOTHING: AssignmentChange = {
  complete: true,
  specs: [],
  tasks: [],
  removedTasks: [],
  secrets: [],
  configs: [],
  removedSpecs: [],
  removedSecrets: [],
  removedConfigs: [],
};

export class TaskWorker {
  readonly #options: TaskWorkerOptions;
  readonly #assignment = new Assignment();
  readonly unknownTasks: UnknownTasks = new UnknownTasks(this.#assignment, (removedTasks) =>
    this.#take({ ...NOTHING, complete: false, removedTasks }),
  );
  readonly #keptImages = new KeptImages(this.#assignment);
  readonly #loops = new Map<TaskId, TaskLoop>();
  readonly #statusListeners = new Set<(id: TaskId, status: TaskStatus) => void>();
  readonly #healthListeners = new Set<(event: HealthEvent) => void>();
  readonly #host: TaskHost;
  /** A removed task's spec may be gone before its container. */
  readonly #stopping = new Map<TaskId, ReturnType<TaskHost["stopOf"]>>();
  /** The removed tasks that still have a loop. One that hangs must delay only those that share its data. */
  readonly #removed = new Map<TaskId, ReturnType<TaskHost["attachable"]>>();
  readonly #stop = new AbortController();
  /** Whether the containers of unknown tasks were removed since the start. */
  #swept = false;
  #sweeping: Promise<void> = Promise.resolve();
  #leaving = false;
  #shutsDown = false;
  #drains = new AbortController();
  #hasHeardManagers = false;
  #logDefaults: LogDefaults = { logLimit: DEFAULT_LOG_LIMIT };
  /** The tasks that had a container when this agent started, if the engine has told. */
  #inherited: ReadonlySet<TaskId> | undefined;

  constructor(options: TaskWorkerOptions) {
    this.#options = options;
    this.#host = this.#makeHost();
  }

  #makeHost(): TaskHost {
    const { clock, parallel = DEFAULT_PARALLEL } = this.#options;
    const busy = new LeasedSlots(clock, parallel, LEASE_MS);
    // Separate slots, so that stops don't delay starts.
    const stops = new LeasedSlots(clock, parallel, LEASE_MS);
    const looks = new LeasedSlots(clock, parallel, LEASE_MS);
    const slots = { prepare: busy, start: busy, stop: stops, remove: stops, inspect: looks };
    return {
      ...this.#options,
      stopped: this.#stop.signal,
      slots,
      hasHeardManagers: () => this.#hasHeardManagers,
      drainsSkipped: () => this.#drains.signal,
      attachable: (id) => {
        const { task, checksEarly, isConfined } = this.#assignment.tasks.get(id) ?? {};
        const spec = this.#assignment.specOf(id);
        const marks = { ...(checksEarly && { checksEarly }), ...(isConfined && { isConfined }) };
        return task && { task, spec: spec ?? {}, ...marks };
      },
      runnable: (id) => ({
        ...this.#assignment.runnable(id, this.#options.nodeId, this.#options.node),
        ...this.#keptImages.of(id, () => this.withContainers()),
        ...this.#logDefaults,
      }),
      containerOf: (id) =>
        this.#assignment.containerOf(id, this.#options.nodeId, this.#options.node),
      checksOf: (id) => this.#assignment.tasks.get(id)?.task.volumes ?? [],
      writerOf: (id, volume) => this.#writerOf(id, volume),
      userOf: (id, devices) => this.#userOf(id, devices),
      stopOf: (id) => {
        const remembered = this.#stopping.get(id);
        if (remembered !== undefined) return remembered;
        const container = this.#assignment.specOf(id)?.TaskTemplate?.ContainerSpec;
        const grace = container?.StopGracePeriod ?? DEFAULTS.container.StopGracePeriod;
        return {
          signal: container?.StopSignal ?? "",
          graceMs: this.#shutsDown ? Math.min(grace / MS, MAX_STOP_MS) : grace / MS,
          hooks: container?.FromLabels?.PreStop,
          keepsVolumes: this.#adoptedVolumesOf(id)?.length !== 0,
        };
      },
      onStatus: (id, status) => {
        if (this.#assignment.tasks.has(id)) this.#save({ kind: "status", id, status });
        for (const listener of this.#statusListeners) listener(id, status);
        if (isTerminal(status.state)) this.unknownTasks.noteEnd(id);
      },
      onForgotten: (id) => {
        this.#loops.delete(id);
        this.#stopping.delete(id);
        this.#removed.delete(id);
        this.unknownTasks.forget(id);
        this.#options.hooks?.remove(id);
        this.#save({ kind: "gone", id });
      },
    };
  }

  /** The volumes that were anonymous, and that the task's spec names. Undefined for an unknown task. */
  #adoptedVolumesOf(id: TaskId): readonly string[] | undefined {
    const { task, spec } = this.#host.attachable(id) ?? {};
    if (task === undefined || spec === undefined) return undefined;
    const volumes = localVolumesOf(spec, task.serviceId, task.slot);
    return volumes.map(({ name }) => name).filter(isEngineName);
  }

  /** Other services may share the volume. A task that this agent never knew may be of any. */
  async #writerOf(id: TaskId, volume: string): Promise<TaskId | undefined> {
    await this.#sweeping;
    const own = this.#assignment.tasks.get(id)?.task;
    // A step of `pre_start` is prepared beside its service, which the managers then stop.
    const isPrepared = this.#loops.get(id)?.observed !== undefined;
    const owner = isPrepared ? ownerOfStep(this.#assignment.specOf(id) ?? {}) : undefined;
    for (const loop of this.#loops.values()) {
      if (this.unknownTasks.uses(loop.id, volume)) return loop.id;
      const isOwner =
        owner !== undefined && this.#assignment.tasks.get(loop.id)?.task.serviceName === owner;
      if (loop.id === id || !(isOwner ? loop.mayRun : loop.lingers)) continue;
      const assigned = this.#host.attachable(loop.id);
      const other = assigned ?? this.#removed.get(loop.id);
      if (other === undefined) return loop.id;
      const { task, spec } = other;
      const isOther = !isOwner && task.serviceId !== own?.serviceId;
      if (assigned && isOther && task.desiredState !== "remove") continue;
      const volumes = localDataOf(spec, task.serviceId, task.slot);
      if (volumes.some(({ name, writes }) => writes && name === volume)) return loop.id;
    }
    return undefined;
  }

  /** A task that this agent never knew may have had any device. */
  async #userOf(id: TaskId, devices: readonly string[]): Promise<TaskId | undefined> {
    await this.#sweeping;
    for (const loop of this.#loops.values()) {
      if (loop.id === id || !loop.lingers) continue;
      const task = (this.#assignment.tasks.get(loop.id) ?? this.#removed.get(loop.id))?.task;
      if (task === undefined || ownDevicesOf(task).some((one) => devices.includes(one))) {
        return loop.id;
      }
    }
    return undefined;
  }

  usesDevices(id: TaskId): boolean {
    const { task, spec } = this.#host.attachable(id) ?? {};
    const shared = deviceNeedsOf(spec?.TaskTemplate?.ContainerSpec?.FromLabels);
    return shared !== undefined || (task !== undefined && ownDevicesOf(task).length > 0);
  }

  /** Continues the tasks on disk until `signal` aborts. */
  async start(signal: AbortSignal): Promise<void> {
    const { db, runtime } = this.#options;
    const stop = (): void => this.#close(signal.reason);
    if (signal.aborted) return stop();
    signal.addEventListener("abort", stop, { once: true });
    const watch = runtime.watch((event) => this.#hear(event));
    this.#stop.signal.addEventListener("abort", () => watch.close(), { once: true });
    const saved = await db?.load();
    const listed = await this.#list();
    this.#inherited = listed && new Set(listed.keys());
    if (signal.aborted || saved === undefined) return;
    this.#restore(saved, listed);
  }

  #restore(saved: SavedTasks, listed: Listed | undefined): void {
    for (const spec of saved.specs.values()) {
      // An assignment that came first is newer.
      if (!this.#assignment.specs.has(spec.id)) this.#assignment.specs.set(spec.id, spec);
    }
    for (const [id, { assigned, status }] of saved.tasks) {
      const known = this.#loops.get(id);
      if (known !== undefined) {
        known.adopt(status);
        continue;
      }
      if (this.#swept) {
        // The managers no longer assign this task.
        this.#save({ kind: "gone", id });
        continue;
      }
      this.#assignment.tasks.set(id, assigned);
      const loop = this.#open(id, status, assigned.task.desiredState);
      if (listed !== undefined) loop.found(listed.get(id));
      loop.pump();
    }
  }

  apply(change: AssignmentChange): void {
    // The managers may replace the stopped tasks on this node.
    if (this.#leaving) return;
    const isRunning = (id: TaskId): boolean => {
      const { state } = this.#loops.get(id)?.status ?? {};
      const isWanted = this.#assignment.tasks.get(id)?.task.desiredState === "running";
      return isWanted && (state === "starting" || state === "running");
    };
    // A new task must not start from the disk after the boot: the managers may have replaced it.
    const tasks = change.tasks.filter(({ task }) => !this.#shutsDown || this.#loops.has(task.id));
    this.#take(this.unknownTasks.spare({ ...change, tasks }, isRunning));
  }

  /** For containers that are created from now on. */
  setLogDefaults(defaults: LogDefaults): void {
    this.#logDefaults = defaults;
  }

  #take(change: AssignmentChange): void {
    const leaving = change.complete ? [...this.#assignment.tasks.keys()] : change.removedTasks;
    for (const id of leaving) this.#stopping.set(id, this.#host.stopOf(id));
    const known = new Map(leaving.map((id) => [id, this.withSpec(id)]));
    const used = leaving.filter((id) => hasHadContainer(this.#loops.get(id)?.status));
    this.#keptImages.remember(used, (id) => this.lastSeenOf(id)?.imageId);
    const { changed, gone } = this.#assignment.apply(change);
    for (const spec of change.specs) {
      const { registryAuth: _, ...kept } = spec;
      this.#save({ kind: "spec", spec: kept });
    }
    this.#hasHeardManagers ||= change.complete;
    for (const id of changed) this.#assign(id);
    for (const id of gone) {
      const loop = this.#loops.get(id);
      if (loop === undefined) this.#stopping.delete(id);
      else {
        this.#removed.set(id, known.get(id));
        loop.release();
      }
    }
    if (change.complete && !this.#swept) {
      this.#swept = true;
      this.#sweeping = this.#sweep().catch((error: unknown) => {
        this.#options.logger.error({ err: messageOf(error) }, "cannot remove old containers");
      });
    }
  }

  /** Unlike `described`, this also knows a task whose container is being inspected. */
  withSpec(id: TaskId): ReturnType<TaskHost["attachable"]> {
    return this.#assignment.specOf(id) && this.#host.attachable(id);
  }

  /** Also knows a task that the managers have removed, until its container is gone. */
  known(id: TaskId): KnownTask | undefined {
    return this.#host.attachable(id) ?? this.#removed.get(id);
  }

  /** The tasks that have had a container. Somebody may have removed it since. */
  withContainers(): readonly TaskId[] {
    const loops = [...this.#loops.values()];
    return loops.filter(({ status }) => hasHadContainer(status)).map(({ id }) => id);
  }

  /** With their templates filled in. */
  mountsOf(id: TaskId): readonly Mount[] {
    return this.#host.containerOf(id).Mounts ?? [];
  }

  /** Unlike `described`, this also answers while the engine can't inspect the container. */
  lastSeenOf(id: TaskId): Observed | undefined {
    return this.#loops.get(id)?.lastSeen;
  }

  pidOf(id: TaskId): number | undefined {
    return this.#loops.get(id)?.observed?.pid;
  }

  #assign(id: TaskId): void {
    const assigned = this.#assignment.tasks.get(id);
    if (assigned === undefined) return;
    this.#stopping.delete(id);
    const { task } = assigned;
    const loop = this.#loops.get(id) ?? this.#open(id, task.status, task.desiredState);
    this.#save({ kind: "task", assigned, status: loop.status });
    for (const name of this.#adoptedVolumesOf(id) ?? []) this.#options.onAdoptedVolume?.(name);
    loop.assign(task.desiredState, task.status);
  }

  #open(id: TaskId, status: TaskStatus, desired: Parameters<TaskLoop["assign"]>[0]): TaskLoop {
    const loop = new TaskLoop(this.#host, id, status, desired);
    loop.isNew = this.#inherited?.has(id) === false;
    this.#loops.set(id, loop);
    return loop;
  }

  /** Removes containers of unknown tasks. */
  async #sweep(): Promise<void> {
    let listed = await this.#list();
    while (listed === undefined && !this.#stop.signal.aborted) {
      await sleep(this.#options.clock, RELIST_MS, this.#stop.signal);
      listed = await this.#list();
    }
    const status: TaskStatus = { state: "shutdown", timestampMs: 0, message: "orphan" };
    for (const [id, observed] of listed ?? []) {
      if (this.#loops.has(id) || this.#assignment.tasks.has(id)) continue;
      this.#options.logger.info({ task: id }, "removing the container of an unknown task");
      const loop = this.#open(id, status, "remove");
      loop.found(observed);
      loop.release();
    }
    if (listed !== undefined) this.#options.hooks?.keepOnly((id) => this.#loops.has(id));
  }

  async #list(): Promise<Listed | undefined> {
    try {
      const { runtime, nodeId } = this.#options;
      const listed = new Map<TaskId, Observed | "unasked">();
      const all = await runtime.list(nodeId, this.#stop.signal, (id) => listed.set(id, "unasked"));
      for (const observed of all) listed.set(observed.taskId, observed);
      return listed;
    } catch (error) {
      if (!this.#stop.signal.aborted) {
        this.#options.logger.warn({ err: messageOf(error) }, "cannot list containers");
      }
      return undefined;
    }
  }

  #hear(event: RuntimeEvent): void {
    if (event.kind === "changed") this.#loops.get(event.taskId)?.look(event.exit);
    else if (event.kind === "engine-ended") this.#options.onEngine?.("ended");
    else if (event.kind === "resync") {
      for (const loop of this.#loops.values()) loop.look();
      this.#options.onEngine?.("answers");
    } else {
      if (event.isDoubtful) this.#loops.get(event.taskId)?.look();
      else this.#loops.get(event.taskId)?.healthIs(event.status);
      for (const listener of this.#healthListeners) listener(event);
    }
  }

  #save(record: Parameters<TaskDb["save"]>[0]): void {
    this.#options.db?.save(record);
  }

  onStatus(listener: (id: TaskId, status: TaskStatus) => void): { close(): void } {
    this.#statusListeners.add(listener);
    return { close: () => void this.#statusListeners.delete(listener) };
  }

  onHealth(listener: (event: HealthEvent) => void): { close(): void } {
    this.#healthListeners.add(listener);
    return { close: () => void this.#healthListeners.delete(listener) };
  }

  /** For a manager that may lack some statuses. */
  *statuses(): Iterable<readonly [TaskId, TaskStatus]> {
    for (const id of this.#assignment.tasks.keys()) {
      const loop = this.#loops.get(id);
      if (loop !== undefined) yield [id, loop.status];
    }
  }

  running(): readonly TaskId[] {
    const ids: TaskId[] = [];
    for (const [id, loop] of this.#loops) {
      if (loop.observed?.state === "running" && !isTerminal(loop.status.state)) ids.push(id);
    }
    return ids;
  }

  /** True if another task of this one's service runs here, and the engine is starting a third. */
  isAmidStarts(id: TaskId): boolean {
    const { tasks } = this.#assignment;
    const serviceId = tasks.get(id)?.task.serviceId;
    let [oneRuns, oneStarts] = [false, false];
    for (const loop of this.#loops.values()) {
      if (loop.id === id || tasks.get(loop.id)?.task.serviceId !== serviceId) continue;
      oneRuns ||= loop.status.state === "running";
      oneStarts ||= loop.isBeingStarted;
      if (oneRuns && oneStarts) return true;
    }
    return false;
  }

  described(id: TaskId): MeasuredTask | undefined {
    const loop = this.#loops.get(id);
    const assigned = this.#assignment.tasks.get(id);
    const spec = this.#assignment.specOf(id);
    const observed = loop?.observed;
    if (assigned === undefined || spec === undefined || observed === undefined) return undefined;
    const { containerId, startedMs } = observed;
    return { task: assigned.task, spec, containerId, startedMs };
  }

  /** Stops every task and removes its container. Resolves when all are gone, or `signal` aborts. */
  async removeAll(signal: AbortSignal): Promise<void> {
    this.#leaving = true;
    this.#take(NOTHING);
    await this.#sweeping;
    while (this.#loops.size > 0 && !signal.aborted && !this.#stop.signal.aborted) {
      await sleep(this.#options.clock, REMOVAL_CHECK_MS, signal);
    }
  }

  /** From now on, no container starts. */
  beginShutdown(): void {
    this.#shutsDown = true;
    for (const loop of this.#loops.values()) loop.noteShutdown("waits");
  }

  awaitedAtShutdown(): readonly TaskId[] {
    return [...this.#loops.values()].filter((loop) => loop.delaysShutdown).map(({ id }) => id);
  }

  interrupt(id: TaskId, reportsEnd: boolean): void {
    this.#loops.get(id)?.noteShutdown(reportsEnd ? "stops" : "stops-silently");
  }

  /** For the stops that wait for the managers now. */
  skipDrains(): void {
    this.#drains.abort();
    this.#drains = new AbortController();
  }

  assigned(id: TaskId): ReturnType<Assignment["tasks"]["get"]> {
    return this.#assignment.tasks.get(id);
  }

  #close(reason: unknown): void {
    this.#stop.abort(reason);
    for (const loop of this.#loops.values()) loop.close();
  }
}
