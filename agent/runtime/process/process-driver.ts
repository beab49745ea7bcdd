/**
 * The runtime for machines without a container engine. A task is a process whose parent is the
 * shim, so it survives the agent. See README.md.
 */

import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { ContainerHook } from "../../../shared/domain/spec.ts";
import type { LogRequest } from "../../../shared/node/docker-query.ts";
import { packageFile } from "../../../shared/node/package-file.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { NodeId, TaskId } from "../../../shared/util/ids.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { ProbeOutcome } from "../../health/health-loop.ts";
import { watchActivity } from "../../programs/activity-driver.ts";
import { isAnyPortTaken } from "../../sockets/listening-driver.ts";
import type { TaskFiles } from "../files-driver.ts";
import { identityOfFolder } from "../folders-driver.ts";
import { Kills } from "../kills.ts";
import { startOfOldestFile } from "../log-rotation-driver.ts";
import { type PausableTask, Pauses, type Resume } from "../pause/pauses.ts";
import {
  type LogChunk,
  type Observed,
  type RunnableTask,
  type Runtime,
  type RuntimeEvent,
  TaskRejected,
  type UsageSample,
} from "../runtime.ts";
import { readCgroupUsage } from "../usage/cgroup-usage-driver.ts";
import { readSessionUsage } from "../usage/session-driver.ts";
import {
  cgroupFolders,
  cgroupPaths,
  hasCgroups,
  killCgroup,
  killTask,
  removeCgroup,
} from "./cgroup-driver.ts";
import { ProcessHealth } from "./health-driver.ts";
import type { ExitRecord, Launch, StartedRecord } from "./launch.ts";
import { readLog } from "./log-reader-driver.ts";
import { describeMachine } from "./machine-driver.ts";
import { observedFrom, type TaskRecords } from "./observed.ts";
import { PortRelay } from "./port-relay-driver.ts";
import { bindablePorts } from "./ports-driver.ts";
import { prepareLaunch } from "./prepare-driver.ts";
import { type RunningTask, runProbe } from "./probe-driver.ts";
import { portEnv } from "./process-plan.ts";
import { isTaskFolderName } from "./shim/shim-protocol.ts";
import { ShimLink } from "./shim-driver.ts";
import { isAlive, isKept, readDocument, removeTree, writeDocument } from "./task-folder-driver.ts";
import { ProcessVolumes } from "./volumes-driver.ts";

export interface ProcessRuntimeOptions {
  readonly dataRoot: string;
  readonly files: TaskFiles;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly shim?: string;
}

const EXIT_POLL_MS = 200;
const KILL_BOUND_MS = 10_000;
const CGROUP_ROUNDS = 50;
const CGROUP_PAUSE_MS = 20;
const KILLED = 128 + 9;

export class ProcessRuntime implements Runtime {
  readonly isAnyPortTaken: typeof isAnyPortTaken = isAnyPortTaken;
  readonly name = "process";
  readonly folderIdentity: Runtime["folderIdentity"] = identityOfFolder;
  readonly volumes: ProcessVolumes;
  readonly #options: ProcessRuntimeOptions;
  readonly #root: string;
  readonly #shim: ShimLink;
  readonly #health: ProcessHealth;
  readonly #relay: PortRelay;
  readonly #pauses: Pauses;
  readonly #hasCgroups: boolean = hasCgroups();
  readonly #isRoot: boolean = process.getuid?.() === 0;
  readonly #watchers = new Set<(event: RuntimeEvent) => void>();
  readonly #kills = new Kills();
  /** Aborted when the task ends. */
  readonly #exits = new Map<TaskId, AbortController>();

  constructor(options: ProcessRuntimeOptions) {
    this.#options = options;
    this.#root = join(options.dataRoot, "process");
    this.volumes = new ProcessVolumes(
      options.dataRoot,
      async (taskId) => (await this.inspect(taskId))?.state === "running",
    );
    this.#shim = new ShimLink({
      root: this.#root,
      program: options.shim ?? packageFile("dist/agent/runtime/process/shim/main.js"),
      clock: options.clock,
      onStarted: (taskId) => this.#emit({ kind: "changed", taskId: taskId as TaskId }),
      onExited: (taskId) => this.#exited(taskId as TaskId),
      onLost: () => this.#emit({ kind: "resync" }),
    });
    this.#relay = new PortRelay({ clock: options.clock, logger: options.logger });
    this.#pauses = new Pauses(options.clock);
    this.#health = new ProcessHealth({
      ...options,
      pauses: this.#pauses,
      folderOf: (taskId) => this.#folder(taskId),
      running: (taskId) => this.running(taskId),
      emit: (event) => this.#emit(event),
    });
  }

  close(): void {
    this.#health.close();
    this.#relay.close();
    this.#shim.close();
  }

  describe(): ReturnType<Runtime["describe"]> {
    return describeMachine(this.#isRoot, this.#hasCgroups);
  }

  async prepare(runnable: RunnableTask, signal: AbortSignal): Promise<Observed> {
    signal.throwIfAborted();
    const { id } = runnable.task;
    const existing = await this.inspect(id);
    if (existing !== undefined) return existing;
    const folder = this.#folder(id);
    const launch = await prepareLaunch(runnable, {
      folder,
      dataRoot: this.#options.dataRoot,
      files: this.#options.files,
      isRoot: this.#isRoot,
      cgroups: this.#hasCgroups,
      signal,
    });
    if ((await readDocument(folder, "launch.json")) === null) {
      writeDocument(folder, "launch.json", launch);
    }
    return this.#find(id);
  }

  async start(taskId: TaskId, signal: AbortSignal): Promise<Observed> {
    signal.throwIfAborted();
    const known = await this.read(taskId);
    if (known === null) throw noTask(taskId);
    if (known.started === null && known.exit === null) {
      const ports = await bindablePorts(known.launch.ports, known.launch.user?.uid === 0);
      try {
        await this.#shim.call({ op: "start", taskId, ports, env: portEnv(ports) });
      } catch (error) {
        if (!(error instanceof ClusterError) || error.code !== "UNKNOWN") throw error;
        throw new TaskRejected(error.message, { cause: error });
      }
    }
    return this.#find(taskId);
  }

  async inspect(taskId: TaskId): Promise<Observed | undefined> {
    const known = await this.read(taskId);
    if (known === null) return undefined;
    const { launch, started } = known;
    const exit = known.exit ?? (await this.#endIfUnkept(launch, started));
    if (exit !== null) this.#dropEnded(taskId);
    else if (started !== null) {
      this.#relay.add(taskId, started.ports);
      if (launch.health !== null) await this.#health.add(taskId, launch.health, started.startedMs);
    }
    const health = this.#health.status(taskId);
    return this.#kills.mark(observedFrom(taskId, { launch, started, exit }, health));
  }

  /** Returns the probe that last changed the task's health under this agent, also after its end. */
  decisiveProbe(taskId: TaskId): ProbeOutcome | undefined {
    return this.#health.decisiveProbe(taskId);
  }

  #dropEnded(taskId: TaskId): void {
    this.#health.drop(taskId);
    this.#relay.drop(taskId);
    this.#exits.get(taskId)?.abort();
    this.#exits.delete(taskId);
  }

  /**
   * Ends a process without a shim, after a reboot or a kill. Its exit code is lost, so the task
   * fails.
   */
  async #endIfUnkept(launch: Launch, started: StartedRecord | null): Promise<ExitRecord | null> {
    if (started === null || isKept(started)) return null;
    const folder = this.#folder(launch.taskId);
    // The shim may have recorded the exit before its own.
    const recorded = await readDocument(folder, "exit.json");
    if (recorded !== null) return recorded;
    if (isAlive(started)) killTask(launch, started.pid);
    else killCgroup(launch.taskId);
    const record: ExitRecord = {
      exitCode: KILLED,
      oomKilled: false,
      error: "the machine or the shim of the process went down; its exit code is unknown",
      wentDown: true,
      finishedMs: this.#options.clock.now(),
    };
    writeDocument(folder, "exit.json", record);
    return record;
  }

  /** The command runs as the task's user and in its folder, whatever the hook says. */
  async exec(
    taskId: TaskId,
    { Cmd = [] }: ContainerHook,
    signal: AbortSignal,
    onActive?: () => void,
  ): Promise<ProbeOutcome | undefined> {
    const task = await this.running(taskId);
    if (task === undefined) return undefined;
    let pid = 0;
    const done = runProbe(task, signal, Cmd, (started) => {
      pid = started;
    });
    return watchActivity({ clock: this.#options.clock, pidOf: async () => pid, onActive }, done);
  }

  async beforePause(taskId: TaskId, resume: Resume): Promise<PausableTask | undefined> {
    const task = await this.running(taskId);
    if (task === undefined) return undefined;
    const [cgroup = ""] = task.place.cgroups;
    return this.#pauses.hold(taskId, { kind: "processes", pid: task.started.pid, cgroup }, resume);
  }

  wasPausedSince(taskId: TaskId, sinceMs: number): boolean {
    return this.#pauses.wasPausedSince(taskId, sinceMs);
  }

  stop(taskId: TaskId, stopSignal: string, graceMs: number, signal: AbortSignal): Promise<void> {
    return this.#pauses.stop(taskId, () => this.#stop(taskId, stopSignal, graceMs, signal));
  }

  async #stop(
    taskId: TaskId,
    stopSignal: string,
    graceMs: number,
    signal: AbortSignal,
  ): Promise<void> {
    const before = await this.inspect(taskId);
    if (before?.state !== "running") return;
    this.#kills.note(taskId);
    const known = await this.read(taskId);
    const wanted = stopSignal || known?.launch.stopSignal || "SIGTERM";
    if (graceMs > 0) {
      await this.#shim.call({ op: "signal", taskId, signal: wanted });
      if (await this.#exitWithin(taskId, graceMs, signal)) return;
    }
    await this.#shim.call({ op: "kill", taskId });
    if (await this.#exitWithin(taskId, KILL_BOUND_MS, signal)) return;
    throw new ClusterError("DEADLINE_EXCEEDED", `task ${taskId} did not exit after KILL`);
  }

  async #exitWithin(taskId: TaskId, boundMs: number, signal: AbortSignal): Promise<boolean> {
    const untilMs = this.#options.clock.now() + boundMs;
    for (;;) {
      signal.throwIfAborted();
      const now = await this.inspect(taskId);
      if (now?.state !== "running") return true;
      const leftMs = untilMs - this.#options.clock.now();
      if (leftMs <= 0) return false;
      await this.nextExit(taskId, Math.min(leftMs, EXIT_POLL_MS));
    }
  }

  /** Resolves at the task's exit, or after `boundMs`. */
  nextExit(taskId: TaskId, boundMs: number): Promise<void> {
    const exit = this.#exits.getOrInsertComputed(taskId, () => new AbortController());
    return sleep(this.#options.clock, boundMs, exit.signal);
  }

  async remove(taskId: TaskId, signal: AbortSignal): Promise<void> {
    let known = await this.read(taskId);
    // Also ends a start that an earlier agent requested.
    if (known?.started === null && known.exit === null && (await this.#shim.find())) {
      await this.#shim.call({ op: "kill", taskId });
      known = await this.read(taskId);
    }
    if (known !== null) {
      if ((await this.inspect(taskId))?.state === "running") {
        await this.#shim.call({ op: "kill", taskId });
        await this.#exitWithin(taskId, KILL_BOUND_MS, signal);
      }
      this.#dropEnded(taskId);
      this.#kills.forget(taskId);
      this.#pauses.forget(taskId);
      this.#health.forget(taskId);
      await this.#removeCgroup(taskId);
      for (const volume of known.launch.anonymousVolumes) await removeTree(volume);
    }
    await rm(this.#folder(taskId), { recursive: true, force: true });
    await this.#options.files.remove(taskId);
    if (known !== null) this.#emit({ kind: "changed", taskId });
  }

  async #removeCgroup(taskId: TaskId): Promise<void> {
    for (let round = 0; round < CGROUP_ROUNDS; round++) {
      if (removeCgroup(taskId)) return;
      await sleep(this.#options.clock, CGROUP_PAUSE_MS);
    }
    this.#options.logger.warn({ taskId }, "cannot remove a task's cgroup: it is still in use");
  }

  async list(nodeId: NodeId): Promise<readonly Observed[]> {
    await this.#shim.find();
    const names = (await readdir(this.#root).catch(() => [])).filter(isTaskFolderName);
    // Other nodes may share this folder.
    await this.#options.files.keepOnly(new Set(names));
    const found: Observed[] = [];
    for (const name of names) {
      const launch = await readDocument(this.#folder(name), "launch.json");
      if (launch?.nodeId !== nodeId) continue;
      const one = await this.inspect(name as TaskId);
      if (one !== undefined) found.push(one);
    }
    return found;
  }

  async volumeIdentity(name: string): Promise<string> {
    return this.volumes.identity(name);
  }

  watch(onEvent: (event: RuntimeEvent) => void): { close(): void } {
    this.#watchers.add(onEvent);
    // The shim reports exits. Without a shim nothing runs.
    void this.#shim.find();
    return { close: () => void this.#watchers.delete(onEvent) };
  }

  async usage(taskIds: readonly TaskId[]): Promise<readonly UsageSample[]> {
    const samples: UsageSample[] = [];
    for (const taskId of taskIds) {
      const known = await this.read(taskId);
      if (known === null || known.started === null || known.exit !== null) continue;
      const sample = known.started.cgroup
        ? await readCgroupUsage(taskId, cgroupPaths(taskId))
        : await readSessionUsage(taskId, known.started.pid);
      if (sample !== null) samples.push(sample);
    }
    return samples;
  }

  async *logs(taskId: TaskId, request: LogRequest, signal: AbortSignal): AsyncIterable<LogChunk> {
    if ((await this.read(taskId)) === null) throw noTask(taskId);
    const hasEnded = async (): Promise<boolean> =>
      (await this.inspect(taskId))?.state !== "running";
    yield* readLog(
      { folder: this.#folder(taskId), clock: this.#options.clock, hasEnded },
      request,
      signal,
    );
  }

  logRotatedAt(taskId: TaskId): Promise<number | undefined> {
    return startOfOldestFile(join(this.#folder(taskId), "log.1"));
  }

  async running(taskId: TaskId): Promise<RunningTask | undefined> {
    const known = await this.read(taskId);
    if (known === null || known.started === null || known.exit !== null) return undefined;
    const { launch, started } = known;
    const cgroups = started.cgroup ? cgroupFolders(taskId) : [];
    const place = { folder: this.#folder(taskId), cgroups };
    return { launch, started, place, env: portEnv(started.ports) };
  }

  async signal(taskId: TaskId, signal: string): Promise<void> {
    this.#kills.note(taskId, signal);
    await this.#shim.call({ op: "signal", taskId, signal });
  }

  async read(taskId: string): Promise<TaskRecords | null> {
    const folder = this.#folder(taskId);
    const launch = await readDocument(folder, "launch.json");
    if (launch === null) return null;
    const started = await readDocument(folder, "state.json");
    return { launch, started, exit: await readDocument(folder, "exit.json") };
  }

  async #find(taskId: TaskId): Promise<Observed> {
    const found = await this.inspect(taskId);
    if (found === undefined) throw noTask(taskId);
    return found;
  }

  #folder(taskId: string): string {
    if (!isTaskFolderName(taskId)) {
      throw new ClusterError("INVALID_ARGUMENT", `task id "${taskId}" is not of base 36`);
    }
    return join(this.#root, taskId);
  }

  #exited(taskId: TaskId): void {
    this.#dropEnded(taskId);
    this.#emit({ kind: "changed", taskId });
  }

  #emit(event: RuntimeEvent): void {
    for (const watcher of [...this.#watchers]) watcher(event);
  }
}

function noTask(taskId: TaskId): ClusterError {
  return new ClusterError("NOT_FOUND", `No such process: task ${taskId}`);
}
