/** Runs the name server in the network host's namespace, and keeps it up to date. */
import { type ChildProcess, spawn } from "node:child_process";
import { openSync, readdirSync, readFileSync, statSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import type { Clock, Timer } from "../../../shared/clock.ts";
import { messageOf } from "../../../shared/errors.ts";
import type { NodeId, TaskId } from "../../../shared/ids.ts";
import type { Logger } from "../../../shared/logger.ts";
import { packageFile } from "../../../shared/node/package-file.ts";
import type { NameServerLink } from "../kernel/name-path-driver.ts";
import type { NetworkModel, NetworkUpdate } from "../model.ts";
import type { NameServerStatus } from "../network.ts";
import { type NetworkNamespace, namespaceInode } from "../network-namespace-driver.ts";
import type { FromNameServer, TaskFacts, ToNameServer } from "./name-server-protocol.ts";

const PROGRAM = packageFile("dist/agent/network/names/main.js");

export interface QueryPath {
  /** Resolves when containers' queries go to that server. */
  leadQueries(link: NameServerLink): Promise<void>;
}

export interface NameServerOptions {
  readonly path: QueryPath;
  readonly nodeId: NodeId;
  readonly networkHost: NetworkNamespace;
  readonly model: Pick<NetworkModel, "snapshot">;
  readonly clock: Clock;
  readonly logger: Logger;
}

const RESTART_MS = 500;
/** A server that can't open its sockets will hardly succeed at once. */
const RETRY_MS = 5_000;
/** The last server may still wait for an outside resolver's answer. */
const LAST_ANSWERS_MS = 5_000;
const END_BOUND_MS = 2_000;
const POLL_MS = 20;

export class NameServer {
  readonly #options: NameServerOptions;
  /** Held open, since the engine's process may restart. */
  readonly #namespace: string | undefined;
  readonly #tasks = new Map<TaskId, TaskFacts>();
  #child: ChildProcess | undefined;
  #wanted = false;
  #restart: Timer | undefined;
  #status: NameServerStatus = { running: false, failing: "" };

  constructor(options: NameServerOptions) {
    this.#options = options;
    const { pid } = options.networkHost;
    this.#namespace =
      pid === undefined
        ? undefined
        : `/proc/${process.pid}/fd/${openSync(`/proc/${pid}/ns/net`, "r")}`;
  }

  /** Undefined: another agent runs the name server. */
  get status(): NameServerStatus | undefined {
    return this.#wanted ? this.#status : undefined;
  }

  /** Replaces another agent's server. */
  start(): void {
    if (this.#wanted) return;
    this.#wanted = true;
    this.#launch();
  }

  apply(update: NetworkUpdate): void {
    this.#send({ kind: "update", update });
  }

  /** Adds to what is known of the task. */
  tell(taskId: TaskId, more: TaskFacts): void {
    const facts = { ...this.#tasks.get(taskId), ...more };
    this.#tasks.set(taskId, facts);
    this.#send({ kind: "task", taskId, facts });
  }

  gone(taskId: TaskId): void {
    this.#tasks.delete(taskId);
    this.#send({ kind: "gone", taskId });
  }

  stop(): void {
    this.close();
    this.#child?.kill("SIGTERM");
    this.#child = undefined;
  }

  /** The server runs on, for the containers that do. */
  close(): void {
    this.#wanted = false;
    this.#restart?.cancel();
    if (this.#child?.connected === true) this.#child.disconnect();
    this.#status = { running: false, failing: "" };
  }

  #launch(): void {
    this.#replace().catch((error: unknown) => {
      if (!this.#wanted) return;
      this.#options.logger.error({ err: messageOf(error) }, "the name server cannot be started");
    });
  }

  /** The last server answers until queries go to the new one. */
  async #replace(): Promise<void> {
    const { child, device } = this.#spawn();
    await this.#options.path.leadQueries({ device, onLost: () => child.kill("SIGTERM") });
    if ((await device) === "") return;
    await pause(LAST_ANSWERS_MS, undefined, { ref: false });
    if (!this.#wanted || this.#child !== child) return;
    const namespace = this.#namespace;
    const inode = namespace === undefined ? namespaceInode("self") : statSync(namespace).ino;
    await endOthers(inode, child.pid);
  }

  #spawn(): { readonly child: ChildProcess; readonly device: Promise<string> } {
    const { nodeId, model, logger } = this.#options;
    const namespace = this.#namespace;
    const node = [process.execPath, "--max-old-space-size=256", PROGRAM, nodeId];
    const [file = "", ...args] =
      namespace === undefined ? node : ["nsenter", `--net=${namespace}`, "--", ...node];
    const child = spawn(file, args, {
      detached: true,
      // An inherited pipe would block a reader that waits for the agent's end.
      stdio: ["ignore", "ignore", "ignore", "ipc"],
      serialization: "advanced",
    });
    this.#child = child;
    child.unref();
    child.channel?.unref();
    child.on("error", (error) =>
      logger.warn({ err: messageOf(error) }, "the name server's process failed"),
    );
    const device = new Promise<string>((resolve) => {
      child.on("message", (message: FromNameServer) => {
        this.#hear(message);
        if (message.kind === "listening") resolve(message.device);
      });
      child.once("disconnect", () => resolve(""));
      child.once("close", (code, signal) => {
        resolve("");
        this.#ended(child, signal ?? `exit code ${code}`);
      });
    });
    this.apply({ ...model.snapshot(), peers: [] });
    for (const [taskId, facts] of this.#tasks) this.#send({ kind: "task", taskId, facts });
    return { child, device };
  }

  #ended(child: ChildProcess, why: string): void {
    if (this.#child !== child) return;
    const { clock, logger } = this.#options;
    const { failing } = this.#status;
    this.#child = undefined;
    this.#status = { running: false, failing };
    if (!this.#wanted) return;
    if (failing === "") logger.warn({ why }, "the name server exited, restarting it");
    this.#restart = clock.after(failing === "" ? RESTART_MS : RETRY_MS, () => this.#launch());
  }

  #hear(message: FromNameServer): void {
    const { logger } = this.#options;
    if (message.kind === "warning") {
      logger.warn({}, message.message);
      return;
    }
    const failing = message.kind === "failed" ? message.reason : "";
    if (failing !== "" && failing !== this.#status.failing) {
      logger.error({ err: failing }, "the name server cannot open its sockets");
    }
    this.#status = { running: failing === "", failing };
  }

  #send(message: ToNameServer): void {
    if (this.#child?.connected !== true) return;
    this.#child.send(message, (error) => {
      if (error !== null)
        this.#options.logger.debug({ err: messageOf(error) }, "cannot send to the name server");
    });
  }
}

/** Ends servers that killed agents left in the namespace. */
async function endOthers(namespace: number | undefined, own?: number): Promise<void> {
  const untilMs = performance.now() + END_BOUND_MS;
  let signal: NodeJS.Signals = "SIGTERM";
  for (;;) {
    const others = othersIn(namespace).filter((pid) => pid !== own);
    if (others.length === 0 || performance.now() > untilMs + END_BOUND_MS) return;
    if (performance.now() > untilMs) signal = "SIGKILL";
    for (const pid of others) {
      try {
        process.kill(pid, signal);
      } catch {
        // It has just ended.
      }
    }
    await pause(POLL_MS);
  }
}

export async function endNameServers(networkHost: NetworkNamespace): Promise<void> {
  await endOthers(namespaceInode(networkHost.pid ?? "self"));
}

const PROGRAM_PATH = "/agent/network/names/main.js";

function othersIn(namespace: number | undefined): readonly number[] {
  return readdirSync("/proc").flatMap((name) => {
    if (!/^\d+$/.test(name)) return [];
    const words = commandLine(name);
    // Includes servers of other installations.
    const isOne = words.some((word) => word === PROGRAM || word.endsWith(PROGRAM_PATH));
    return isOne && namespaceInode(name) === namespace ? [Number(name)] : [];
  });
}

function commandLine(pid: string): readonly string[] {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0").slice(0, 4);
  } catch {
    return [];
  }
}
