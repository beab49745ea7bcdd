/** Keeps a name server running in the network host's namespace, and keeps it up to date. */

import { openSync, statSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import type { Loop } from "../../shared/domain/nodes/failing-loop.ts";
import { clearFailures, noteFailure } from "../../shared/node/loop-health.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { KernelAccess } from "../network/choose-network-driver.ts";
import type { NetworkModel, NetworkUpdate } from "../network/model.ts";
import { namespaceInode } from "../network/network-namespace-driver.ts";
import { type ChildEvents, Supervisor } from "../supervisor/supervisor-loop.ts";
import type { BlockedHostLog } from "./blocked-hosts.ts";
import type { NameServerStatus } from "./findings.ts";
import type { FromNameServer, TaskFacts } from "./name-server-protocol.ts";
import { endNameServers, NameServerProcess, STOP_GRACE_MS } from "./process-driver.ts";

export interface NameServerOptions {
  readonly kernel: Pick<KernelAccess, "namespace" | "leadQueries" | "hints">;
  readonly nodeId: NodeId;
  readonly model: Pick<NetworkModel, "snapshot">;
  readonly blocked: Pick<BlockedHostLog, "note">;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** An earlier server may still answer, and the node's probes tell if none does. */
const SERVING: Loop = { name: "running the name server" };
/** A server that has missed this many checks in a row is stopped or hangs. */
const MAX_UNANSWERED_PINGS = 2;
const RESTART_MS = 500;
/** The pause is longer after a failed start, because an immediate retry would hardly succeed. */
const RETRY_MS = 5_000;
/** The previous server gets this long to finish the queries that it has forwarded. */
const LAST_ANSWERS_MS = 5_000;

export class NameServer {
  readonly #options: NameServerOptions;
  /** The file of the engine's namespace. It is held open, since the engine may restart. */
  readonly #namespace: string | undefined;
  readonly #supervisor: Supervisor<NameServerProcess, string>;
  readonly #tasks = new Map<TaskId, TaskFacts>();
  #wanted = false;
  #failing = "";

  constructor(options: NameServerOptions) {
    this.#options = options;
    const { kernel, clock, logger } = options;
    const { pid } = kernel.namespace;
    this.#namespace =
      pid === undefined
        ? undefined
        : `/proc/${process.pid}/fd/${openSync(`/proc/${pid}/ns/net`, "r")}`;
    this.#supervisor = new Supervisor({
      clock,
      restartDelayMs: () => (this.#failing === "" ? RESTART_MS : RETRY_MS),
      onExit: (why, delayMs) => {
        if (delayMs === undefined || this.#failing !== "") return;
        logger.warn({ why }, "the name server exited, restarting it");
      },
    });
  }

  /** The status is undefined unless this agent is the one that runs the name server. */
  get status(): NameServerStatus | undefined {
    if (!this.#wanted) return undefined;
    return { running: this.#supervisor.phase === "up", failing: this.#failing };
  }

  /** Starts a server, which replaces that of another agent. */
  start(): void {
    if (this.#wanted) return;
    this.#wanted = true;
    this.#failing = "";
    const onFailure = (error: unknown): string => {
      this.#logFailure(error);
      this.#failing = messageOf(error);
      return this.#failing;
    };
    try {
      this.#supervisor.keep((events) => this.#launch(events), onFailure);
    } catch (error) {
      onFailure(error);
    }
  }

  /** Replaces a server that hangs. Unless the server answers, the node's probes try the names. */
  check(): void {
    if (!this.#wanted) return;
    const { kernel, logger } = this.#options;
    const server = this.#supervisor.phase === "up" ? this.#supervisor.child : undefined;
    const unanswered = server?.ping();
    if (unanswered === 0) {
      clearFailures(SERVING);
      return;
    }
    noteFailure(SERVING, this.#failing || "it does not answer");
    kernel.hints.add("names");
    if (unanswered !== MAX_UNANSWERED_PINGS) return;
    logger.warn({}, "the name server does not answer, killing it");
    server?.kill();
  }

  apply(update: NetworkUpdate): void {
    this.#supervisor.child?.send({ kind: "update", update });
  }

  /** Adds to what the server knows of the task. */
  tell(taskId: TaskId, more: TaskFacts): void {
    const facts = { ...this.#tasks.get(taskId), ...more };
    this.#tasks.set(taskId, facts);
    this.#supervisor.child?.send({ kind: "task", taskId, facts });
  }

  gone(taskId: TaskId): void {
    this.#tasks.delete(taskId);
    this.#supervisor.child?.send({ kind: "gone", taskId });
  }

  stop(): Promise<void> {
    this.#wanted = false;
    return this.#supervisor.stop(STOP_GRACE_MS);
  }

  /** Leaves the server running, for the containers that outlive this agent. */
  release(): void {
    this.#wanted = false;
    this.#supervisor.release()?.disconnect();
  }

  #launch(events: ChildEvents<string>): NameServerProcess {
    const { nodeId, model, logger } = this.#options;
    const onMessage = (message: FromNameServer): void => this.#hear(message);
    const options = { nodeId, namespace: this.#namespace, logger, onMessage };
    const server = new NameServerProcess(options, events);
    server.send({ kind: "update", update: { ...model.snapshot(), peers: [] } });
    for (const [taskId, facts] of this.#tasks) server.send({ kind: "task", taskId, facts });
    this.#takeOver(server).catch((error: unknown) => this.#logFailure(error));
    return server;
  }

  /**
   * Directs queries to the new server, and then ends the previous one, which answers until then.
   */
  async #takeOver(server: NameServerProcess): Promise<void> {
    const { device } = server;
    await this.#options.kernel.leadQueries({ device, onLost: () => server.askToStop() });
    if ((await device) === "") return;
    await pause(LAST_ANSWERS_MS, undefined, { ref: false });
    if (!this.#wanted || this.#supervisor.child !== server) return;
    const namespace = this.#namespace;
    const inode = namespace === undefined ? namespaceInode("self") : statSync(namespace).ino;
    await endNameServers(inode, server.pid);
  }

  #hear(message: FromNameServer): void {
    const { logger } = this.#options;
    if (message.kind === "pong") return;
    if (message.kind === "blocked") {
      this.#options.blocked.note(message.previewId, message.name);
      return;
    }
    if (message.kind === "warning") {
      logger.warn({}, message.message);
      return;
    }
    const failing = message.kind === "failed" ? message.reason : "";
    if (failing !== "" && failing !== this.#failing) {
      logger.error({ err: failing }, "the name server cannot open its sockets");
    }
    this.#failing = failing;
  }

  #logFailure(error: unknown): void {
    if (!this.#wanted) return;
    this.#options.logger.error({ err: messageOf(error) }, "the name server cannot be started");
  }
}
