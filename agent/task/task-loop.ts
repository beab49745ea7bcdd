/** Runs one task: executes the steps that next-step.ts chooses, one at a time. */

import { labelOf } from "../../shared/domain/label-values.ts";
import { hostPortsOfTask } from "../../shared/domain/network/port-bindings.ts";
import type { Port, TaskStatus } from "../../shared/domain/objects.ts";
import type { ContainerHook } from "../../shared/domain/spec.ts";
import { NOT_HEALTHY_YET, START_TIMEOUT_LABEL } from "../../shared/domain/start-timeout.ts";
import {
  compareTaskStates,
  type DesiredState,
  isTerminal,
} from "../../shared/domain/task-state.ts";
import { ownDevicesOf } from "../../shared/features/devices/node-devices.ts";
import { hasRoutes } from "../../shared/features/sites/labels.ts";
import type { LeasedSlots } from "../../shared/node/leased-slots.ts";
import { type Backoff, backoffMs } from "../../shared/util/backoff.ts";
import type { Instant, Timer } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Rng } from "../../shared/util/rng.ts";
import type { NodeNetwork } from "../network/network.ts";
import {
  type ContainerNetworking,
  type HealthStatus,
  type Observed,
  type RunnableTask,
  TaskRejected,
} from "../runtime/runtime.ts";
import { ContainerHooks } from "./container-hooks-driver.ts";
import { awaitHostPorts } from "./host-ports-driver.ts";
import { awaitListeners, listenersOf } from "./listening-driver.ts";
import {
  type EngineStep,
  type Networking,
  nextStep,
  type Verdict,
  verdictOfError,
} from "./next-step.ts";
import { awaitOwnDevices, type DeviceHost } from "./own-devices-driver.ts";
import type { TaskHooks } from "./task-hooks.ts";
import { TaskVolumes, type VolumeHost } from "./volumes-driver.ts";

export interface TaskHost extends VolumeHost, DeviceHost {
  /** Absent in simulations. */
  readonly network?: NodeNetwork;
  /** Absent in simulations. */
  readonly hooks?: Pick<TaskHooks, "prepare" | "start">;
  readonly rng: Rng;
  readonly logger: Logger;
  /** Aborts when the agent stops. */
  readonly stopped: AbortSignal;
  readonly slots: { readonly [K in SlottedStep["kind"]]: LeasedSlots };
  runnable(id: TaskId): RunnableTask;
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
type AttachableTask = Pick<RunnableTask, "task" | "spec">;

/** After this many failures, the engine's error fails the task. */
const MAX_ATTEMPTS = 3;
/**
 * The same for a new task's first inspection: about 12 s. An engine that restarts is back by then.
 * If it died while its containers run, new tasks must not wait for ever.
 */
const MAX_FIRST_INSPECTIONS = 7;
const RETRY: Backoff = { firstMs: 250, mostMs: 10_000 };

export class TaskLoop {
  readonly id: TaskId;
  readonly #host: TaskHost;
  #status: TaskStatus;
  #desired: DesiredState;
  #observed: Observed | undefined | "unasked" = "unasked";
  #unhealthy: boolean;
  #gone = false;
  #stale = false;
  #failures = 0;
  #networking: Networking;
  /** Undefined until this agent has attached the task. */
  #attached: ContainerNetworking | undefined;
  /** Only for a task whose volumes have a home. */
  #volumes: TaskVolumes | undefined;
  /** Only for a container that has hooks. */
  #commands: ContainerHooks | undefined;
  #operation: { readonly kind: EngineStep["kind"]; readonly abort: AbortController } | undefined;
  /** For all steps that only the agent's stop ends, since a new signal costs more than a step. */
  readonly #untilClosed = new AbortController();
  #retry: Timer | undefined;
  #slowStart: Timer | undefined;

  constructor(host: TaskHost, id: TaskId, status: TaskStatus, desired: DesiredState) {
    this.#host = host;
    this.id = id;
    this.#status = status;
    this.#desired = desired;
    // An earlier agent may have begun to stop the task. Its exit with 0 is no success then.
    this.#unhealthy = status.withdrawn === true;
    // An earlier agent may have attached it. Releasing twice does no harm.
    this.#networking = host.network === undefined ? "unmanaged" : "attached";
  }

  get status(): TaskStatus {
    return this.#status;
  }

  get observed(): Observed | undefined {
    return this.#observed === "unasked" ? undefined : this.#observed;
  }

  /** The engine is starting the container, or the task waits for its turn. */
  get isBeingStarted(): boolean {
    return this.#operation?.kind === "start";
  }

  get #ends(): boolean {
    return this.#gone || this.#desired === "shutdown" || this.#desired === "remove";
  }

  /** The task should have ended, but its container runs, or may. */
  get lingers(): boolean {
    if (!this.#ends && !isTerminal(this.#status.state)) return false;
    const isUnknown = this.#observed === "unasked" || this.#operation?.kind === "start";
    return isUnknown || this.observed?.state === "running";
  }

  /** The manager may report a later state, such as orphaned, which is final. */
  assign(desired: DesiredState, status: TaskStatus): void {
    this.#gone = false;
    this.#desired = desired;
    this.adopt(status);
    this.#reconsider();
  }

  adopt(status: TaskStatus): void {
    if (compareTaskStates(status.state, this.#status.state) > 0) this.#status = status;
  }

  /** Stops the task and removes its container. */
  release(): void {
    this.#gone = true;
    this.#reconsider();
  }

  look(): void {
    this.#stale = true;
    this.#giveUpConnecting();
    this.pump();
  }

  /** Ignored during an operation, whose result is newer. */
  found(observed: Observed | undefined): void {
    if (this.#operation === undefined) this.#observed = observed;
  }

  healthIs(health: HealthStatus): void {
    const known = this.#observed;
    if (this.#operation === undefined && typeof known === "object" && known.state === "running") {
      this.#observed = { ...known, health };
    } else {
      // The operation's result may be older than this event.
      this.#stale = true;
      this.#giveUpConnecting();
    }
    this.pump();
  }

  /** A slow network must not delay the reaction to the container's change. */
  #giveUpConnecting(): void {
    if (this.#operation?.kind !== "connect") return;
    this.#operation.abort.abort(new Error("the container changed"));
  }

  /** Cancels an operation that is no longer needed. */
  #reconsider(): void {
    if (this.#ends) {
      // Only a prepare may take long. A start must finish, to know what runs.
      if (this.#operation?.kind === "prepare") {
        this.#operation.abort.abort(new Error("the task is not wanted any more"));
      }
      this.#giveUpConnecting();
      this.#cancelRetry();
    }
    this.pump();
  }

  pump(): void {
    this.#slowStart?.cancel();
    while (
      this.#operation === undefined &&
      this.#retry === undefined &&
      !this.#host.stopped.aborted
    ) {
      if (this.#stale) {
        this.#stale = false;
        this.#observed = "unasked";
      }
      const step = nextStep({
        state: this.#status.state,
        desired: this.#desired,
        observed: this.#observed,
        unhealthy: this.#unhealthy,
        mayBeSlow: this.#host.clock.now() < this.#healthyBy,
        gone: this.#gone,
        networking: this.#networking,
        withdrawn: this.#status.withdrawn === true || !this.#hasNetworks,
      });
      if (step.kind === "wait") return;
      if (step.kind === "await-health") {
        this.#awaitHealth();
        return;
      }
      if (step.kind === "forget") {
        this.#host.onForgotten(this.id);
        return;
      }
      if (step.kind === "become") this.#become(step.verdict);
      else if (step.kind === "announce") this.#announce();
      else this.#operate(step);
    }
  }

  /** The time counts from the container's start, so that a restart of the agent adds none. */
  get #healthyBy(): Instant {
    const startedMs = this.#status.state === "starting" ? this.observed?.startedMs : undefined;
    if (startedMs === undefined || startedMs === null) return 0;
    const timeoutMs = labelOf(this.#host.attachable(this.id)?.spec ?? {}, START_TIMEOUT_LABEL);
    return timeoutMs === undefined ? 0 : startedMs + timeoutMs;
  }

  #awaitHealth(): void {
    const { clock } = this.#host;
    this.#slowStart = clock.after(Math.max(0, this.#healthyBy - clock.now()), () => this.pump());
    if (this.#status.err === NOT_HEALTHY_YET) return;
    this.#become({ state: "starting", message: "starting", err: NOT_HEALTHY_YET });
  }

  #become(verdict: Verdict): void {
    const { observed } = this;
    const container = observed && {
      containerId: observed.containerId,
      pid: observed.pid,
      exitCode: observed.exitCode,
    };
    const ports = this.#portsOf(observed);
    this.#status = {
      ...verdict,
      timestampMs: this.#host.clock.now(),
      ...(container && { container }),
      ...(ports.length > 0 && { ports }),
      ...(this.#volumes && { volumes: this.#volumes.found }),
    };
    this.#failures = 0;
    this.#host.onStatus(this.id, this.#status);
  }

  /** Includes ports that were chosen on the host's network. */
  #portsOf(observed: Observed | undefined): readonly Port[] {
    if (observed === undefined) return [];
    const chosen = observed.state === "running" ? (this.#attached?.hostPorts ?? []) : [];
    return [...observed.ports, ...chosen];
  }

  /** The stop is final, even if the next probe succeeds. */
  #announce(): void {
    this.#unhealthy = true;
    this.#status = { ...this.#status, withdrawn: true, timestampMs: this.#host.clock.now() };
    this.#host.onStatus(this.id, this.#status);
  }

  get #hasNetworks(): boolean {
    return (this.#host.attachable(this.id)?.task.networks.length ?? 0) > 0;
  }

  #operate(step: EngineStep): void {
    const isCancellable = step.kind === "prepare" || step.kind === "connect";
    const abort = isCancellable ? new AbortController() : this.#untilClosed;
    this.#operation = { kind: step.kind, abort };
    this.#run(step, abort.signal)
      .then(
        (observed) => {
          this.#observed = observed;
          if (step.kind !== "inspect") this.#failures = 0;
        },
        (error: unknown) => this.#failed(step, error, abort.signal),
      )
      .finally(() => {
        this.#operation = undefined;
        this.pump();
      });
  }

  /** Waits for networks without a slot. */
  async #run(step: EngineStep, signal: AbortSignal): Promise<Observed | undefined> {
    const { network, slots } = this.#host;
    switch (step.kind) {
      case "connect":
        await this.#connect(signal);
        return this.observed;
      case "release":
        await network?.release(this.id);
        this.#networking = "released";
        this.#attached = undefined;
        return this.observed;
      case "prepare":
        if (this.#host.checksOf(this.id).length > 0) await this.#awaitVolumes(signal);
        await this.#attach(signal);
        break;
      case "start":
        if (await this.#awaitTurn(signal)) break;
        return this.observed;
      case "stop":
        if (step.because === "unhealthy") this.#unhealthy = true;
        // Other nodes know only running tasks.
        if (step.because !== "gone" && this.#status.state === "running" && this.#hasNetworks) {
          await this.#withdraw(signal);
        }
        await this.#beforeStop();
        break;
      default:
        break;
    }
    return slots[step.kind].run(() => this.#execute(step, signal), signal);
  }

  async #awaitVolumes(signal: AbortSignal): Promise<void> {
    const volumes = new TaskVolumes(this.#host, this.id);
    this.#volumes = volumes;
    await volumes.wait((err) => {
      if (signal.aborted || this.#status.state !== "preparing") return;
      this.#become({ state: "preparing", message: "preparing", ...(err && { err }) });
    }, signal);
  }

  /** Waits until no other container has what the task needs. False if it is no longer wanted. */
  async #awaitTurn(signal: AbortSignal): Promise<boolean> {
    const [host, id] = [this.#host, this.id];
    const assigned = host.attachable(id);
    if (assigned === undefined) return true;
    const isWanted = (): boolean => !this.#ends;
    const onReason = (err: string): void => {
      this.#status = { ...this.#status, err };
      host.onStatus(id, this.#status);
    };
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
    const task = this.#host.attachable(this.id);
    const { network } = this.#host;
    if (network === undefined || task === undefined) return;
    this.#networking = "attached";
    this.#attached = await network.attach(task, signal);
  }

  async #withdraw(signal: AbortSignal): Promise<void> {
    const { network, clock, logger } = this.#host;
    if (network === undefined) return;
    const from = clock.now();
    await network.withdraw(this.id, signal, hasRoutes(this.#host.attachable(this.id)?.spec ?? {}));
    logger.debug({ task: this.id, ms: clock.now() - from }, "the task's traffic has drained");
  }

  async #connect(signal: AbortSignal): Promise<void> {
    if (this.#attached === undefined) await this.#attach(signal);
    await this.#host.network?.started(this.id, this.observed?.pid ?? 0, signal);
    const container = this.#host.attachable(this.id)?.spec.TaskTemplate?.ContainerSpec;
    const hooks = container?.FromLabels?.PostStart;
    if (hooks !== undefined && this.#status.state === "starting") {
      this.#commands ??= new ContainerHooks(this.#host, this.id);
      await this.#commands.afterStart(hooks, signal);
    }
    if (this.#status.state === "starting") await this.#awaitListeners(signal);
    this.#networking = "connected";
  }

  async #awaitListeners(signal: AbortSignal): Promise<void> {
    const { spec } = this.#host.attachable(this.id) ?? {};
    if (spec === undefined || this.#attached === undefined || this.observed === undefined) return;
    const onReason = (err: string): void => {
      if (this.#status.state !== "starting" || this.#status.err === err) return;
      this.#become({ state: "starting", message: "starting", err });
    };
    const listeners = listenersOf(spec, this.#attached, this.observed);
    const { clock, network } = this.#host;
    await awaitListeners({ clock, dial: network?.dial }, listeners, onReason, signal);
  }

  async #beforeStop(): Promise<void> {
    const { hooks, graceMs } = this.#host.stopOf(this.id);
    if (hooks === undefined) return;
    this.#commands ??= new ContainerHooks(this.#host, this.id);
    await this.#commands.beforeStop(hooks, graceMs);
  }

  #execute(step: SlottedStep, signal: AbortSignal): Promise<Observed | undefined> {
    const { runtime, hooks } = this.#host;
    const start = (): Promise<Observed> => runtime.start(this.id, signal);
    const executors: { [K in SlottedStep["kind"]]: () => Promise<Observed | undefined> } = {
      inspect: () => runtime.inspect(this.id, signal),
      prepare: async () => {
        const networking = this.#attached;
        const written = this.#host.runnable(this.id);
        const runnable = hooks === undefined ? written : await hooks.prepare(written, signal);
        const onProgress = (text: string): void => this.#showProgress(text, signal);
        const prepared = { ...runnable, ...(networking && { networking }), onProgress };
        return await (this.#volumes ?? runtime).prepare(prepared, signal);
      },
      start: () => hooks?.start(this.id, start) ?? start(),
      stop: async () => {
        const { signal: stopSignal, graceMs } = this.#host.stopOf(this.id);
        await runtime.stop(this.id, stopSignal, graceMs, signal);
        // The inspection is newer than all events so far.
        this.#stale = false;
        return await runtime.inspect(this.id, signal);
      },
      remove: async () => {
        await runtime.remove(this.id, signal, this.#host.stopOf(this.id).keepsVolumes);
        return undefined;
      },
    };
    return executors[step.kind]();
  }

  /** As an error, because `docker service ps` shows no other text. */
  #showProgress(text: string, signal: AbortSignal): void {
    if (signal.aborted || this.#status.state !== "preparing") return;
    this.#status = { ...this.#status, err: text };
    this.#host.onStatus(this.id, this.#status);
  }

  #failed(step: EngineStep, error: unknown, signal: AbortSignal): void {
    this.#observed = "unasked";
    if (signal.aborted) return;
    this.#failures++;
    // A network error must not fail a task that was already running.
    const connects = step.kind === "connect" && this.#status.state === "starting";
    const decisive = step.kind === "prepare" || step.kind === "start" || connects;
    const err = messageOf(error);
    const isFinal = decisive
      ? error instanceof TaskRejected || this.#failures >= MAX_ATTEMPTS
      : this.#status.state === "assigned" && this.#failures >= MAX_FIRST_INSPECTIONS;
    if (isFinal) {
      this.#become(verdictOfError(this.#status.state, this.#status.message, err));
      return;
    }
    this.#host.logger.warn({ task: this.id, step: step.kind, err }, "engine operation failed");
    const delay = backoffMs(RETRY, this.#failures, this.#host.rng);
    this.#retry = this.#host.clock.after(delay, () => {
      this.#retry = undefined;
      this.pump();
    });
  }

  #cancelRetry(): void {
    this.#retry?.cancel();
    this.#retry = undefined;
  }

  /** Keeps the container. */
  close(): void {
    this.#slowStart?.cancel();
    this.#cancelRetry();
    this.#operation?.abort.abort(this.#host.stopped.reason);
  }
}
