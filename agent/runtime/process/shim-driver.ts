/** The agent's client for the shim. */
import { closeSync, constants, mkdirSync, openSync } from "node:fs";
import type { Socket } from "node:net";
import { join } from "node:path";
import { connect as createConnection } from "../../../shared/node/owned/net.ts";
import { startProgram } from "../../../shared/node/programs/start.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import { DEFAULT_PATH } from "./launch.ts";
import {
  receive,
  SHIM_LOG,
  type ShimMessage,
  type ShimRequest,
  SOCKET_NAME,
} from "./shim/shim-protocol.ts";

export interface ShimOptions {
  readonly root: string;
  readonly program: string;
  readonly clock: Clock;
  readonly onStarted: (taskId: string) => void;
  readonly onExited: (taskId: string) => void;
  readonly onLost: () => void;
}

type Unnumbered<T> = T extends ShimRequest ? Omit<T, "id"> : never;

const CONNECT_BOUND_MS = 10_000;
const CONNECT_POLL_MS = 20;
const REQUEST_BOUND_MS = 30_000;

export class ShimLink {
  readonly #options: ShimOptions;
  readonly #waiting = new Map<number, PromiseWithResolvers<void>>();
  #socket: Socket | null = null;
  #connecting: Promise<Socket> | null = null;
  #closed = false;
  #nextId = 1;

  constructor(options: ShimOptions) {
    this.#options = options;
  }

  /** False if no shim runs. */
  async find(): Promise<boolean> {
    if (this.#socket !== null) return true;
    try {
      this.#attach(await connect(this.#options.root));
      return true;
    } catch {
      return false;
    }
  }

  async call(request: Unnumbered<ShimRequest>): Promise<void> {
    const socket = await this.#ensure();
    const id = this.#nextId++;
    const answer = Promise.withResolvers<void>();
    this.#waiting.set(id, answer);
    const timer = this.#options.clock.after(REQUEST_BOUND_MS, () => {
      answer.reject(new ClusterError("DEADLINE_EXCEEDED", "the process shim does not answer"));
    });
    socket.write(`${JSON.stringify({ ...request, id })}\n`);
    try {
      await answer.promise;
    } finally {
      timer.cancel();
      this.#waiting.delete(id);
    }
  }

  close(): void {
    this.#closed = true;
    this.#socket?.destroy();
    this.#socket = null;
  }

  async #ensure(): Promise<Socket> {
    if (this.#socket !== null) return this.#socket;
    this.#connecting ??= this.#begin().finally(() => {
      this.#connecting = null;
    });
    return this.#connecting;
  }

  async #begin(): Promise<Socket> {
    const { root, program, clock } = this.#options;
    if (!(await this.find())) {
      mkdirSync(root, { recursive: true, mode: 0o700 });
      const log = openSync(join(root, SHIM_LOG), "a", 0o600);
      // Tasks inherit the shim's priority.
      const shim = startProgram([process.execPath, "--max-old-space-size=128", program, root], {
        detached: true,
        cwd: root,
        env: { PATH: DEFAULT_PATH },
        stdio: ["ignore", log, log],
        runsAs: "task",
        isOwned: true,
      });
      shim.unref();
      closeSync(log);
    }
    const untilMs = clock.now() + CONNECT_BOUND_MS;
    while (!(await this.find())) {
      if (clock.now() > untilMs) {
        throw new ClusterError(
          "UNAVAILABLE",
          `the process shim did not start; see ${join(root, SHIM_LOG)}`,
        );
      }
      await sleep(clock, CONNECT_POLL_MS);
    }
    if (this.#socket === null) throw new ClusterError("UNAVAILABLE", "the shim disconnected");
    return this.#socket;
  }

  #attach(socket: Socket): void {
    if (this.#socket !== null || this.#closed) {
      socket.destroy();
      return;
    }
    this.#socket = socket;
    receive<ShimMessage>(socket, (message) => this.#hear(message));
    socket.on("close", () => {
      if (this.#socket === socket) this.#socket = null;
      const lost = new ClusterError("UNAVAILABLE", "the process shim disconnected");
      for (const waiting of this.#waiting.values()) waiting.reject(lost);
      if (!this.#closed) this.#options.onLost();
    });
  }

  #hear(message: ShimMessage): void {
    switch (message.kind) {
      case "started":
        this.#options.onStarted(message.taskId);
        break;
      case "exited":
        this.#options.onExited(message.taskId);
        break;
      case "done":
        this.#waiting.get(message.id)?.resolve();
        break;
      case "failed":
        this.#waiting.get(message.id)?.reject(new ClusterError("UNKNOWN", message.message));
        break;
    }
  }
}

/** A socket's path is limited to 107 bytes, so this uses the folder's descriptor. */
function connect(root: string): Promise<Socket> {
  const folder = openSync(root, constants.O_DIRECTORY);
  return new Promise<Socket>((resolve, reject) => {
    const socket = createConnection(`/proc/self/fd/${folder}/${SOCKET_NAME}`);
    socket.once("connect", () => resolve(socket));
    socket.once("error", (error) => reject(new Error(messageOf(error))));
  }).finally(() => closeSync(folder));
}
