/** Supervises this node's manager process. node-plan.ts decides whether it should run. */
import type { Clock, Instant } from "../../shared/clock.ts";
import type { Logger } from "../../shared/logger.ts";
import type { FromManager, ManagerStart, ToManager } from "../../shared/manager-ipc.ts";
import { processMemory } from "../../shared/node/process-memory.ts";
import {
  type ManagerExit,
  ManagerProcess,
  type ManagerReady,
  toError,
} from "./adapters/manager-process.ts";
import { largerHeapMib } from "./larger-heap.ts";
import { type ManagerPhase, restartDelayMs, WELL_AFTER_MS } from "./node-plan.ts";

type ManagerStatus = Extract<FromManager, { kind: "status" }>;

/** Then the manager is killed. */
const STOP_GRACE_MS = 10_000;

export interface SupervisorOptions {
  readonly modulePath: string;
  readonly execArgv?: readonly string[] | undefined;
  readonly clock: Clock;
  readonly log: Logger;
}

export type SupervisorEvent =
  | { readonly kind: "changed" }
  | { readonly kind: "unlock-key"; readonly unlockKey: string }
  | { readonly kind: "locked" };

export interface ManagerState {
  readonly phase: ManagerPhase;
  /** When to restart a crashed manager. */
  readonly restartAt: Instant;
  /** As the running manager last reported. */
  readonly status: ManagerStatus | undefined;
  /** The manager left Raft since the last `forgetRemoval()`. */
  readonly removed: boolean;
  /** Why the last manager crashed. */
  readonly error: string;
}

export class ManagerSupervisor {
  readonly #options: SupervisorOptions;
  #listener: (event: SupervisorEvent) => void = () => {};
  #running: ManagerProcess | undefined;
  #state: ManagerState = {
    phase: "absent",
    restartAt: 0,
    status: undefined,
    removed: false,
    error: "",
  };
  #crashes = 0;
  /** For the next start. */
  #heapMib: number | undefined;

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  listen(listener: (event: SupervisorEvent) => void): void {
    this.#listener = listener;
  }

  get state(): ManagerState {
    return this.#state;
  }

  forgetRemoval(): void {
    this.#state = { ...this.#state, removed: false };
  }

  /** @returns rejects if the manager exits before it is ready */
  start(start: ManagerStart): Promise<ManagerReady> {
    const { modulePath, execArgv, clock, log } = this.#options;
    log.info({ how: start.how.kind, listen: start.listenAddr }, "starting skep-manager");
    const onMessage = (message: FromManager): void => this.#hear(message);
    const heapMib = this.#heapMib;
    if (heapMib !== undefined)
      log.warn({ heapMib }, "skep-manager aborted, and gets a larger heap");
    const process = new ManagerProcess({ modulePath, execArgv, heapMib, start, log, onMessage });
    const startedAt = clock.now();
    this.#running = process;
    void process.exited.then((exit) => this.#exited(exit, clock.now() - startedAt));
    this.#become({ phase: "starting" });
    return process.ready;
  }

  send(message: ToManager): void {
    this.#running?.send(message);
  }

  /** Also cancels a restart. */
  async stop(): Promise<void> {
    const phase = this.#running === undefined ? "absent" : "stopping";
    this.#become({ phase, status: undefined });
    await this.#running?.stop(STOP_GRACE_MS);
  }

  #hear(message: FromManager): void {
    switch (message.kind) {
      case "ready":
        if (this.#state.phase === "starting") this.#become({ phase: "up", error: "" });
        return;
      case "status":
        // After a demotion, the stopping manager's list of managers is older than the node's.
        if (this.#state.phase !== "stopping") this.#become({ status: message });
        return;
      case "unlock-key":
        this.#listener({ kind: "unlock-key", unlockKey: message.unlockKey });
        return;
      case "removed":
        this.#become({ removed: true });
        return;
      case "failed":
        return;
    }
  }

  #exited(exit: ManagerExit, ranMs: number): void {
    const { clock, log } = this.#options;
    this.#running = undefined;
    this.#heapMib = largerHeapMib(exit.signal, processMemory());
    if (this.#state.phase === "stopping" || exit.removed) {
      this.#crashes = 0;
      this.#become({ phase: "absent", status: undefined, error: "" });
      return;
    }
    this.#crashes = ranMs >= WELL_AFTER_MS ? 1 : this.#crashes + 1;
    const delayMs = restartDelayMs(this.#crashes);
    const restartAt = clock.now() + delayMs;
    const error = toError(exit).message;
    log.error({ reason: exit.reason, error, delayMs }, "skep-manager ended");
    this.#become({ phase: "resting", restartAt, status: undefined, error });
    if (exit.failure?.locked === true) this.#listener({ kind: "locked" });
  }

  #become(change: Partial<ManagerState>): void {
    this.#state = { ...this.#state, ...change };
    this.#listener({ kind: "changed" });
  }
}
