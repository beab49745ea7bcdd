/** Runs tasks on Docker 20.10 and newer, or a compatible engine. */

import { uptime } from "node:os";
import type { ContainerHook } from "../../../shared/domain/spec.ts";
import type { LogRequest } from "../../../shared/node/docker-query.ts";
import { hostRoot } from "../../../shared/node/host-root.ts";
import { LeasedSlots } from "../../../shared/node/leased-slots.ts";
import { bounded } from "../../../shared/node/with-timeout.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import type { NodeId, TaskId } from "../../../shared/util/ids.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { parseEngineAddress, speaks } from "../../engine/address.ts";
import { EngineClient, EngineError } from "../../engine/client-driver.ts";
import type {
  EngineContainer,
  EngineInfo,
  EngineNetwork,
  EnginePlugin,
  EngineStats,
} from "../../engine/engine-types.ts";
import type { EngineWrites } from "../../engine/writes/engine-writes-driver.ts";
import type { ProbeOutcome } from "../../health/health-loop.ts";
import { isAnyPortTaken } from "../../sockets/listening-driver.ts";
import { EngineDevices } from "../devices/devices-driver.ts";
import { hostFilesOf } from "../devices/host-files-driver.ts";
import type { TaskFiles } from "../files-driver.ts";
import { ensureFolders, identityOfFolder } from "../folders-driver.ts";
import { Kills } from "../kills.ts";
import { type PausableTask, Pauses, type Resume } from "../pause/pauses.ts";
import {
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
import { ensureSubpaths } from "../subpaths-driver.ts";
import { ContainerFiles, requireBoundFiles } from "./container-files-driver.ts";
import { type ContainerPlan, containerPlan, taskTemplate } from "./container-plan.ts";
import { withEarlyCheck } from "./early-checks-driver.ts";
import { EngineLife } from "./engine-life-driver.ts";
import { type EventsOptions, watchEvents } from "./events-driver.ts";
import { execIn } from "./exec-driver.ts";
import { HealthChecks } from "./health-checks-driver.ts";
import { HealthFilter } from "./health-filter-driver.ts";
import type { ClusterImageSource } from "./image-sources.ts";
import { LogOptions } from "./log-options-driver.ts";
import { logRotatedAt, readLogs } from "./logs-driver.ts";
import { NodeLocalNetworks } from "./node-local-networks-driver.ts";
import { descriptionFrom, observedFrom, poolsFrom, subnetsFrom, usageFrom } from "./observed.ts";
import { withOwnVolumes } from "./own-volumes-driver.ts";
import { ContainerProcesses } from "./processes-driver.ts";
import { ImagePuller } from "./pull-driver.ts";
import { asPartRemoved, noContainer, throwAsUnreadable } from "./rejection.ts";
import { deleteContainer } from "./removal-driver.ts";
import { StartProbe } from "./start-probe-driver.ts";
import { askOfEach, MAX_CALLS, TaskContainers } from "./task-containers-driver.ts";
import { EngineVolumes } from "./volumes-driver.ts";

export interface DockerRuntimeOptions {
  /** `unix:///run/docker.sock` or `tcp://host:port`. */
  readonly engine: string;
  readonly files: TaskFiles;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly images?: ClusterImageSource;
  readonly writes?: EngineWrites | undefined;
}

/** A call that takes longer may hang on one container's mount, so the other containers don't wait for it. */
const HUNG_CALL_MS = 5_000;
/** Beyond the grace period. */
const STOP_SLACK_MS = 60_000;
const STOP_SIGNAL_SINCE = "1.42";
const CREATE_MOUNTPOINT_SINCE = "1.42";
/** Podman has no such route, and an authorization plugin may forbid it. */
const WITHOUT_PLUGINS = { expected: [403, 404, 501] };

export class DockerRuntime implements Runtime {
  readonly isAnyPortTaken: typeof isAnyPortTaken = isAnyPortTaken;
  readonly name = "docker";
  readonly folderIdentity: Runtime["folderIdentity"];
  readonly volumes: Runtime["volumes"];
  readonly #volumes: EngineVolumes;
  readonly #options: DockerRuntimeOptions;
  readonly #client: EngineClient;
  readonly #checks: HealthChecks;
  readonly #puller: ImagePuller;
  readonly #life: EngineLife;
  readonly #slots: LeasedSlots;
  readonly #networks: NodeLocalNetworks;
  readonly #files: ContainerFiles;
  readonly #logOptions: LogOptions;
  readonly #devices: EngineDevices;
  readonly #containers: TaskContainers;
  readonly #processes = new ContainerProcesses();
  readonly #kills = new Kills();
  readonly #pauses: Pauses;
  readonly #health: HealthFilter;
  readonly #probe: StartProbe;
  readonly #preparing = new Set<TaskId>();
  /** Their events need no report, because `start` inspects the container afterwards. */
  readonly #starting = new Set<TaskId>();
  /** The agent stopped these, so it need not ask whether the engine's end did. */
  readonly #stopped = new Set<TaskId>();

  constructor(options: DockerRuntimeOptions) {
    const { clock, images, writes } = options;
    this.#options = options;
    this.#slots = new LeasedSlots(clock, MAX_CALLS, HUNG_CALL_MS);
    this.#client = new EngineClient(options.engine);
    const isLocal = parseEngineAddress(options.engine).kind === "unix";
    this.folderIdentity = isLocal
      ? (path, signal) => identityOfFolder(path, signal, hostRoot())
      : undefined;
    this.#puller = new ImagePuller(this.#client, () => clock.now(), images, writes);
    this.#life = new EngineLife(this.#client, clock, clock.now() - uptime() * 1000);
    this.#containers = new TaskContainers(this.#client, this.#life, clock);
    this.#pauses = new Pauses(clock);
    this.#probe = new StartProbe(this.#client, options.files.folder, clock, options.logger);
    this.#checks = new HealthChecks({ client: this.#client, probe: this.#probe, ...options });
    this.#health = new HealthFilter(this.#pauses, this.#probe, clock);
    this.#networks = new NodeLocalNetworks(this.#client);
    this.#files = new ContainerFiles(this.#client, options.files);
    this.#logOptions = new LogOptions(this.#client, (reason) =>
      options.logger.warn(
        { reason },
        "cannot read the engine's log options, so a log is unlimited",
      ),
    );
    this.#volumes = new EngineVolumes(this.#client, this.#files, writes);
    this.volumes = isLocal ? this.#volumes : undefined;
    this.#devices = new EngineDevices(hostFilesOf(options.engine, options.logger));
  }

  close(): void {
    this.#checks.close();
    this.#probe.close();
    this.#client.close();
  }

  async describe(signal: AbortSignal): ReturnType<Runtime["describe"]> {
    const [info, networks, plugins] = await Promise.all([
      this.#client.call<EngineInfo>("GET", "/info", {}, signal),
      this.#client.call<readonly EngineNetwork[]>("GET", "/networks", {}, signal),
      this.#client.call<EnginePlugin[] | null>("GET", "/plugins", WITHOUT_PLUGINS, signal),
    ]);
    const hostNetworks = [...subnetsFrom(networks), ...poolsFrom(info)];
    const devices = await this.#devices.report(info);
    return { ...descriptionFrom(info, plugins ?? []), hostNetworks, devices };
  }

  ping(signal: AbortSignal): Promise<void> {
    return this.#client.ping(signal);
  }

  startFault(): string | undefined {
    return this.#probe.fault;
  }

  async couldStartSince(taskId: TaskId, sinceMs: number, signal: AbortSignal): Promise<boolean> {
    const endedMs = this.#options.clock.now();
    const { Image = "" } = (await this.#containerOf(taskId, signal)) ?? {};
    if (Image === "") return true;
    this.#probe.sawRun(Image);
    return this.#probe.worked(Image, sinceMs, endedMs);
  }

  async prepare(runnable: RunnableTask, signal: AbortSignal): Promise<Observed> {
    const { id } = runnable.task;
    if (this.#containers.knows(id)) {
      const existing = await this.inspect(id, signal);
      if (existing !== undefined) return existing;
    }
    this.#preparing.add(id);
    try {
      return await this.#create(runnable, signal);
    } finally {
      this.#preparing.delete(id);
    }
  }

  async #create(runnable: RunnableTask, signal: AbortSignal): Promise<Observed> {
    const { id } = runnable.task;
    const { Image: image = "", FromLabels } = taskTemplate(runnable).ContainerSpec ?? {};
    const cdiDevices = await this.#devices.namesFor(runnable.task, FromLabels, () =>
      this.#client.call("GET", "/info", {}, signal),
    );
    const last = runnable.keepsImageOf && (await this.#containerOf(runnable.keepsImageOf, signal));
    const request = { image, ...runnable, keptImageId: last?.Image ?? runnable.keptImageId };
    const { name: known, ...ofImage } =
      image === "" ? { name: "" } : await this.#puller.ensureFor(request, signal);
    await this.#networks.ensure(id, runnable.nodeLocalNetworks ?? [], signal);
    const logDriver = await this.#logOptions.driverFor(runnable, known, signal);
    const engine = { client: this.#client, volumes: this.#volumes };
    const checked = await withEarlyCheck(runnable, known, engine, signal);
    const named = await withOwnVolumes(this.#client, checked, known, signal);
    const plan = containerPlan(await this.#withFolders(named, signal), {
      apiVersion: await this.#client.version(signal),
      image: known,
      cdiDevices,
      isPodman: await this.#client.isPodman(signal),
      ...(await this.#files.place(runnable, signal)),
      ...(logDriver !== undefined && { logDriver }),
    });
    return this.#inTurn(signal, async () => {
      await runnable.beforeCreate?.();
      // Can't be aborted: the engine would create the container anyway.
      const create = () => this.#containers.createOrAdopt(id, plan, new AbortController().signal);
      const { containerId, isNew } = await this.#volumes.createWith(runnable, create, signal);
      signal.throwIfAborted();
      await this.#files.handOver(runnable, containerId, signal);
      await this.#connect(id, containerId, plan, signal);
      if (this.folderIdentity !== undefined) {
        const { Mounts = [] } = taskTemplate(runnable).ContainerSpec ?? {};
        await ensureSubpaths(this.#volumes, Mounts, () => this.#files.rootOnHost(signal), signal);
      }
      await this.#volumes.tryMounts(runnable, containerId, signal);
      // `start` inspects the container anyway.
      return isNew ? { ...observedOfNew(id, containerId), ...ofImage } : this.#observe(id, signal);
    });
  }

  async #connect(
    id: TaskId,
    containerId: string,
    plan: ContainerPlan,
    signal: AbortSignal,
  ): Promise<void> {
    try {
      for (const { network, endpoint } of plan.connect) {
        await this.#containers.connect(id, network, endpoint, signal);
      }
    } catch (error) {
      // A container that exists counts as prepared, and this one lacks a network.
      if (error instanceof PartRemoved) {
        const unfinished = { taskId: id, containerId, keepsVolumes: true };
        await deleteContainer(this.#client, this.#options.clock, unfinished, signal);
      }
      throw error;
    }
  }

  #inTurn<Result>(signal: AbortSignal, call: () => Promise<Result>): Promise<Result> {
    return this.#slots.run(call, signal);
  }

  async #withFolders(runnable: RunnableTask, signal: AbortSignal): Promise<RunnableTask> {
    if (this.folderIdentity === undefined) return runnable;
    const engineMakes = speaks(await this.#client.version(signal), CREATE_MOUNTPOINT_SINCE);
    const owner = (): ReturnType<ContainerFiles["rootOnHost"]> => this.#files.rootOnHost(signal);
    return ensureFolders(runnable, { owner, engineMakes, root: hostRoot() }, signal);
  }

  async start(taskId: TaskId, signal: AbortSignal): Promise<Observed> {
    const container = await this.#containerOf(taskId, signal);
    if (container === undefined) throw new PartRemoved(noContainer(taskId).message);
    const before = await this.#see(taskId, container, signal);
    // A task never runs twice.
    if (before.state !== "created") return before;
    if (before.isUnusable) throw new PartRemoved(before.error || noContainer(taskId).message);
    requireBoundFiles(container);
    const volumes = container.Mounts?.flatMap(({ Name }) => Name ?? []) ?? [];
    await this.#options.writes?.awaitVolumes(volumes, signal);
    return this.#inTurn(signal, async () => {
      this.#starting.add(taskId);
      try {
        await this.#client.call("POST", `/containers/${before.containerId}/start`, {}, signal);
      } catch (error) {
        // The container keeps the reason as State.Error.
        if (!(error instanceof EngineError)) throw error;
        this.#probe.suspect(container.Image);
        const failure = `starting container failed: ${error.message}`;
        throw asPartRemoved(error) ?? new TaskRejected(failure, { cause: error });
      } finally {
        this.#starting.delete(taskId);
      }
      return this.#observe(taskId, signal);
    });
  }

  async inspect(taskId: TaskId, signal: AbortSignal): Promise<Observed | undefined> {
    const container = await this.#containerOf(taskId, signal).catch(throwAsUnreadable);
    return container && this.#see(taskId, container, signal);
  }

  hasExited(taskId: TaskId): Promise<boolean> {
    return this.#processes.hasExited(taskId);
  }

  async exec(
    taskId: TaskId,
    hook: ContainerHook,
    signal: AbortSignal,
    onActive?: () => void,
  ): Promise<ProbeOutcome | undefined> {
    const containerId = await this.#containers.find(taskId, signal);
    if (containerId === undefined) return undefined;
    const watch = { clock: this.#options.clock, onActive };
    return execIn(this.#client, containerId, hook, signal, watch).catch((error: unknown) => {
      if (error instanceof EngineError) void this.#suspectEngine(taskId);
      throw error;
    });
  }

  async #suspectEngine(taskId: TaskId): Promise<void> {
    const { signal } = new AbortController();
    // An engine that does not answer has a problem of its own.
    const container = await this.#containerOf(taskId, signal).catch(() => undefined);
    this.#probe.suspect(container?.Image);
  }

  async #containerOf(taskId: TaskId, signal: AbortSignal): Promise<EngineContainer | undefined> {
    const containerId = await this.#containers.find(taskId, signal);
    if (containerId === undefined) return undefined;
    const container = await this.#containers.fetch(containerId, signal);
    if (container === undefined) this.#forget(taskId);
    return container;
  }

  async #see(taskId: TaskId, container: EngineContainer, signal: AbortSignal): Promise<Observed> {
    const observed = await this.#health.correct(observedFrom(taskId, container), container);
    this.#checks.see(observed);
    await this.#processes.see(observed);
    const { state, finishedMs } = observed;
    if (state !== "exited") return observed;
    if (this.#stopped.has(taskId)) return this.#kills.mark(observed);
    // After a power cut, Podman shows an exit with 0 and without a time.
    const engineEndedSince =
      finishedMs === null || (await this.#life.hasEndedSince(finishedMs, signal));
    return this.#kills.mark({ ...observed, engineEndedSince });
  }

  async beforePause(
    taskId: TaskId,
    resume: Resume,
    signal: AbortSignal,
  ): Promise<PausableTask | undefined> {
    const container = await this.#containerOf(taskId, signal);
    if (container?.State.Status !== "running") return undefined;
    const { engine } = this.#options;
    return this.#pauses.hold(taskId, { kind: "container", engine, id: container.Id }, resume);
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
    const containerId = await this.#containers.find(taskId, signal);
    if (containerId === undefined) return;
    // Older engines use the signal that was set at creation.
    const named =
      stopSignal !== "" && speaks(await this.#client.version(signal), STOP_SIGNAL_SINCE);
    const query = {
      t: Math.ceil(graceMs / 1000),
      signal: named ? stopSignal : undefined,
    };
    const request = { query, timeoutMs: graceMs + STOP_SLACK_MS, expected: [404] };
    await this.#client.call("POST", `/containers/${containerId}/stop`, request, signal);
    this.#stopped.add(taskId);
  }

  async remove(taskId: TaskId, signal: AbortSignal, keepsVolumes = false): Promise<void> {
    const containerId = await this.#containers.find(taskId, signal);
    if (containerId !== undefined) {
      const { clock } = this.#options;
      await this.#inTurn(signal, () =>
        deleteContainer(this.#client, clock, { taskId, containerId, keepsVolumes }, signal),
      );
    }
    this.#forget(taskId);
    await this.#networks.release(taskId, signal);
    await this.#options.files.remove(taskId);
  }

  async list(
    nodeId: NodeId,
    signal: AbortSignal,
    onSilent?: (taskId: TaskId) => void,
  ): Promise<readonly Observed[]> {
    const tasks = await this.#containers.list(nodeId, signal, (taskId, name) =>
      this.#networks.note(taskId, name),
    );
    await this.#options.files.keepOnly(new Set([...tasks, ...this.#preparing]));
    return askOfEach(tasks, signal, (taskId) =>
      bounded(this.#options.clock, HUNG_CALL_MS, signal, (bound) =>
        this.inspect(taskId, bound).catch((error: unknown) => {
          if (signal.aborted || !bound.aborted) throw error;
          onSilent?.(taskId);
          return undefined;
        }),
      ),
    );
  }

  async pull(
    image: string,
    registryAuth: Uint8Array | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    await this.#puller.ensure({ image, registryAuth }, signal);
  }

  volumeIdentity(name: string, signal: AbortSignal): Promise<string> {
    return this.#volumes.identity(name, signal);
  }

  watch(onEvent: (event: RuntimeEvent) => void): { close(): void } {
    const { clock, logger } = this.#options;
    const options: EventsOptions = {
      client: this.#client,
      clock,
      logger,
      healthOf: (event) => this.#containers.lastCheck(event.Actor?.ID ?? ""),
      // A late event must not leave a removed container behind.
      onKill: (id, signal) =>
        this.#containers.knows(id) ? this.#kills.note(id, signal) : undefined,
      onBreak: (wasSilent) => {
        this.#life.disconnected();
        if (!wasSilent) this.#probe.distrust();
        this.#files.forgetEngine();
        this.#logOptions.forgetEngine();
      },
      haveContainersEnded: () => this.#processes.haveAllEnded(),
    };
    const pass = (event: RuntimeEvent): void => {
      if (event.kind === "resync") {
        this.#life.connected();
        this.#probe.sweep();
      }
      if (event.kind !== "changed") onEvent(event);
      else if (event.exit)
        onEvent({ ...event, exit: this.#kills.markExit(event.taskId, event.exit) });
      else if (!this.#starting.has(event.taskId)) onEvent(event);
    };
    return this.#health.watch((listener) => watchEvents(options, listener), pass);
  }

  usage(taskIds: readonly TaskId[], signal: AbortSignal): Promise<readonly UsageSample[]> {
    return askOfEach(taskIds, signal, (taskId) => this.#sample(taskId, signal));
  }

  async #sample(taskId: TaskId, signal: AbortSignal): Promise<UsageSample | undefined> {
    const containerId = await this.#containers.find(taskId, signal);
    if (containerId === undefined) return undefined;
    if (this.#processes.pidOf(taskId) === 0) await this.inspect(taskId, signal);
    const sample = await this.#processes.usageOf(taskId);
    if (sample !== null) return sample;
    const now = await this.inspect(taskId, signal);
    if (now?.state !== "running") return undefined;
    const path = `/containers/${containerId}/stats`;
    const request = { query: { stream: false, "one-shot": true }, expected: [404] };
    const stats = await this.#client.call<EngineStats | undefined>("GET", path, request, signal);
    return stats && usageFrom(taskId, stats);
  }

  async *logs(taskId: TaskId, request: LogRequest, signal: AbortSignal): AsyncIterable<LogChunk> {
    const container = await this.#containerOf(taskId, signal);
    if (container === undefined) throw noContainer(taskId);
    yield* readLogs(this.#client, container, request, signal);
  }

  async logRotatedAt(taskId: TaskId, signal: AbortSignal): Promise<number | undefined> {
    const container = await this.#containerOf(taskId, signal);
    return container && logRotatedAt(container);
  }

  async #observe(taskId: TaskId, signal: AbortSignal): Promise<Observed> {
    const observed = await this.inspect(taskId, signal);
    if (observed === undefined) throw noContainer(taskId);
    return observed;
  }

  #forget(taskId: TaskId): void {
    this.#containers.forget(taskId);
    this.#processes.drop(taskId);
    this.#kills.forget(taskId);
    this.#stopped.delete(taskId);
    this.#pauses.forget(taskId);
    this.#checks.drop(taskId);
  }
}
