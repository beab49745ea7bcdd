/** Runs the skep-manager child process, and talks to it over IPC. */
import type { Socket } from "node:net";
import type {
  FromManager,
  ManagerStart,
  ToManager,
} from "../../../shared/domain/nodes/manager-ipc.ts";
import type { HandedStreams } from "../../../shared/node/direct-streams/handed-streams.ts";
import { processMemory } from "../../../shared/node/process-memory.ts";
import { type StartedProgram, startProgram } from "../../../shared/node/programs/start.ts";
import { ClusterError, isErrorCode, messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { Child, ChildEvents } from "../../supervisor/supervisor-loop.ts";
import { notePid } from "./orphan.ts";

/** A manager that has not stopped after this time is killed. */
export const STOP_GRACE_MS = 10_000;

/**
 * Once glibc has freed one large buffer, as each start does, it keeps twice that size unused for
 * every thread. Fixed limits save a fifth of a resting manager's memory. Lower ones cost page faults.
 * With one arena, the threads reuse each other's free memory, which saves another seventh.
 */
const ALLOCATOR = {
  MALLOC_TRIM_THRESHOLD_: "1048576",
  MALLOC_MMAP_THRESHOLD_: "1048576",
  MALLOC_ARENA_MAX: "1",
};
/**
 * On a disk that hangs, the log, a snapshot, a backup and an image each block one thread. Name
 * lookups for notifications need the pool too, and it has only four threads by default.
 */
const THREAD_POOL = { UV_THREADPOOL_SIZE: "8" };

export type ManagerReady = Extract<FromManager, { kind: "ready" }>;

export interface ManagerExit {
  /** The manager's own error message. */
  readonly failure: Extract<FromManager, { kind: "failed" }> | undefined;
  /** The manager has left Raft or given way to a new cluster, and must not start again. */
  readonly isFinal: boolean;
  readonly reason: string;
  readonly signal: NodeJS.Signals | null;
}

export interface ManagerProcessOptions {
  /** A parameter, because agent/ never imports manager/. */
  readonly modulePath: string;
  readonly execArgv?: readonly string[] | undefined;
  /** Instead of the heap limit that the manager inherits. */
  readonly heapMib?: number | undefined;
  readonly start: ManagerStart;
  readonly log: Logger;
  readonly onMessage: (message: FromManager) => void;
  readonly handed: Pick<HandedStreams, "hear" | "closeAll">;
}

export class ManagerProcess implements Child {
  readonly #child: StartedProgram;
  readonly #log: Logger;
  /** All messages wait for this, so that no manager runs without a pid file. */
  readonly #hasPidFile: Promise<boolean>;
  /** Rejects if the process exits first. */
  readonly ready: Promise<ManagerReady>;

  constructor(options: ManagerProcessOptions, events: ChildEvents<ManagerExit>) {
    this.#log = options.log;
    const { heapMib, start } = options;
    const heap = heapMib === undefined ? [] : [`--max-old-space-size=${heapMib}`];
    const node = [process.execPath, ...(options.execArgv ?? process.execArgv), ...heap];
    // Not detached, so that a `kill` of the process group reaches both. The argument is for `ps`
    // and orphan.ts.
    this.#child = startProgram([...node, options.modulePath, options.start.stateDir], {
      env: { ...ALLOCATOR, ...THREAD_POOL, ...process.env },
      stdio: ["ignore", "inherit", "inherit", "ipc"],
      serialization: "json",
      isOwned: true,
    });
    let failure: ManagerExit["failure"];
    let isFinal = false;
    this.#hasPidFile = notePid(start.stateDir, this.#child.pid ?? 0).then(
      () => true,
      (error: unknown) => {
        const message = `cannot write the manager's pid file: ${messageOf(error)}`;
        failure = { kind: "failed", code: "UNAVAILABLE", message, locked: false };
        this.#child.kill("SIGKILL");
        return false;
      },
    );
    this.ready = new Promise((resolve, reject) => {
      const exited = (reason: string): void => {
        const exit = { failure, isFinal, reason, signal: this.#child.signalCode };
        events.exited(exit);
        reject(toError(exit));
      };
      this.#child.once("exit", (code, signal) =>
        exited(signal === null ? `it exited with ${code}` : `it was killed by ${signal}`),
      );
      // After a failed message, "exit" follows.
      this.#child.on("error", (error) => {
        if (this.#child.pid === undefined) exited(`it could not be started: ${error.message}`);
        else this.#log.warn({ error: error.message }, "skep-manager");
      });
      this.#child.once("disconnect", () => options.handed.closeAll());
      this.#child.on("message", (message, socket) => {
        // The message needs no check, since the child is of the same build.
        const said = message as FromManager;
        if (said.kind === "stream" || said.kind === "stream-closed") {
          return options.handed.hear(said, socket as Socket | undefined);
        }
        if (said.kind === "failed") failure = said;
        if (said.kind === "removed" || said.kind === "superseded") isFinal = true;
        if (said.kind === "ready") events.ready();
        options.onMessage(said);
        if (said.kind === "ready") resolve(said);
      });
    });
    // Not every caller waits for it.
    this.ready.catch(() => {});
    this.send(
      heapMib === undefined ? start : { ...start, usualHeapBytes: processMemory().heapBytes },
    );
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  send(message: ToManager): void {
    void this.#hasPidFile.then((hasPidFile) => {
      if (!hasPidFile || !this.#child.connected) return;
      this.#child.send(message, (error) => {
        if (error !== null)
          this.#log.debug({ error: error.message }, "message to skep-manager lost");
      });
    });
  }

  askToStop(): void {
    this.send({ kind: "stop" });
  }

  kill(): void {
    this.#log.warn(
      { pid: this.pid, graceMs: STOP_GRACE_MS },
      "skep-manager did not stop, killing it",
    );
    this.#child.kill("SIGKILL");
  }
}

export function toError(exit: ManagerExit): ClusterError {
  if (exit.failure !== undefined) {
    const { code, message } = exit.failure;
    return new ClusterError(isErrorCode(code) ? code : "INTERNAL", message);
  }
  return new ClusterError("INTERNAL", `the manager process ended: ${exit.reason}`);
}
