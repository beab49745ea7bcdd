/**
 * Runs the web page's thread, and starts it again when it fails. Logins survive that, since their
 * sessions are the cluster's tokens.
 */
import { Worker } from "node:worker_threads";
import { systemClock } from "../../shared/node/clock.ts";
import { noteFailure } from "../../shared/node/loop-health.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { type Child, Supervisor } from "../supervisor/supervisor-loop.ts";
import type { FromPage, PageThreadOptions, ToPage } from "./page-messages.ts";

const RESTART_MS = 5_000;

interface Thread extends Child {
  readonly worker: Worker;
}

export class PageThread {
  /** Rejects if the first thread cannot listen. */
  readonly listening: Promise<void>;
  readonly #supervisor = new Supervisor<Thread, void>({
    clock: systemClock,
    restartDelayMs: () => RESTART_MS,
  });

  /** @param options is called at each start, so that a new thread gets the present state */
  constructor(module: string, options: () => PageThreadOptions, logger: Logger) {
    const onFailure = (error: unknown): void => {
      noteFailure({ name: "serving the web page" }, error);
      logger.error({ error }, "the web page's thread failed");
    };
    this.listening = new Promise((resolve, reject) => {
      // A launch fails if the system has no thread left.
      this.#supervisor.keep((events) => {
        const worker = new Worker(module, { workerData: options(), name: "page" });
        worker.on("message", (message: FromPage) => {
          if (message.kind === "log") return logger[message.level](message.fields, message.message);
          events.ready();
          resolve();
        });
        worker.on("error", (error) => {
          reject(error);
          onFailure(error);
        });
        worker.once("exit", () => events.exited());
        const terminate = (): void => void worker.terminate();
        return { worker, askToStop: terminate, kill: terminate };
      }, onFailure);
    });
  }

  /** Drops the message while no thread runs. */
  post(message: ToPage): void {
    this.#supervisor.child?.worker.postMessage(message);
  }

  /** Ends the thread at once, since it has nothing to save. */
  close(): void {
    this.#supervisor.release()?.kill();
  }
}
