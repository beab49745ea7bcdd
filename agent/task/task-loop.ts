/** Runs one task: keeps its status, and starts each step that next-step.ts chooses in turn. */

import { checkOf } from "../../shared/domain/labels/check-labels.ts";
import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { START_TIMEOUT_LABEL } from "../../shared/domain/labels/start-timeout.ts";
import type { TaskStatus } from "../../shared/domain/objects.ts";
import { reasonOf } from "../../shared/domain/task-reasons/reason-of.ts";
import { type TaskError, taskError, withError } from "../../shared/domain/task-reasons/words.ts";
import {
  compareTaskStates,
  type DesiredState,
  isTerminal,
} from "../../shared/domain/task-state.ts";
import { failsHealth, INTERRUPTED } from "../../shared/domain/tasks/interrupted.ts";
import { backoffMs } from "../../shared/util/backoff.ts";
import type { Timer } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import {
  type Exit,
  type HealthStatus,
  type Observed,
  PartRemoved,
  StepFailed,
  TaskWaits,
  Unreadable,
} from "../runtime/runtime.ts";
import {
  AFTER_REMOVAL,
  isFinal,
  MAX_ATTEMPTS,
  MAX_REMOVALS,
  RETRY,
  WHILE_WAITING,
} from "./attempts.ts";
import {
  type EngineStep,
  NODE_SHUTS_DOWN,
  nextStep,
  type Shutdown,
  type TaskView,
  type Verdict,
  verdictOfError,
} from "./next-step.ts";
import { type TaskHost, TaskSteps } from "./steps-driver.ts";
import { type CheckedTask, firstResult, runTrafficCheck } from "./traffic-check-driver.ts";

const LONG_START_MS = 60_000;
const LATE_CHECK_MS = 5_000;
/** A task that has not started ends after this time without its engine, which may hang. */
const UNSTARTED_STOP_MS = 3_000;

export class TaskLoop {
  readonly id: TaskId;
  readonly #host: TaskHost;
  #status: TaskStatus;
  #desired: DesiredState;
  #observed: Observed | undefined | "unasked" = "unasked";
  #lastSeen: Observed | undefined;
  /** What the engine's event has said of the container's end. */
  #exit: Exit | undefined;
  #unhealthy: boolean;
  #wasStopped = false;
  #gone = false;
  #shutdown: Shutdown | undefined;
  #stale = false;
  #failures = 0;
  /** The attempts in this state that failed because a part of the task was removed. */
  #removals = 0;
  #waits = 0;
  /** False only if the container was last seen unstarted, and no start was sent since. */
  #mayHaveRun: boolean;
  #imageId: string | undefined;
  readonly #steps: TaskSteps;
  #operation: { readonly kind: EngineStep["kind"]; readonly abort: AbortController } | undefined;
  /** For all steps that only the agent's stop ends, since a new signal costs more than a step. */
  readonly #untilClosed = new AbortController();
  #retry: Timer | undefined;
  #slowStart: Timer | undefined;
  /** Undefined until the task is known to wait for its health. */
  #mayBeSlow: boolean | undefined;
  #startTimeout: Timer | undefined;
  #unstartedStop: Timer | undefined;
  #trafficCheck: AbortController | undefined;
  /** True if no earlier agent can have started the task, so that its status tells whether it has. */
  isNew = false;

  constructor(host: TaskHost, id: TaskId, status: TaskStatus, desired: DesiredState) {
    this.#host = host;
    this.id = id;
    this.#status = status;
    this.#desired = desired;
    this.#mayHaveRun = compareTaskStates(status.state, "ready") > 0;
    // An earlier agent may have begun to stop the task. Its exit with 0 is no success then.
    this.#unhealthy = failsHealth(status);
    this.#steps = new TaskSteps(host, id, {
      status: () => this.#status,
      observed: () => this.observed,
      lastSeen: () => this.#lastSeen,
      ends: () => this.#ends || this.#shutdown !== undefined,
      imageId: () => this.#imageId,
      hasLostPart: () => this.#removals > 0,
      become: (verdict) => this.#become(verdict),
      show: (error) => this.#show(error),
      onStopped: () => {
        // The inspection that follows is newer than all events so far.
        this.#stale = false;
        this.#wasStopped = true;
      },
    });
  }

  get status(): TaskStatus {
    return this.#status;
  }

  get observed(): Observed | undefined {
    return this.#observed === "unasked" ? undefined : this.#observed;
  }

  get lastSeen(): Observed | undefined {
    return this.#lastSeen;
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
    return (this.#ends || isTerminal(this.#status.state)) && this.mayRun;
  }

  get mayRun(): boolean {
    const isUnknown = this.#observed === "unasked" || this.#operation?.kind === "start";
    return isUnknown || this.observed?.state === "running";
  }

  get #isInterrupted(): boolean {
    return this.#status.withdrawn === true && this.#status.message === INTERRUPTED;
  }

  /** A shutdown does not wait for an engine that fails. */
  get delaysShutdown(): boolean {
    return this.mayRun && this.#failures < MAX_ATTEMPTS;
  }

  noteShutdown(shutdown: Shutdown): void {
    if (this.#shutdown === shutdown) return;
    this.#shutdown = shutdown;
    if (this.isBeingStarted) this.#steps.giveUpMounts();
    if (shutdown !== "waits") this.#giveUpConnecting();
    this.pump();
  }

  /** The manager may report a later state, such as orphaned, which is final. */
  assign(desired: DesiredState, status: TaskStatus): void {
    this.#gone = false;
    this.#desired = desired;
    this.adopt(status);
    this.#reconsider();
  }

  adopt(status: TaskStatus): void {
    if (compareTaskStates(status.state, this.#status.state) <= 0) return;
    this.#status = status;
    this.#mayHaveRun ||= compareTaskStates(status.state, "ready") > 0;
  }

  /** Stops the task and removes its container. */
  release(): void {
    this.#gone = true;
    this.#reconsider();
  }

  look(exit?: Exit): void {
    // The engine's own end may have sent the signal, and only an inspection could tell.
    if (exit !== undefined && !(exit.wasKilled && exit.exitCode === 0)) this.#exit = exit;
    this.#stale = true;
    this.#giveUpConnecting();
    this.pump();
  }

  /** Ignored during an operation, whose result is newer. */
  found(observed: Observed | undefined | "unasked"): void {
    if (this.#operation !== undefined || observed === "unasked") return;
    // An inspection lets the hooks see the volumes before the end is reported, as after a reboot.
    const isNews = observed?.state === "exited" && !isTerminal(this.#status.state);
    if (!(isNews && observed.volumeNames)) this.#see(observed);
  }

  /** A prune may take an exited container before its inspection. The task's result is still known. */
  get #pruned(): Observed | undefined {
    const { state } = this.#status;
    if (this.#gone || (state !== "starting" && state !== "running")) return undefined;
    if (this.#exit === undefined || this.#lastSeen === undefined) return undefined;
    return { ...this.#lastSeen, ...this.#exit, state: "exited", pid: 0, ports: [] };
  }

  /** Stands in for inspections that keep failing, so that the task can still stop and end. */
  get #presumed(): Observed | "unasked" {
    const last = this.#lastSeen;
    if (last === undefined || (last.state === "created" && this.#mayHaveRun)) return "unasked";
    if (this.#exit === undefined && !this.#wasStopped) return this.#ends ? last : "unasked";
    return { ...last, ...this.#exit, state: "exited", pid: 0, ports: [] };
  }

  #see(found: Observed | undefined): void {
    const seen = found ?? this.#pruned;
    const observed = seen?.error ? { ...seen, error: this.#steps.hideValues(seen.error) } : seen;
    this.#observed = observed;
    if (observed === undefined) return;
    this.#lastSeen = observed;
    this.#mayHaveRun = observed.state !== "created";
    this.#imageId ??= observed.imageId;
  }

  /** The disk has no secrets, and may lack the last status of an agent that was killed. */
  get #remake(): TaskView["remake"] {
    if (this.#mayHaveRun || this.#removals >= MAX_REMOVALS) return "never";
    return this.#host.hasHeardManagers() ? "now" : "later";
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
      this.#steps.giveUpMounts();
      this.#giveUpConnecting();
      this.#cancelRetry();
    }
    this.pump();
    if (!this.#endsUnstarted) return;
    this.#unstartedStop ??= this.#host.clock.after(UNSTARTED_STOP_MS, () => {
      if (this.#endsUnstarted) this.#become({ state: "shutdown", message: "shutdown" });
    });
  }

  /** The managers may hold another task back until they know that this one will never run. */
  get #endsUnstarted(): boolean {
    const isUnstarted = this.isNew && compareTaskStates(this.#status.state, "starting") < 0;
    return isUnstarted && this.#ends && !this.#gone;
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
      this.#mayBeSlow ??= this.#beginStartTimeout();
      const step = nextStep({
        state: this.#status.state,
        desired: this.#desired,
        observed: this.#observed,
        unhealthy: this.#unhealthy,
        mayBeSlow: this.#mayBeSlow === true,
        gone: this.#gone,
        networking: this.#steps.networking,
        withdrawn: this.#status.withdrawn === true || !this.#steps.hasNetworks,
        remake: this.#remake,
        owesPorts: this.#status.ports === undefined && this.#steps.hasChosenPort(this.observed),
        shutdown: this.#shutdown,
        isInterrupted: this.#isInterrupted,
      });
      if (["wait", "await-health", "forget"].includes(step.kind)) this.#steps.clearFailures();
      if (step.kind === "wait") {
        if (this.#isInterrupted) return;
        this.#beginTrafficCheck();
        this.#tellStartPeriod();
        return;
      }
      if (step.kind === "await-health") {
        this.#awaitHealth();
        return;
      }
      if (step.kind === "forget") {
        this.#trafficCheck?.abort();
        this.#startTimeout?.cancel();
        this.#host.onForgotten(this.id);
        return;
      }
      if (step.kind !== "inspect" && step.kind !== "connect") this.#trafficCheck?.abort();
      if (step.kind === "become") this.#become(step.verdict);
      else if (step.kind === "announce") this.#announce(step.isShutdown);
      else this.#operate(step);
    }
  }

  /**
   * Returns whether any time is left. It counts from the container's start, so that a restart of the
   * agent adds none. A timer ends it, because the clock may jump.
   */
  #beginStartTimeout(): boolean | undefined {
    const { startedMs = null, health = "none" } = this.observed ?? {};
    if (this.#status.state !== "starting" || startedMs === null || health === "none")
      return undefined;
    const { clock } = this.#host;
    const timeoutMs = labelOf(this.#host.attachable(this.id)?.spec ?? {}, START_TIMEOUT_LABEL) ?? 0;
    const leftMs = timeoutMs - Math.max(0, clock.now() - startedMs);
    if (leftMs <= 0) return false;
    this.#startTimeout = clock.after(leftMs, () => {
      this.#mayBeSlow = false;
      this.pump();
    });
    return true;
  }

  /** A long start period looks like a start that hangs, and so does an update's late first check. */
  #tellStartPeriod(): void {
    const { startPeriodMs = 0, firstCheckMs = 0, startedMs } = this.observed ?? {};
    const isLate = firstCheckMs > LATE_CHECK_MS && this.#host.attachable(this.id)?.checksEarly;
    if (this.#status.state !== "starting" || (startPeriodMs <= LONG_START_MS && !isLate)) return;
    const error = taskError({ kind: "start-period", ms: Math.max(startPeriodMs, firstCheckMs) });
    if (this.#status.err === error.err) return;
    const { clock } = this.#host;
    const leftMs = isLate ? 0 : (startedMs ?? 0) + LONG_START_MS - clock.now();
    if (leftMs > 0) this.#slowStart = clock.after(leftMs, () => this.pump());
    else this.#become({ state: "starting", message: "starting", ...error });
  }

  /** The status keeps its time, which tells since when the task runs. */
  #beginTrafficCheck(): void {
    const { id, observed } = this;
    const last = this.#status.check;
    if (
      last === undefined ||
      observed === undefined ||
      this.#trafficCheck?.signal.aborted === false
    )
      return;
    const check = checkOf(this.#host.attachable(id)?.spec);
    if (check === undefined) return;
    this.#trafficCheck = new AbortController();
    const dial: CheckedTask["dial"] = (port) => this.#steps.dial(port, observed);
    const onResult: CheckedTask["onResult"] = (result) => {
      if (this.#status.state !== "running") return;
      this.#status = { ...this.#status, check: result };
      this.#host.onStatus(id, this.#status);
    };
    void runTrafficCheck(
      this.#host,
      { id, check, last, dial, onResult },
      this.#trafficCheck.signal,
    );
  }

  #awaitHealth(): void {
    if (reasonOf(this.#status)?.kind === "not-healthy-yet") return;
    this.#become({
      state: "starting",
      message: "starting",
      ...taskError({ kind: "not-healthy-yet" }),
    });
  }

  #show(error: TaskError | undefined): void {
    this.#status = withError(this.#status, this.#isInterrupted ? NODE_SHUTS_DOWN : error);
    this.#host.onStatus(this.id, this.#status);
  }

  #become(verdict: Verdict): void {
    const { observed } = this;
    const container = observed && {
      containerId: observed.containerId,
      pid: observed.pid,
      exitCode: observed.exitCode,
    };
    const ports = this.#steps.portsOf(observed);
    const { volumes } = this.#steps;
    if (verdict.state !== this.#status.state) this.#removals = 0;
    if (verdict.state !== "starting") this.#startTimeout?.cancel();
    const check = verdict.state === "running" && checkOf(this.#host.attachable(this.id)?.spec);
    this.#status = {
      ...verdict,
      timestampMs: this.#host.clock.now(),
      ...(container && { container }),
      ...(ports.length > 0 && { ports }),
      ...(volumes && { volumes: volumes.found }),
      ...(check && { check: firstResult(check) }),
    };
    this.#failures = 0;
    this.#host.onStatus(this.id, this.#status);
  }

  /** The stop is final, even if the next probe succeeds. */
  #announce(isShutdown = false): void {
    this.#unhealthy = !isShutdown;
    const cause = isShutdown && { message: INTERRUPTED, ...NODE_SHUTS_DOWN };
    const timestampMs = this.#host.clock.now();
    this.#status = { ...this.#status, ...cause, withdrawn: true, timestampMs };
    this.#host.onStatus(this.id, this.#status);
  }

  #operate(step: EngineStep): void {
    const isCancellable = step.kind === "prepare" || step.kind === "connect";
    const abort = isCancellable ? new AbortController() : this.#untilClosed;
    this.#operation = { kind: step.kind, abort };
    if (step.kind === "stop" && step.because === "unhealthy") this.#unhealthy = true;
    if (step.kind === "start") this.#mayHaveRun = true;
    this.#steps
      .run(step, abort.signal)
      .then(
        (observed) => {
          this.#see(observed);
          if (step.kind !== "inspect") this.#failures = 0;
        },
        (error: unknown) => this.#failed(step, error, abort.signal),
      )
      .finally(() => {
        this.#operation = undefined;
        this.pump();
      });
  }

  #failed(step: EngineStep, error: unknown, signal: AbortSignal): void {
    this.#observed = "unasked";
    if (signal.aborted) return;
    if (error instanceof PartRemoved && this.#removals < MAX_REMOVALS) {
      if (step.kind === "start") this.#mayHaveRun = false;
      const fields = { task: this.id, step: step.kind, err: error.message };
      this.#host.logger.info(fields, "a part of the task was removed before its start");
      this.#retryAfter(backoffMs(AFTER_REMOVAL, ++this.#removals, this.#host.rng));
      return;
    }
    if (error instanceof TaskWaits) {
      this.#observed = undefined;
      this.#failures = 0;
      this.#show(error.shown);
      this.#retryAfter(backoffMs(WHILE_WAITING, ++this.#waits, this.#host.rng));
      return;
    }
    this.#failures++;
    const err = this.#steps.hideValues(messageOf(error));
    if (isFinal(step, this.#status.state, error, this.#failures)) {
      const reason = error instanceof StepFailed ? error.reason : undefined;
      this.#become(verdictOfError(this.#status, err, reason));
      return;
    }
    if (error instanceof Unreadable && this.#failures >= MAX_ATTEMPTS)
      this.#observed = this.#presumed;
    this.#steps.noteFailure(step, err);
    this.#retryAfter(backoffMs(RETRY, this.#failures, this.#host.rng));
  }

  #retryAfter(delayMs: number): void {
    this.#retry = this.#host.clock.after(delayMs, () => {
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
    this.#steps.clearFailures();
    this.#trafficCheck?.abort();
    this.#unstartedStop?.cancel();
    this.#slowStart?.cancel();
    this.#startTimeout?.cancel();
    this.#cancelRetry();
    this.#operation?.abort.abort(this.#host.stopped.reason);
  }
}
