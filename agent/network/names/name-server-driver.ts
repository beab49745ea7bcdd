/** Runs the name server in the network host's namespace, and keeps it up to date. */
import { type ChildProcess, spawn } from "node:child_process";
import { openSync, readdirSync, readFileSync, statSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import type { Clock, Timer } from "../../../shared/clock.ts";
import { messageOf } from "../../../shared/errors.ts";
import type { NodeId, TaskId } from "../../../shared/ids.ts";
import type { Logger } from "../../../shared/logger.ts";
import { packageFile } from "../../../shared/node/package-file.ts";
import type { NetworkModel, NetworkUpdate } from "../model.ts";
import type { NameServerStatus } from "../network.ts";
import { type NetworkNamespace, namespaceInode } from "../network-namespace-driver.ts";
import type { FromNameServer, TaskFacts, ToNameServer } from "./name-server-protocol.ts";

const PROGRAM = packageFile("dist/agent/network/names/main.js");

export interface NameServerOptions {
  readonly nodeId: NodeId;
  readonly networkHost: NetworkNamespace;
  readonly model: Pick<NetworkModel, "snapshot">;
  readonly clock: Clock;
  readonly logger: Logger;
}

const RESTART_MS = 500;
const SETTLE_MS = 3_000;
const END_BOUND_MS = 2_000;
const POLL_MS = 20;
const DOWN: NameServerStatus = { running: false, addresses: [], failed: [] };

export class NameServer {
  readonly #options: NameServerOptions;
  /** Held open, since the engine's process may restart. */
  readonly #namespace: string | undefined;
  readonly #tasks = new Map<TaskId, TaskFacts>();
  #child: ChildProcess | undefined;
  #wanted = false;
  #restart: Timer | undefined;
  #complaint: Timer | undefined;
  #status: NameServerStatus = DOWN;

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

  /** The server runs on for a while, for an agent that restarts. */
  close(): void {
    this.#wanted = false;
    this.#restart?.cancel();
    this.#complaint?.cancel();
    if (this.#child?.connected === true) this.#child.disconnect();
    this.#status = DOWN;
  }

  #launch(): void {
    this.#spawn().catch((error: unknown) => {
      this.#options.logger.error({ err: messageOf(error) }, "the name server cannot be started");
    });
  }

  async #spawn(): Promise<void> {
    const { nodeId, model, logger } = this.#options;
    const namespace = this.#namespace;
    const inode = namespace === undefined ? namespaceInode("self") : statSync(namespace).ino;
    await endOthers(inode);
    if (!this.#wanted) return;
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
    child.on("message", (message) => this.#hear(message as FromNameServer));
    child.on("error", (error) =>
      logger.warn({ err: messageOf(error) }, "the name server's process failed"),
    );
    child.once("close", (code, signal) => this.#ended(child, signal ?? `exit code ${code}`));
    this.#status = { ...DOWN, running: true };
    this.apply({ ...model.snapshot(), peers: [] });
    for (const [taskId, facts] of this.#tasks) this.#send({ kind: "task", taskId, facts });
  }

  #ended(child: ChildProcess, why: string): void {
    if (this.#child !== child) return;
    this.#child = undefined;
    this.#status = DOWN;
    if (!this.#wanted) return;
    this.#options.logger.warn({ why }, "the name server exited, restarting it");
    this.#restart = this.#options.clock.after(RESTART_MS, () => this.#launch());
  }

  #hear(message: FromNameServer): void {
    const { logger, clock } = this.#options;
    if (message.kind === "warning") {
      logger.warn({}, message.message);
      return;
    }
    const { addresses, failed } = message;
    this.#status = { running: true, addresses, failed };
    this.#complaint?.cancel();
    if (failed.length === 0) return;
    // No warning while a bridge is just being made.
    this.#complaint = clock.after(SETTLE_MS, () => {
      logger.warn({ failed }, "the name server cannot listen at these addresses");
    });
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
async function endOthers(namespace: number | undefined): Promise<void> {
  const untilMs = performance.now() + END_BOUND_MS;
  let signal: NodeJS.Signals = "SIGTERM";
  for (;;) {
    const others = othersIn(namespace);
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
