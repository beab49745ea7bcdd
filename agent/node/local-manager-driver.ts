/** Runs this node's manager process, and follows its reports. node-plan.ts decides when it runs. */

import type {
  FromManager,
  ManagerStart,
  Successor,
  ToManager,
} from "../../shared/domain/nodes/manager-ipc.ts";
import { HandedStreams } from "../../shared/node/direct-streams/handed-streams.ts";
import { busyMsOf, type Progress } from "../../shared/node/patient-clock.ts";
import { processMemory } from "../../shared/node/process-memory.ts";
import { untilAborted } from "../../shared/node/until-aborted.ts";
import type { Clock, Instant } from "../../shared/util/clock.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { type ChildPhase, Supervisor } from "../supervisor/supervisor-loop.ts";
import {
  type ManagerExit,
  ManagerProcess,
  type ManagerReady,
  STOP_GRACE_MS,
  toError,
} from "./adapters/manager-process.ts";
import { largerHeapMib } from "./larger-heap.ts";
import { restartDelayMs } from "./node-plan.ts";

type ManagerStatus = Extract<FromManager, { kind: "status" }>;
type Certified = Extract<FromManager, { kind: "certified" }>;

export interface LocalManagerOptions {
  readonly modulePath: string;
  readonly execArgv?: readonly string[] | undefined;
  readonly clock: Clock;
  readonly log: Logger;
}

export type ManagerEvent =
  | { readonly kind: "changed" }
  | { readonly kind: "unlock-key"; readonly unlockKey: string }
  | { readonly kind: "superseded"; readonly by: Successor }
  | { readonly kind: "locked" };

interface ManagerReports {
  /** What the running manager last reported. */
  readonly status: ManagerStatus | undefined;
  /** True if the manager has left Raft since the last `forgetRemoval()`. */
  readonly removed: boolean;
  /** Why the last manager crashed. */
  readonly error: string;
}

export interface ManagerState extends ManagerReports {
  readonly phase: ChildPhase;
  /** When to restart a crashed manager. */
  readonly restartAt: Instant;
}

export class LocalManager {
  readonly handed: HandedStreams = new HandedStreams((message) => this.send(message));
  readonly #options: LocalManagerOptions;
  readonly #supervisor: Supervisor<ManagerProcess, ManagerExit>;
  #listener: (event: ManagerEvent) => void = () => {};
  #reports: ManagerReports = { status: undefined, removed: false, error: "" };
  /** The heap limit of the next start, if the last manager needed a larger one. */
  #heapMib: number | undefined;
  #exits = 0;
  #onCertified: (answer: Certified) => void = () => {};

  constructor(options: LocalManagerOptions) {
    this.#options = options;
    this.#supervisor = new Supervisor({
      clock: options.clock,
      restartDelayMs: (crashes, exit) => (exit.isFinal ? undefined : restartDelayMs(crashes)),
      onExit: (exit, delayMs) => this.#exited(exit, delayMs),
    });
  }

  /** Replaces the previous listener. */
  listen(listener: (event: ManagerEvent) => void): void {
    this.#listener = listener;
  }

  get state(): ManagerState {
    const { phase, restartAt } = this.#supervisor;
    return { phase, restartAt, ...this.#reports };
  }

  /** Follows the manager's process from now until its exit. A restart is no progress. */
  watch(): Required<Progress> {
    const exits = this.#exits;
    return {
      busyMs: () => busyMsOf(this.#supervisor.child?.pid),
      isFailing: () => this.#exits > exits,
    };
  }

  forgetRemoval(): void {
    this.#reports = { ...this.#reports, removed: false };
  }

  /** Rejects if the manager exits before it is ready. */
  start(start: ManagerStart): Promise<ManagerReady> {
    const { modulePath, execArgv, log } = this.#options;
    log.info({ how: start.how.kind, listen: start.listenAddr }, "starting skep-manager");
    const onMessage = (message: FromManager): void => this.#hear(message);
    const heapMib = this.#heapMib;
    if (heapMib !== undefined)
      log.warn({ heapMib }, "skep-manager aborted, and gets a larger heap");
    const options = { modulePath, execArgv, heapMib, start, log, onMessage, handed: this.handed };
    const { ready } = this.#supervisor.start((events) => new ManagerProcess(options, events));
    this.#changed({});
    return ready;
  }

  send(message: ToManager): void {
    this.#supervisor.child?.send(message);
  }

  /** Lets the manager sign this node's certificate with the root key. One request at a time. */
  certify(csrPem: string, signal: AbortSignal): Promise<string> {
    const answered = new Promise<string>((resolve, reject) => {
      this.#onCertified = (answer) => {
        if (answer.csrPem !== csrPem) return;
        if (answer.certPem !== undefined) resolve(answer.certPem);
        else reject(new ClusterError("FAILED_PRECONDITION", answer.refusal ?? ""));
      };
    });
    this.send({ kind: "certify", csrPem });
    const late = (): ClusterError => new ClusterError("UNAVAILABLE", "the manager did not answer");
    return untilAborted(answered, signal, late);
  }

  /** Resolves when the manager has exited. A resting manager becomes absent. */
  async stop(): Promise<void> {
    const stopped = this.#supervisor.stop(STOP_GRACE_MS);
    this.#changed({ status: undefined });
    await stopped;
  }

  #hear(message: FromManager): void {
    switch (message.kind) {
      case "ready":
        if (this.#supervisor.phase === "up") this.#changed({ error: "" });
        return;
      case "status":
        // After a demotion, the stopping manager's list of managers is older than the node's.
        if (this.#supervisor.phase !== "stopping") this.#changed({ status: message });
        return;
      case "unlock-key":
        this.#listener({ kind: "unlock-key", unlockKey: message.unlockKey });
        return;
      case "removed":
        this.#changed({ removed: true });
        return;
      case "certified":
        this.#onCertified(message);
        return;
      case "superseded":
        this.#listener(message);
        return;
      case "failed":
      case "stream":
      case "stream-closed":
        return;
    }
  }

  #exited(exit: ManagerExit, delayMs: number | undefined): void {
    this.#exits++;
    this.#heapMib = largerHeapMib(exit.signal, processMemory());
    if (delayMs === undefined) {
      this.#changed({ status: undefined, error: "" });
      return;
    }
    const error = toError(exit).message;
    this.#options.log.error({ reason: exit.reason, error, delayMs }, "skep-manager ended");
    this.#changed({ status: undefined, error });
    if (exit.failure?.locked === true) this.#listener({ kind: "locked" });
  }

  #changed(reports: Partial<ManagerReports>): void {
    this.#reports = { ...this.#reports, ...reports };
    this.#listener({ kind: "changed" });
  }
}
