/** Carries out one task's steps, with the runtime, the network and the task's volumes. */

import type { Socket } from "node:net";
import { ownDevicesOf } from "../../shared/domain/devices/node-devices.ts";
import { hostPortsOfTask } from "../../shared/domain/network/port-bindings.ts";
import type { Loop } from "../../shared/domain/nodes/failing-loop.ts";
import type { Port, TaskStatus } from "../../shared/domain/objects.ts";
import type { ContainerHook, ContainerSpec } from "../../shared/domain/spec.ts";
import { hideValues } from "../../shared/domain/specs/quoted-values.ts";
import type { PullReason } from "../../shared/domain/task-reasons/container.ts";
import { type TaskError, taskError } from "../../shared/domain/task-reasons/words.ts";
import { isTerminal } from "../../shared/domain/task-state.ts";
import { hasRoutes } from "../../shared/features/sites/labels.ts";
import { abortWith, duringAll } from "../../shared/node/abort-with.ts";
import type { LeasedSlots } from "../../shared/node/leased-slots.ts";
import { clearFailures, noteFailure } from "../../shared/node/loop-health.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Rng } from "../../shared/util/rng.ts";
import { dialInside } from "../http/task-port/forward-driver.ts";
import type { NodeNetwork } from "../network/network.ts";
import type { ContainerNetworking, Observed, RunnableTask } from "../runtime/runtime.ts";
import { dialDirectly } from "../sockets/dial/dial-driver.ts";
import { ContainerHooks } from "./container-hooks-driver.ts";
import { awaitHostPorts } from "./host-ports-driver.ts";
import { awaitListeners, listenersOf } from "./listening-driver.ts";
import { awaitMounts, awaitNoObstacle, explainSlowCall, hostPathsOf } from "./mounts-driver.ts";
import type { EngineStep, Networking, Verdict } from "./next-step.ts";
import { awaitOwnDevices, type DeviceHost } from "./own-devices-driver.ts";
import type { TaskHooks } from "./task-hooks.ts";
import { TaskVolumes, type VolumeHost, withOwnedVolumes } from "./volumes-driver.ts";

export interface TaskHost extends VolumeHost, DeviceHost {
  /** Absent in simulations. */
  readonly network?: NodeNetwork;
  /** Absent in simulations. */
  readonly hooks?: Omit<TaskHooks, "remove" | "keepOnly">;
  readonly rng: Rng;
  readonly logger: Logger;
  /** Aborts when the agent stops. */
  readonly stopped: AbortSignal;
  readonly slots: { readonly [K in SlottedStep["kind"]]: LeasedSlots };
  /** True once a manager has sent all assignments to this agent. */
  hasHeardManagers(): boolean;
  /** Aborts when a stop must not wait for the managers to take its task out of the traffic. */
  drainsSkipped(): AbortSignal;
  runnable(id: TaskId): RunnableTask;
  /** With its templates expanded. Empty when the task is not assigned. */
  containerOf(id: TaskId): ContainerSpec;
  /** Undefined when the task is not assigned. */
  attachable(id: TaskId): AttachableTask | undefined;
  stopOf(id: TaskId): StopRules;
  onStatus(id: TaskId, status: TaskStatus): void;
  onForgotten(id: TaskId): void;
}

interface StopRules {
  readonly signal: string;
  readonly graceMs: number;
  readonly hooks?: readonly ContainerHook[] | undefined;
  /** The container's anonymous volumes must outlive it. */
  readonly keepsVolumes?: boolean;
}

type SlottedStep = Exclude<EngineStep, { kind: "connect" | "release" }>;
type AttachableTask = Pick<RunnableTask, "task" | "spec" | "checksEarly" | "isConfined">;

/** What a step reads of the task's loop, and tells it, while the step runs. */
export interface StepsLoop {
  readonly status: () => TaskStatus;
  readonly observed: () => Observed | undefined;
  readonly lastSeen: () => Observed | undefined;
  readonly ends: () => boolean;
  /** The image of the task's first container, if this agent has seen it. */
  readonly imageId: () => string | undefined;
  /** True if an attempt has failed because somebody removed a part of the task. */
  readonly hasLostPart: () => boolean;
  readonly become: (verdict: Verdict) => void;
  /** Changes only the status's error. */
  readonly show: (error: TaskError | undefined) => void;
  readonly onStopped: () => void;
}

export class TaskSteps {
  readonly #host: TaskHost;
  readonly #id: TaskId;
  readonly #loop: StepsLoop;
  #failing: Loop | undefined;
  #networking: Networking;
  /** Undefined until this agent has attached the task. */
  #attached: ContainerNetworking | undefined;
  #volumes: TaskVolumes | undefined;
  /** Only for a container that has hooks. */
  #commands: ContainerHooks | undefined;
  /** Set while the task waits for its mounts. */
  #mountWait: AbortController | undefined;

  constructor(host: TaskHost, id: TaskId, loop: StepsLoop) {
    this.#host = host;
    this.#id = id;
    this.#loop = loop;
    // An earlier agent may have attached it. Releasing twice does no harm.
    this.#networking = host.network === undefined ? "unmanaged" : "attached";
  }

  get networking(): Networking {
    return this.#networking;
  }

  /** Only for a task whose volumes have a home. */
  get volumes(): TaskVolumes | undefined {
    return this.#volumes;
  }

  get hasNetworks(): boolean {
    return (this.#host.attachable(this.#id)?.task.networks.length ?? 0) > 0;
  }

  hasChosenPort(observed: Observed | undefined): boolean {
    if (!observed?.ports.length) return false;
    const { endpointPorts = [] } = this.#host.attachable(this.#id)?.task ?? {};
    return endpointPorts.some((one) => one.publishMode === "host" && one.publishedPort === 0);
  }

  /** Includes ports that were chosen on the host's network. */
  portsOf(observed: Observed | undefined): readonly Port[] {
    if (observed === undefined) return [];
    const chosen = observed.state === "running" ? (this.#attached?.hostPorts ?? []) : [];
    return [...observed.ports, ...chosen];
  }

  /** Connects to a port of the running task, which may listen on only one of its cluster networks. */
  async dial(port: number, { pid, ports }: Observed): Promise<Socket | undefined> {
    const { runtime, network } = this.#host;
    const hosts = this.#attached?.networks.flatMap(({ ipv4, ipv6 }) => ipv4 ?? ipv6 ?? []) ?? [];
    for (const host of hosts) {
      const socket = await (network?.dial ?? dialDirectly)({ host, port }, true);
      if (socket !== undefined) return socket;
    }
    if (hosts.length > 0) return undefined;
    if (runtime.name !== "process") return dialInside(pid, port);
    // A process has a port of its host for each port that it publishes.
    const mapped = ports.find((one) => one.protocol === "tcp" && one.targetPort === port);
    return dialInside(undefined, mapped?.publishedPort ?? port);
  }

  /** Waits for networks without a slot. */
  async run(step: EngineStep, signal: AbortSignal): Promise<Observed | undefined> {
    const { network, slots } = this.#host;
    switch (step.kind) {
      case "connect":
        await this.#connect(signal);
        return this.#loop.observed();
      case "release":
        await network?.release(this.#id);
        this.#networking = "released";
        this.#attached = undefined;
        return this.#loop.observed();
      case "prepare":
        await this.#awaitMounts(signal);
        signal.throwIfAborted();
        if (!step.isRemake && this.#host.checksOf(this.#id).length > 0) {
          await this.#awaitVolumes(signal);
        }
        await this.#awaitStorage(signal);
        signal.throwIfAborted();
        if (this.#loop.hasLostPart() && this.hasNetworks) await network?.repair?.(signal);
        await this.#attach(signal);
        break;
      case "start":
        await this.#awaitMounts(signal);
        await this.#awaitStorage(signal);
        if (!this.#loop.ends() && (await this.#awaitTurn(signal))) break;
        return this.#loop.observed();
      case "stop":
        // Other nodes know only running tasks.
        if (
          step.because !== "gone" &&
          this.#loop.status().state === "running" &&
          this.hasNetworks
        ) {
          await this.#withdraw(signal);
        }
        await this.#beforeStop();
        break;
      case "remove":
        await this.#host.hooks?.beforeRemove?.(this.#id);
        break;
      default:
        break;
    }
    const observed = await slots[step.kind].run(() => this.#execute(step, signal), signal);
    // Somebody may have removed the container, and left its volumes.
    const last = observed ?? this.#loop.lastSeen();
    const hasEnded = step.kind !== "remove" && (observed?.state ?? "exited") === "exited";
    if (hasEnded && last?.volumeNames && !isTerminal(this.#loop.status().state))
      await this.#host.hooks?.afterEnd?.(this.#id, last);
    return observed;
  }

  /** The engine quotes commands and drivers' options, and a task's error reaches logs and chats. */
  hideValues(text: string): string {
    return hideValues(text, this.#host.attachable(this.#id)?.spec ?? {});
  }

  /** For a step that is tried again. `skep status` reports failures that last. */
  noteFailure({ kind }: EngineStep, err: string): void {
    this.#host.logger.warn({ task: this.#id, step: kind, err }, "engine operation failed");
    const task = this.#host.attachable(this.#id)?.task;
    const neededBy = task && !isTerminal(this.#loop.status().state) ? [task.serviceId] : undefined;
    this.#failing = { name: `managing the container of task ${this.#id}`, neededBy };
    noteFailure(this.#failing, err);
  }

  clearFailures(): void {
    if (this.#failing !== undefined) clearFailures(this.#failing);
    this.#failing = undefined;
  }

  /** For a task that is no longer wanted. */
  giveUpMounts(): void {
    this.#mountWait?.abort();
  }

  async #awaitMounts(signal: AbortSignal): Promise<void> {
    const paths = hostPathsOf(this.#host, this.#host.containerOf(this.#id));
    if (paths.length === 0) return;
    await this.#whileWanted(signal, (until) =>
      awaitMounts(this.#host, paths, this.#loop.show, until),
    );
  }

  async #awaitStorage(signal: AbortSignal): Promise<void> {
    const { hooks, clock } = this.#host;
    if (!hooks || this.#loop.ends() || !this.#host.containerOf(this.#id).Mounts?.length) return;
    await this.#whileWanted(signal, (until) =>
      awaitNoObstacle(clock, () => hooks.obstacle?.(this.#id, until), this.#loop.show, until),
    );
  }

  async #whileWanted(
    signal: AbortSignal,
    work: (until: AbortSignal) => Promise<void>,
  ): Promise<void> {
    const wait = new AbortController();
    this.#mountWait = wait;
    abortWith(wait, [signal]);
    await work(wait.signal).finally(() => wait.abort());
    this.#mountWait = undefined;
  }

  #explained<Result>(
    verb: "start" | "stop",
    usualMs: number,
    done: Promise<Result>,
  ): Promise<Result> {
    const container = this.#host.containerOf(this.#id);
    return explainSlowCall(this.#host, container, { verb, usualMs, done }, this.#loop.show);
  }

  async #awaitVolumes(signal: AbortSignal): Promise<void> {
    const volumes = new TaskVolumes(this.#host, this.#id);
    this.#volumes = volumes;
    await volumes.wait((error) => {
      if (signal.aborted || this.#loop.status().state !== "preparing") return;
      this.#loop.become({ state: "preparing", message: "preparing", ...error });
    }, signal);
  }

  /** Waits until no other container has what the task needs. False if it is no longer wanted. */
  async #awaitTurn(signal: AbortSignal): Promise<boolean> {
    const [host, id] = [this.#host, this.#id];
    const assigned = host.attachable(id);
    if (assigned === undefined) return true;
    const isWanted = (): boolean => !this.#loop.ends();
    const onReason = this.#loop.show;
    const devices = ownDevicesOf(assigned.task);
    const ports = hostPortsOfTask(assigned.task, assigned.spec);
    return (
      (await new TaskVolumes(host, id).awaitLastWriter(
        assigned.task,
        isWanted,
        onReason,
        signal,
      )) &&
      (devices.length === 0 ||
        (await awaitOwnDevices(host, { id, devices, isWanted, onReason }, signal))) &&
      (await awaitHostPorts(host, ports, isWanted, signal))
    );
  }

  async #attach(signal: AbortSignal): Promise<void> {
    const task = this.#host.attachable(this.#id);
    const { network } = this.#host;
    if (network === undefined || task === undefined) return;
    this.#networking = "attached";
    this.#attached = await network.attach(task, signal);
  }

  async #withdraw(signal: AbortSignal): Promise<void> {
    const { network, clock, logger } = this.#host;
    if (network === undefined) return;
    const from = clock.now();
    const isSite = hasRoutes(this.#host.attachable(this.#id)?.spec ?? {});
    await duringAll([signal, this.#host.drainsSkipped()], (both) =>
      network.withdraw(this.#id, both, isSite),
    );
    logger.debug({ task: this.#id, ms: clock.now() - from }, "the task's traffic has drained");
  }

  async #connect(signal: AbortSignal): Promise<void> {
    if (this.#attached === undefined) await this.#attach(signal);
    await this.#host.network?.started(this.#id, this.#loop.observed()?.pid ?? 0, signal);
    const container = this.#host.attachable(this.#id)?.spec.TaskTemplate?.ContainerSpec;
    const hooks = container?.FromLabels?.PostStart;
    if (hooks !== undefined && this.#loop.status().state === "starting") {
      await this.#containerHooks().afterStart(hooks, signal);
    }
    if (this.#loop.status().state === "starting") await this.#awaitListeners(signal);
    this.#networking = "connected";
  }

  async #awaitListeners(signal: AbortSignal): Promise<void> {
    const { spec } = this.#host.attachable(this.#id) ?? {};
    const observed = this.#loop.observed();
    if (spec === undefined || this.#attached === undefined || observed === undefined) return;
    const onReason = (error: TaskError): void => {
      const { state, err } = this.#loop.status();
      if (state !== "starting" || err === error.err) return;
      this.#loop.become({ state: "starting", message: "starting", ...error });
    };
    const listeners = listenersOf(spec, this.#attached, observed);
    const { clock, network } = this.#host;
    const pid = this.#attached.networks.length > 0 ? observed.pid : undefined;
    await awaitListeners({ clock, dial: network?.dial, pid }, listeners, onReason, signal);
  }

  async #beforeStop(): Promise<void> {
    const { hooks, graceMs } = this.#host.stopOf(this.#id);
    if (hooks === undefined) return;
    await this.#containerHooks().beforeStop(hooks, graceMs);
  }

  #containerHooks(): ContainerHooks {
    const { spec } = this.#host.attachable(this.#id) ?? {};
    this.#commands ??= new ContainerHooks(this.#host, this.#id, spec);
    return this.#commands;
  }

  #execute(step: SlottedStep, signal: AbortSignal): Promise<Observed | undefined> {
    const { runtime, hooks } = this.#host;
    const start = (): Promise<Observed> =>
      this.#explained("start", 0, runtime.start(this.#id, signal));
    const executors: { [K in SlottedStep["kind"]]: () => Promise<Observed | undefined> } = {
      inspect: () => runtime.inspect(this.#id, signal),
      prepare: async () => {
        const networking = this.#attached;
        const written = await withOwnedVolumes(runtime, this.#host.runnable(this.#id), signal);
        const runnable = hooks === undefined ? written : await hooks.prepare(written, signal);
        const onProgress = (reason: PullReason): void => this.#showProgress(reason, signal);
        const prepared = { ...runnable, ...(networking && { networking }), onProgress };
        if (step.kind !== "prepare" || !step.isRemake) {
          return await (this.#volumes ?? runtime).prepare(prepared, signal);
        }
        const again = { ...prepared, imageId: this.#loop.imageId() };
        const { volumes = [] } = this.#loop.status();
        return await new TaskVolumes(this.#host, this.#id).remake(again, volumes, signal);
      },
      start: () => hooks?.start(this.#id, start) ?? start(),
      stop: async () => {
        const { signal: stopSignal, graceMs } = this.#host.stopOf(this.#id);
        await this.#explained("stop", graceMs, runtime.stop(this.#id, stopSignal, graceMs, signal));
        this.#loop.onStopped();
        return await runtime.inspect(this.#id, signal);
      },
      remove: async () => {
        const keeps = hooks?.keepsVolumes?.(this.#id) || this.#host.stopOf(this.#id).keepsVolumes;
        await runtime.remove(this.#id, signal, keeps);
        return undefined;
      },
    };
    return executors[step.kind]();
  }

  #showProgress(reason: PullReason, signal: AbortSignal): void {
    if (signal.aborted || this.#loop.status().state !== "preparing") return;
    this.#loop.show(taskError(reason));
  }
}
