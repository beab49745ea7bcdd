/**
 * A runtime in memory, on virtual time. Its containers survive an agent's restart. Idle ones have
 * no timer, so they are cheap.
 */

import { hostPortsOfTask } from "../../../shared/domain/network/port-bindings.ts";
import type { LogRequest } from "../../../shared/node/docker-query.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import type { Clock, Timer } from "../../../shared/util/clock.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { NodeId, TaskId } from "../../../shared/util/ids.ts";
import type { Rng } from "../../../shared/util/rng.ts";
import { applyProbe, type HealthPlan, planHealth, startHealth } from "../../health/health.ts";
import {
  type HealthStatus,
  isInLog,
  type LogChunk,
  type Observed,
  observedOfNew,
  PartRemoved,
  type RunnableTask,
  type Runtime,
  type RuntimeEvent,
  TaskRejected,
  type UsageSample,
} from "../runtime.ts";
import { type FakeProfile, profileOf } from "./profile.ts";

export interface FakeRuntimeOptions {
  readonly clock: Clock;
  readonly rng: Rng;
  readonly hostname?: string;
  readonly nanoCpus?: number;
  readonly memoryBytes?: number;
  /** Pull, start and stop times vary by up to this fraction. */
  readonly jitter?: number;
}

interface FakeContainer {
  readonly taskId: TaskId;
  readonly nodeId: NodeId;
  readonly profile: FakeProfile;
  readonly health: HealthPlan | null;
  readonly ports: Observed["ports"];
  readonly memoryLimitBytes: number;
  observed: Observed;
  timers: Timer[];
  lines: LogChunk[];
}

const KILLED = 128 + 9;
const TERMINATED = 128 + 15;
const FIRST_PID = 1000;
const encoder = new TextEncoder();

export class FakeRuntime implements Runtime {
  readonly name = "fake";
  readonly #options: FakeRuntimeOptions;
  readonly #containers = new Map<TaskId, FakeContainer>();
  readonly #preparing = new Map<TaskId, Promise<FakeContainer>>();
  readonly #watchers = new Set<(event: RuntimeEvent) => void>();
  readonly #wakes = new Map<TaskId, Set<() => void>>();
  #nextPid = FIRST_PID;
  #queued: RuntimeEvent[] = [];

  constructor(options: FakeRuntimeOptions) {
    this.#options = options;
  }

  async describe(): ReturnType<Runtime["describe"]> {
    const { hostname = "fake", nanoCpus = 4e9, memoryBytes = 8 * 2 ** 30 } = this.#options;
    return {
      hostname,
      os: "linux",
      architecture: "x86_64",
      resources: { nanoCpus, memoryBytes, generic: [] },
      engineVersion: "fake",
      engineLabels: {},
      plugins: [],
      runtime: "fake",
      engineId: `fake-${hostname}`,
    };
  }

  async prepare(task: RunnableTask, signal: AbortSignal): Promise<Observed> {
    const { id } = task.task;
    const existing = this.#containers.get(id);
    if (existing !== undefined) return existing.observed;
    const underway = this.#preparing.getOrInsertComputed(id, () => this.#create(task, signal));
    try {
      return (await underway).observed;
    } finally {
      this.#preparing.delete(id);
    }
  }

  async #create(runnable: RunnableTask, signal: AbortSignal): Promise<FakeContainer> {
    const { task, spec } = runnable;
    const profile = profileOf(spec);
    await this.#wait(profile.pullMs, signal);
    if (profile.pullError !== null) throw new ClusterError("UNAVAILABLE", profile.pullError);
    if (profile.rejection !== null) throw new TaskRejected(profile.rejection);
    const template = spec.TaskTemplate;
    const container: FakeContainer = {
      taskId: task.id,
      nodeId: task.nodeId,
      profile,
      health: planHealth(template?.ContainerSpec?.Healthcheck),
      ports: hostPortsOfTask(task, spec).map(({ address: _, ...port }) => port),
      memoryLimitBytes: template?.Resources?.Limits?.MemoryBytes ?? 0,
      observed: observedOfNew(task.id, `fake-${task.id}`),
      timers: [],
      lines: [],
    };
    this.#containers.set(task.id, container);
    return container;
  }

  async start(taskId: TaskId, signal: AbortSignal): Promise<Observed> {
    const container = this.#containers.get(taskId);
    if (container === undefined) throw new PartRemoved(`No such container: task ${taskId}`);
    if (container.observed.state !== "created") return container.observed;
    await this.#wait(container.profile.startMs, signal);
    if (this.#containers.get(taskId) !== container) return this.start(taskId, signal);
    if (container.observed.state === "created") this.#run(container);
    return container.observed;
  }

  #run(container: FakeContainer): void {
    const { profile, health, taskId, ports } = container;
    container.observed = {
      ...container.observed,
      state: "running",
      pid: this.#nextPid++,
      health: health === null ? "none" : "starting",
      startedMs: this.#options.clock.now(),
      ports,
    };
    // Another agent may have requested the start.
    this.#changed(taskId);
    if (profile.stdout !== null) this.writeLog(taskId, "stdout", `${profile.stdout}\n`);
    if (profile.stderr !== null) this.writeLog(taskId, "stderr", `${profile.stderr}\n`);
    if (profile.exitAfterMs !== null) {
      const { exitCode, oomKilled } = profile;
      this.#later(container, profile.exitAfterMs, () => this.exit(taskId, exitCode, oomKilled));
    }
    if (health === null) return;
    const exitCode = profile.probes === "pass" ? 0 : 1;
    const { status, afterMs } = settledHealth(health, exitCode);
    this.#later(container, afterMs, () => this.setHealth(taskId, status, exitCode));
  }

  async inspect(taskId: TaskId): Promise<Observed | undefined> {
    return this.#containers.get(taskId)?.observed;
  }

  async stop(
    taskId: TaskId,
    _stopSignal: string,
    graceMs: number,
    signal: AbortSignal,
  ): Promise<void> {
    const container = this.#containers.get(taskId);
    if (container?.observed.state !== "running") return;
    const { stopMs } = container.profile;
    const obeys = stopMs !== null && stopMs <= graceMs;
    await this.#wait(obeys ? stopMs : graceMs, signal);
    this.exit(taskId, obeys ? TERMINATED : KILLED);
  }

  async remove(taskId: TaskId): Promise<void> {
    const container = this.#containers.get(taskId);
    if (container === undefined) return;
    this.exit(taskId, KILLED);
    this.#containers.delete(taskId);
    this.#changed(taskId);
  }

  async list(nodeId: NodeId): Promise<readonly Observed[]> {
    const all = [...this.#containers.values()];
    return all.filter((one) => one.nodeId === nodeId).map(({ observed }) => observed);
  }

  watch(onEvent: (event: RuntimeEvent) => void): { close(): void } {
    this.#watchers.add(onEvent);
    return { close: () => void this.#watchers.delete(onEvent) };
  }

  async usage(taskIds: readonly TaskId[]): Promise<readonly UsageSample[]> {
    const samples: UsageSample[] = [];
    for (const taskId of taskIds) {
      const container = this.#containers.get(taskId);
      if (container?.observed.state !== "running") continue;
      const seconds = (this.#options.clock.now() - (container.observed.startedMs ?? 0)) / 1000;
      samples.push({
        taskId,
        cpuSeconds: seconds / 20,
        memoryBytes: 16 * 2 ** 20,
        memoryLimitBytes: container.memoryLimitBytes,
        networkRxBytes: Math.floor(seconds * 1000),
        networkTxBytes: Math.floor(seconds * 2000),
        ioReadBytes: 4096,
        ioWriteBytes: Math.floor(seconds * 100),
        pids: 1,
      });
    }
    return samples;
  }

  async *logs(taskId: TaskId, request: LogRequest, signal: AbortSignal): AsyncIterable<LogChunk> {
    const container = this.#find(taskId);
    const wanted = (line: LogChunk): boolean => isInLog(line, request);
    let read = container.lines.length;
    const past = container.lines.filter(wanted);
    yield* request.tail < 0 ? past : past.slice(past.length - Math.min(request.tail, past.length));
    while (request.follow && !signal.aborted) {
      while (read < container.lines.length) {
        const line = container.lines[read++];
        if (line !== undefined && wanted(line)) yield line;
      }
      if (container.observed.state === "exited" || !this.#containers.has(taskId)) return;
      await this.#nextChange(taskId, signal);
    }
  }

  running(): readonly TaskId[] {
    const all = [...this.#containers.values()];
    return all.filter(({ observed }) => observed.state === "running").map(({ taskId }) => taskId);
  }

  exit(taskId: TaskId, exitCode: number, oomKilled = false): void {
    const container = this.#containers.get(taskId);
    if (container?.observed.state !== "running") return;
    for (const timer of container.timers) timer.cancel();
    container.timers = [];
    const finishedMs = this.#options.clock.now();
    const ended = { state: "exited", exitCode, oomKilled, finishedMs, pid: 0, ports: [] } as const;
    container.observed = { ...container.observed, ...ended };
    this.#changed(taskId);
  }

  setHealth(
    taskId: TaskId,
    status: HealthStatus,
    exitCode: number = status === "healthy" ? 0 : 1,
  ): void {
    const container = this.#containers.get(taskId);
    if (container?.observed.state !== "running" || container.observed.health === status) return;
    container.observed = { ...container.observed, health: status };
    this.#emit({ kind: "health", taskId, status, output: "", exitCode });
  }

  writeLog(taskId: TaskId, stream: "stdout" | "stderr", text: string): void {
    const timestampMs = this.#options.clock.now();
    const data = encoder.encode(text);
    this.#find(taskId).lines.push({ stream, timestampMs, timestampNanos: 0, data });
    this.#wake(taskId);
  }

  /** Like a power loss: no events. */
  reboot(): void {
    for (const container of this.#containers.values()) {
      this.exit(container.taskId, KILLED);
      if (container.observed.state !== "exited") continue;
      container.observed = { ...container.observed, engineEndedSince: true };
    }
    this.#queued = [];
    this.#emit({ kind: "resync" });
  }

  #find(taskId: TaskId): FakeContainer {
    const container = this.#containers.get(taskId);
    if (container === undefined) {
      throw new ClusterError("NOT_FOUND", `No such container: task ${taskId}`);
    }
    return container;
  }

  #later(container: FakeContainer, delayMs: number, fire: () => void): void {
    container.timers.push(this.#options.clock.after(delayMs, fire));
  }

  async #wait(baseMs: number, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    if (baseMs <= 0) return;
    const { clock, rng, jitter = 0 } = this.#options;
    const delayMs = baseMs * (1 + jitter * (rng.fraction() - 0.5));
    await sleep(clock, delayMs, signal);
    signal.throwIfAborted();
  }

  #changed(taskId: TaskId): void {
    this.#emit({ kind: "changed", taskId });
    this.#wake(taskId);
  }

  /** Never calls watchers within their own calls. */
  #emit(event: RuntimeEvent): void {
    if (this.#watchers.size === 0) return;
    if (this.#queued.push(event) > 1) return;
    queueMicrotask(() => {
      const events = this.#queued;
      this.#queued = [];
      for (const queued of events) for (const watcher of [...this.#watchers]) watcher(queued);
    });
  }

  #wake(taskId: TaskId): void {
    const waiting = this.#wakes.get(taskId);
    this.#wakes.delete(taskId);
    for (const wake of waiting ?? []) wake();
  }

  #nextChange(taskId: TaskId, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const waiting = this.#wakes.getOrInsertComputed(taskId, () => new Set());
      const wake = (): void => {
        signal.removeEventListener("abort", wake);
        waiting.delete(wake);
        resolve();
      };
      waiting.add(wake);
      signal.addEventListener("abort", wake, { once: true });
    });
  }
}

/** The final status when all probes end alike. */
function settledHealth(
  plan: HealthPlan,
  exitCode: number,
): { status: HealthStatus; afterMs: number } {
  let state = startHealth(plan, 0);
  let atMs = 0;
  while (state.status === "starting") {
    atMs = state.nextProbeMs;
    state = applyProbe(plan, state, { beganMs: atMs, endedMs: atMs, exitCode });
  }
  return { status: state.status, afterMs: atMs };
}
