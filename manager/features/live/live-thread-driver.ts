/** Starts the live thread, and starts it again if it fails: the manager works without it. */
import { rmSync } from "node:fs";
import { Worker } from "node:worker_threads";
import { noteFailure } from "../../../shared/node/loop-health.ts";
import { packageFile } from "../../../shared/node/package-file.ts";
import type { Clock, Timer } from "../../../shared/util/clock.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { KeyChange } from "../../raft/options.ts";
import type { KeptProblems } from "../problems/source.ts";
import type { FromLive, LiveThreadOptions, ToLive } from "./feed-messages.ts";

const RESTART_MS = 5_000;
/** What it does not write is in the Raft log. */
const CLOSE_MS = 3_000;

export interface LiveThreadPorts {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onUsageAsked: (message: Extract<FromLive, { kind: "ask-usage" }>) => void;
  readonly onKeptProblems: (kept: KeptProblems | undefined) => void;
  /** A new thread knows nothing. */
  readonly onRestart: () => void;
}

export class LiveThread {
  #options: LiveThreadOptions;
  readonly #ports: LiveThreadPorts;
  #worker: Worker | undefined;
  /** Sent before the thread started. */
  #waiting: ToLive[] = [];
  #restart: Timer | undefined;
  #isClosing = false;

  constructor(options: LiveThreadOptions, ports: LiveThreadPorts) {
    this.#options = options;
    this.#ports = ports;
    // skepd waits for a new one.
    rmSync(options.socket, { force: true });
  }

  post(message: ToLive): void {
    if (this.#worker === undefined) this.#waiting.push(message);
    else this.#worker.postMessage(message);
  }

  changeKeys(change: KeyChange): void {
    // For the next thread, if this one fails.
    if (change.kind === "rotate") {
      this.#options = { ...this.#options, sealingKey: change.sealingKey };
    }
    this.post({ kind: "keys", change });
  }

  start(): void {
    const { logger, onUsageAsked, onKeptProblems } = this.#ports;
    const program = packageFile("dist/manager/features/live/live-thread-main.js");
    let worker: Worker;
    try {
      worker = new Worker(program, { workerData: this.#options, name: "live" });
    } catch (error) {
      // The system may have no thread left.
      this.#onFailure(error);
      this.#startLater();
      return;
    }
    this.#worker = worker;
    worker.on("message", (message: FromLive) => {
      if (message.kind === "log") logger[message.level]({}, message.message);
      else if (message.kind === "kept-problems") onKeptProblems(message.kept);
      else onUsageAsked(message);
    });
    worker.on("error", (error) => this.#onFailure(error));
    worker.once("exit", () => {
      this.#worker = undefined;
      if (this.#isClosing) return;
      rmSync(this.#options.socket, { force: true });
      this.#startLater();
    });
    for (const message of this.#waiting) worker.postMessage(message);
    this.#waiting = [];
  }

  #onFailure(error: unknown): void {
    noteFailure({ name: "keeping the live state for the web page" }, error);
    this.#ports.logger.error({ error }, "the live state's thread failed, starting another");
  }

  #startLater(): void {
    this.#restart = this.#ports.clock.after(RESTART_MS, () => {
      this.#waiting = [];
      this.start();
      this.#ports.onRestart();
    });
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    this.#restart?.cancel();
    const worker = this.#worker;
    if (worker === undefined) return;
    const exited = new Promise((resolve) => worker.once("exit", resolve));
    this.post({ kind: "close" });
    const late = this.#ports.clock.after(CLOSE_MS, () => void worker.terminate());
    await exited;
    late.cancel();
  }
}
