/**
 * Serves Docker's container calls for one process task, over a manager's connection. On nodes with
 * an engine, the engine answers them.
 */

import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex, Writable } from "node:stream";
import { isBefore, splitTarget, type VersionedPath } from "../../shared/domain/api/docker-api.ts";
import { untilClosed } from "../../shared/node/abort-with.ts";
import { encodeFrame, encodeLine } from "../../shared/node/docker-frames.ts";
import {
  booleanOf,
  type LogRequest,
  logRequestOf,
  refuse,
} from "../../shared/node/docker-query.ts";
import { createServer } from "../../shared/node/owned/http.ts";
import { whenClosed } from "../../shared/node/owned/when-closed.ts";
import { refuseUpgrade } from "../../shared/node/refuse-upgrade.ts";
import { ClusterError, refusalOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { containerCallOf } from "../engine/container-calls.ts";
import {
  HTTP_LIMITS,
  readDocument,
  sendEmpty,
  sendJson,
  sendRefusal,
} from "../http/messages-driver.ts";
import { forwardToPort } from "../http/task-port/forward-driver.ts";
import { readUpgradeBody } from "../http/upgrade-body-driver.ts";
import type { RunningTask } from "../runtime/process/probe-driver.ts";
import type { ProcessRuntime } from "../runtime/process/process-driver.ts";
import type { Observed } from "../runtime/runtime.ts";
import type { ServedTask } from "../session/task-streams.ts";
import { readFiles, statPath, writeFiles } from "./container-files.ts";
import { describeProcess } from "./describe-process.ts";
import { DetachKeys } from "./detach-keys.ts";
import { type Command, type ExecSession, ExecSessions, resizeTerminal } from "./exec-driver.ts";
import { processList } from "./process-list-driver.ts";
import { statsOf } from "./stats-driver.ts";

interface Call {
  readonly task: ServedTask;
  /** Empty for calls on the task itself. */
  readonly exec: string;
  readonly action: string;
  readonly incoming: IncomingMessage;
  readonly target: VersionedPath;
  readonly query: URLSearchParams;
  readonly signal: AbortSignal;
}

interface StartedExec {
  readonly child: Command;
  readonly keys: DetachKeys;
  readonly tty: boolean;
}

type Answer = (call: Call, response: ServerResponse) => Promise<void>;

const DEFAULT_STOP_MS = 10_000;
const WAIT_MS = 500;

export class ProcessApi {
  readonly #runtime: ProcessRuntime;
  readonly #logger: Logger;
  readonly #sessions = new ExecSessions();
  readonly #answers: Readonly<Record<string, Answer>> = {
    "GET json": async (call, response) => sendJson(response, await this.#describe(call)),
    "GET top": async ({ task, query }, response) => {
      const { started } = await this.#running(task);
      sendJson(response, await processList(started.pid, query.get("ps_args") || "-ef"));
    },
    "GET stats": (call, response) => this.#stats(call, response),
    "GET logs": (call, response) => this.#logs(call, response, logRequestOf(call.query)),
    "POST wait": async ({ task, signal }, response) => {
      response.writeHead(200, { "Content-Type": "application/json" });
      response.flushHeaders();
      const { exitCode, error } = await this.#exitOf(task, signal);
      const told = error === "" ? {} : { Error: { Message: error } };
      response.end(`${JSON.stringify({ StatusCode: exitCode, ...told })}\n`);
    },
    "POST kill": async ({ task, query }, response) => {
      await this.#running(task);
      await this.#runtime.signal(task.id, query.get("signal") || "SIGKILL");
      sendEmpty(response, 204);
    },
    "POST stop": async ({ task, query, signal }, response) => {
      const seconds = Number(query.get("t") ?? Number.NaN);
      const graceMs = Number.isFinite(seconds) && seconds >= 0 ? seconds * 1000 : DEFAULT_STOP_MS;
      await this.#runtime.stop(task.id, query.get("signal") ?? "", graceMs, signal);
      sendEmpty(response, 204);
    },
    "POST exec": async ({ task, incoming }, response) => {
      await this.#running(task);
      const { document } = await readDocument(incoming);
      sendJson(response, { Id: this.#sessions.create(task.id, document).id }, 201);
    },
    "HEAD archive": async ({ task, query }, response) => {
      const stat = await statPath(await this.#running(task), pathIn(query));
      response.writeHead(200, { "X-Docker-Container-Path-Stat": stat }).end();
    },
    "GET archive": async ({ task, query }, response) => {
      const [running, path] = [await this.#running(task), pathIn(query)];
      const stat = await statPath(running, path);
      const headers = { "Content-Type": "application/x-tar", "X-Docker-Container-Path-Stat": stat };
      response.writeHead(200, headers);
      await readFiles(running, path, response);
    },
    "PUT archive": async ({ task, query, incoming }, response) => {
      await writeFiles(await this.#running(task), pathIn(query), incoming);
      sendEmpty(response);
    },
  };
  readonly #execAnswers: Readonly<Record<string, Answer>> = {
    "GET json": async ({ task, exec }, response) => {
      sendJson(response, describeExec(this.#sessions.find(task.id, exec)));
    },
    "POST resize": async ({ task, exec, query }, response) => {
      const [rows, columns] = [sizeOf(query, "h"), sizeOf(query, "w")];
      await resizeTerminal(this.#sessions.find(task.id, exec), rows, columns);
      sendEmpty(response);
    },
    "POST start": async (call, response) => {
      await readDocument(call.incoming);
      const { child } = await this.#startExec(call);
      // Only upgraded connections carry input and output.
      child.stdin.end();
      child.stdout.resume();
      child.stderr.resume();
      sendEmpty(response);
    },
  };

  constructor(runtime: ProcessRuntime, logger: Logger) {
    this.#runtime = runtime;
    this.#logger = logger;
  }

  serve(connection: Duplex, task: ServedTask): void {
    const server = createServer(HTTP_LIMITS, (incoming, response) => {
      this.#handle(task, incoming, response).catch((error: unknown) => {
        this.#logger.warn({ error: refusalOf(error).message }, "a response was interrupted");
        response.destroy();
      });
    });
    server.on("upgrade", (incoming: IncomingMessage, socket: Duplex, head: Buffer) => {
      this.#upgrade(task, incoming, socket, head).catch((error: unknown) => {
        refuseUpgrade(socket, refusalOf(error));
      });
    });
    server.emit("connection", connection);
  }

  async #handle(
    task: ServedTask,
    incoming: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const gone = untilClosed(response, "the client");
    try {
      const call = callOf(task, incoming, gone);
      const answers = call.exec === "" ? this.#answers : this.#execAnswers;
      const answer = answers[`${incoming.method} ${call.action}`];
      if (answer === undefined) throw unsupported(call);
      await answer(call, response);
    } catch (error) {
      if (gone.aborted) return;
      if (response.headersSent) throw error;
      await sendRefusal(incoming, response, refusalOf(error));
    }
  }

  async #upgrade(
    task: ServedTask,
    incoming: IncomingMessage,
    socket: Duplex,
    head: Buffer,
  ): Promise<void> {
    const gone = untilClosed(socket, "the client");
    const call = callOf(task, incoming, gone);
    if (call.action === "forward") {
      await this.#running(task);
      return forwardToPort(incoming, socket, head, undefined);
    }
    await readUpgradeBody(incoming);
    if (call.exec !== "" && call.action === "start") {
      const session = await this.#startExec(call);
      acceptUpgrade(call, socket, session.tty);
      if (head.length > 0) socket.unshift(head);
      connectExec(socket, session);
      return;
    }
    if (call.exec !== "" || call.action !== "attach") throw unsupported(call);
    const running = await this.#running(task);
    acceptUpgrade(call, socket, false);
    socket.resume(); // a process task has no input
    await this.#copyLog(call, socket, attachRequestOf(call.query, running));
    socket.end();
  }

  async #startExec(call: Call): Promise<StartedExec> {
    const session = this.#sessions.find(call.task.id, call.exec);
    const keys = new DetachKeys(session.config.DetachKeys ?? "");
    const child = await this.#sessions.start(session, await this.#running(call.task));
    return { child, keys, tty: session.config.Tty ?? false };
  }

  async #running({ id }: ServedTask): Promise<RunningTask> {
    const task = await this.#runtime.running(id);
    if (task !== undefined) return task;
    throw new ClusterError("ABORTED", `task ${id} is not running`);
  }

  async #observe({ id }: ServedTask): Promise<Observed> {
    const observed = await this.#runtime.inspect(id);
    if (observed !== undefined) return observed;
    throw new ClusterError("NOT_FOUND", `No such container: ${id}`);
  }

  async #describe({ task }: Call): Promise<object> {
    const observed = await this.#observe(task);
    const records = await this.#runtime.read(task.id);
    if (records === null) throw new ClusterError("NOT_FOUND", `No such container: ${task.id}`);
    const probe = this.#runtime.decisiveProbe(task.id);
    return describeProcess({ name: task.name, observed, records, probe });
  }

  async #exitOf(task: ServedTask, signal: AbortSignal): Promise<Observed> {
    for (;;) {
      const observed = await this.#observe(task);
      if (observed.state === "exited") return observed;
      await this.#runtime.nextExit(task.id, WAIT_MS);
      signal.throwIfAborted();
    }
  }

  async #stats({ task, query, signal }: Call, response: ServerResponse): Promise<void> {
    const { containerId } = await this.#observe(task);
    response.writeHead(200, { "Content-Type": "application/json" });
    const once = query.has("stream") && !booleanOf(query, "stream");
    const shown = { name: task.name, containerId, once };
    const usage = async () => (await this.#runtime.usage([task.id]))[0];
    for await (const stats of statsOf(shown, usage, signal)) {
      response.write(`${JSON.stringify(stats)}\n`);
    }
    response.end();
  }

  async #logs(call: Call, response: ServerResponse, request: LogRequest): Promise<void> {
    await this.#observe(call.task);
    response.writeHead(200, { "Content-Type": contentType(call, false) });
    response.flushHeaders();
    await this.#copyLog(call, response, request);
    response.end();
  }

  async #copyLog({ task, query, signal }: Call, to: Writable, request: LogRequest): Promise<void> {
    const format = { multiplexed: true, timestamps: booleanOf(query, "timestamps") };
    for await (const line of this.#runtime.logs(task.id, request, signal)) {
      if (!to.write(encodeLine(line, format))) {
        // Rejects when the client leaves. Its listeners end with each wait.
        await once(to, "drain", { signal }).catch(() => {});
      }
      if (signal.aborted) return;
    }
  }
}

/** A client that detaches or leaves does not end the command. */
function connectExec(socket: Duplex, { child, keys, tty }: StartedExec): void {
  let isDetached = false;
  const endInput = (): void => {
    // A shell would end with its input.
    if (!isDetached) child.stdin.end();
  };
  if (tty) {
    socket.on("data", (typed: Buffer) => {
      const { input, detached } = keys.take(typed);
      child.stdin.write(input);
      if (!detached) return;
      isDetached = true;
      socket.end();
    });
    socket.once("end", endInput);
    // It was paused behind the request's body, which a "data" listener does not undo.
    socket.resume();
  } else socket.pipe(child.stdin);
  for (const stream of ["stdout", "stderr"] as const) {
    child[stream].on("data", (part: Buffer) => {
      if (!socket.writable || socket.write(tty ? part : encodeFrame(stream, part))) return;
      child[stream].pause();
      socket.once("drain", () => child[stream].resume());
    });
  }
  whenClosed(socket, () => {
    // A connection that breaks off has no "end".
    endInput();
    child.stdout.resume();
    child.stderr.resume();
  });
  // Without a reader, the client's end would never be seen.
  child.stdin.once("close", () => socket.resume());
  child.once("close", () => socket.end());
}

function callOf(task: ServedTask, incoming: IncomingMessage, signal: AbortSignal): Call {
  const target = splitTarget(incoming.url ?? "/");
  const call = containerCallOf(target.path);
  if (call === undefined) {
    throw new ClusterError("PERMISSION_DENIED", `${target.path}: expected a call on a container`);
  }
  const exec = call.kind === "exec" ? call.id : "";
  const query = new URLSearchParams(target.query);
  return { task, exec, action: call.action, incoming, target, query, signal };
}

function unsupported({ action, incoming }: Call): ClusterError {
  const words = `${incoming.method} ${action}: a task that runs as a process has no such call`;
  return new ClusterError("UNIMPLEMENTED", words);
}

/** From now on, unless the client asks for the log as well. */
function attachRequestOf(query: URLSearchParams, { started }: RunningTask): LogRequest {
  const tail = booleanOf(query, "logs") ? -1 : 0;
  const streams = { stdout: booleanOf(query, "stdout"), stderr: booleanOf(query, "stderr") };
  return { ...streams, follow: true, tail, sinceMs: started.startedMs, untilMs: 0 };
}

function pathIn(query: URLSearchParams): string {
  const path = query.get("path") ?? "";
  if (path === "") refuse("path", "expected a path in the container");
  return path.startsWith("/") ? path : `/${path}`;
}

function sizeOf(query: URLSearchParams, name: string): number {
  const size = Number(query.get(name));
  if (Number.isInteger(size) && size >= 0 && size < 65_536) return size;
  return refuse(name, `${query.get(name)}: expected a number of characters below 65536`);
}

function describeExec({ id, config, pid, exitCode, taskId }: ExecSession): object {
  const [entrypoint = "", ...args] = config.Cmd ?? [];
  return {
    ID: id,
    Running: pid !== undefined && exitCode === null,
    ExitCode: exitCode,
    ProcessConfig: { tty: config.Tty ?? false, entrypoint, arguments: args, privileged: false },
    OpenStdin: true,
    OpenStdout: true,
    OpenStderr: true,
    CanRemove: false,
    ContainerID: `process-${taskId}`,
    Pid: pid ?? 0,
  };
}

function contentType({ target: { version } }: Call, tty: boolean): string {
  const isNew = version === undefined || !isBefore(version, "1.42");
  return `application/vnd.docker.${isNew && !tty ? "multiplexed" : "raw"}-stream`;
}

function acceptUpgrade(call: Call, socket: Duplex, tty: boolean): void {
  const upgrade = call.incoming.headers.upgrade ?? "tcp";
  socket.write(
    `HTTP/1.1 101 UPGRADED\r\nContent-Type: ${contentType(call, tty)}\r\n` +
      `Connection: Upgrade\r\nUpgrade: ${upgrade}\r\n\r\n`,
  );
}
