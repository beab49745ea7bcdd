/**
 * The shim: the parent of all process tasks, so that they survive the agent. It logs their output,
 * records their exit, and ends when it has no tasks and no client.
 */
import "../../../../shared/node/close-inherited-files.ts";
import { once } from "node:events";
import { closeSync, constants, existsSync, openSync, rmSync, writeFileSync } from "node:fs";
import { Socket as NetSocket, type Socket } from "node:net";
import { constants as os } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { readOrEmpty } from "../../../../shared/node/optional-files.ts";
import { createServer } from "../../../../shared/node/owned/net.ts";
import { BRIEF, runProgramSync } from "../../../../shared/node/programs/run.ts";
import { type StartedProgram, startProgram } from "../../../../shared/node/programs/start.ts";
import {
  cgroupFolders,
  ensureCgroup,
  killCgroup,
  killTask,
  wasOomKilled,
} from "../cgroup-driver.ts";
import { type Launch, SETUP_FAILED, SIGNALLED, type StartedRecord } from "../launch.ts";
import { launchCommand, launchEnv, setupFiles } from "../launch-command.ts";
import {
  bootId,
  commandPid,
  killGroup,
  readDocument,
  sendSignal,
  startTicks,
  writeDocument,
} from "../task-folder-driver.ts";
import { TaskLogWriter } from "./log-writer-driver.ts";
import {
  isTaskFolderName,
  receive,
  type ShimMessage,
  type ShimRequest,
  SOCKET_NAME,
} from "./shim-protocol.ts";

/** For the output of children that outlive the process. */
const DRAIN_MS = 1_000;
const COMMAND_POLL_MS = 10;
const COMMAND_BOUND_MS = 20_000;
const MAX_ERROR_CHARACTERS = 1_000;
/** Lets a restarted agent connect again. */
const IDLE_MS = 10_000;

interface Kept {
  readonly launch: Launch;
  readonly pid: number;
}

class Shim {
  readonly #root: string;
  readonly #kept = new Map<string, Kept>();
  readonly #starting = new Map<string, Promise<void>>();
  readonly #agents = new Set<Socket>();
  #idle: NodeJS.Timeout | null = null;

  constructor(root: string) {
    this.#root = root;
    this.#maybeGo();
  }

  serve(socket: Socket): void {
    this.#agents.add(socket);
    this.#maybeGo();
    receive<ShimRequest>(socket, (request) => void this.#answer(socket, request));
    socket.on("close", () => {
      this.#agents.delete(socket);
      this.#maybeGo();
    });
  }

  async #answer(socket: Socket, request: ShimRequest): Promise<void> {
    const { id } = request;
    try {
      if (!isTaskFolderName(request.taskId)) throw new Error(`taskId: "${request.taskId}"`);
      await this.#obey(request);
      send(socket, { kind: "done", id });
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      send(socket, { kind: "failed", id, message });
    }
  }

  async #obey(request: ShimRequest): Promise<void> {
    switch (request.op) {
      case "start": {
        const underway = this.#starting.getOrInsertComputed(request.taskId, () =>
          this.#start(request),
        );
        return underway.finally(() => this.#starting.delete(request.taskId));
      }
      case "signal":
        await this.#underway(request.taskId);
        return this.#signal(request.taskId, request.signal);
      case "kill":
        await this.#underway(request.taskId);
        return this.#kill(request.taskId);
    }
  }

  /** Waits for a start that an earlier agent requested. */
  async #underway(taskId: string): Promise<void> {
    await this.#starting.get(taskId)?.catch(() => {});
  }

  async #start(request: ShimRequest & { op: "start" }): Promise<void> {
    const folder = join(this.#root, request.taskId);
    if ((await readDocument(folder, "state.json")) !== null) return;
    const launch = await readDocument(folder, "launch.json");
    if (launch === null) throw new Error(`task ${request.taskId} is not prepared`);
    const { taskId, limits } = launch;
    if (limits !== null) ensureCgroup(taskId, limits);
    const place = { folder, cgroups: limits === null ? [] : cgroupFolders(taskId) };
    for (const [name, text] of Object.entries(setupFiles(launch, place))) {
      writeFileSync(join(folder, name), text, { mode: 0o600 });
    }
    const words = launchCommand(launch, place);
    const writer = new TaskLogWriter(folder, launch.logMaxBytes);
    const outputs = openOutputs(folder);
    const child = startProgram(words, {
      isOwned: true,
      // The whole group can be killed, and no terminal reaches it.
      detached: true,
      cwd: folder,
      env: launchEnv(launch, request.env),
      stdio: ["ignore", outputs.stdout.write, outputs.stderr.write],
    });
    const startedMs = Date.now();
    try {
      await once(child, "spawn");
    } finally {
      closeSync(outputs.stdout.write);
      closeSync(outputs.stderr.write);
    }
    const pid = child.pid ?? 0;
    this.#kept.set(launch.taskId, { launch, pid });
    this.#follow(launch, child, writer, folder, outputs);
    const record: StartedRecord = {
      pid,
      startTicks: startTicks(pid) ?? "",
      bootId: bootId(),
      startedMs,
      ports: request.ports,
      cgroup: limits !== null,
      shim: { pid: process.pid, startTicks: startTicks(process.pid) ?? "" },
    };
    try {
      writeDocument(folder, "state.json", record);
    } catch (error) {
      // The task was removed.
      this.#kill(launch.taskId);
      throw error;
    }
    for (const agent of this.#agents) send(agent, { kind: "started", taskId: launch.taskId });
  }

  #follow(
    launch: Launch,
    child: StartedProgram,
    writer: TaskLogWriter,
    folder: string,
    outputs: Outputs,
  ): void {
    const readers = (["stdout", "stderr"] as const).map((name) => {
      const reader = outputs[name].reader;
      reader.on("data", (part: Buffer) => writer.write(name, part));
      const closed = new Promise<void>((resolve) => reader.once("close", () => resolve()));
      reader.on("error", () => reader.destroy());
      return { reader, closed };
    });
    child.on("exit", (code, signal) => {
      const finishedMs = Date.now();
      killGroup(child.pid);
      killCgroup(launch.taskId);
      const drain = setTimeout(() => {
        for (const { reader } of readers) reader.destroy();
      }, DRAIN_MS);
      void Promise.all(readers.map(({ closed }) => closed)).then(() => {
        clearTimeout(drain);
        writer.close();
        this.#kept.delete(launch.taskId);
        this.#record(launch, folder, exitCodeOf(code, signal), finishedMs);
        for (const agent of this.#agents) send(agent, { kind: "exited", taskId: launch.taskId });
        this.#maybeGo();
      });
    });
  }

  #record(launch: Launch, folder: string, exitCode: number, finishedMs: number): void {
    const oomKilled = wasOomKilled(launch.taskId);
    const error = exitCode === SETUP_FAILED ? setupError(folder) : "";
    if (existsSync(folder)) {
      writeDocument(folder, "exit.json", { exitCode, oomKilled, error, finishedMs });
    }
  }

  /** Waits until the command has started. */
  async #signal(taskId: string, signal: string): Promise<void> {
    const kept = this.#kept.get(taskId);
    if (kept === undefined) return;
    const number = signalNumber(signal);
    const untilMs = Date.now() + COMMAND_BOUND_MS;
    while (this.#kept.get(taskId) === kept) {
      const pid = commandPid(join(this.#root, taskId), kept.pid, kept.launch.namespaces);
      if (pid !== null) {
        sendSignal(pid, number);
        return;
      }
      if (Date.now() > untilMs) throw new Error(`the command of task ${taskId} was not found`);
      await sleep(COMMAND_POLL_MS);
    }
  }

  #kill(taskId: string): void {
    const kept = this.#kept.get(taskId);
    if (kept !== undefined) killTask(kept.launch, kept.pid);
  }

  #maybeGo(): void {
    if (this.#idle !== null) clearTimeout(this.#idle);
    this.#idle = null;
    if (this.#kept.size > 0 || this.#agents.size > 0) return;
    this.#idle = setTimeout(() => {
      rmSync(join(this.#root, SOCKET_NAME), { force: true });
      process.exit(0);
    }, IDLE_MS);
  }
}

interface Output {
  readonly reader: NetSocket;
  /** For the child; closed here after the start. */
  readonly write: number;
}

interface Outputs {
  readonly stdout: Output;
  readonly stderr: Output;
}

/** Node's own pipes are sockets, which programs can't open as /dev/stdout. Named pipes work. */
function openOutputs(folder: string): Outputs {
  const paths = [join(folder, "stdout"), join(folder, "stderr")] as const;
  const made = runProgramSync(["mkfifo", "-m", "666", ...paths], BRIEF);
  if (made.code !== 0) throw new Error(`mkfifo: ${made.stderr}`);
  const open = (path: string): Output => {
    const read = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const write = openSync(path, constants.O_WRONLY);
    rmSync(path);
    return { reader: new NetSocket({ fd: read, readable: true, writable: false }), write };
  };
  return { stdout: open(paths[0]), stderr: open(paths[1]) };
}

function send(socket: Socket, message: ShimMessage): void {
  if (socket.writable) socket.write(`${JSON.stringify(message)}\n`);
}

function exitCodeOf(code: number | null, signal: NodeJS.Signals | null): number {
  return code ?? SIGNALLED + (signal === null ? 0 : os.signals[signal]);
}

/** The task may have written to this file, too. */
function setupError(folder: string): string {
  return readOrEmpty(join(folder, "error")).trim().slice(-MAX_ERROR_CHARACTERS);
}

/** Accepts `SIGTERM`, `TERM` and `15`. */
function signalNumber(name: string): number {
  if (/^\d+$/.test(name)) return Number(name);
  const full = name.toUpperCase().startsWith("SIG")
    ? name.toUpperCase()
    : `SIG${name.toUpperCase()}`;
  const number = Object.entries(os.signals).find(([known]) => known === full)?.[1];
  if (number === undefined) throw new Error(`StopSignal: "${name}" is not a signal on this system`);
  return number;
}

function main(): void {
  const root = process.argv[2];
  if (root === undefined) throw new Error("usage: shim FOLDER");
  // A socket's path is limited to 107 bytes.
  process.chdir(root);
  const shim = new Shim(root);
  rmSync(SOCKET_NAME, { force: true });
  process.on("SIGHUP", () => {});
  process.on("SIGINT", () => {});
  try {
    // The kernel should kill the shim last. Tasks get their own score.
    writeFileSync("/proc/self/oom_score_adj", "-900");
  } catch {
    // Not root.
  }
  const server = createServer((socket) => shim.serve(socket));
  server.listen(SOCKET_NAME);
}

main();
