/** Runs commands beside process tasks, as `docker exec` does in containers. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { constants } from "node:os";
import { BRIEF, outputOf } from "../../shared/node/programs/run.ts";
import { type StartedProgram, startProgram } from "../../shared/node/programs/start.ts";
import {
  boolean,
  conform,
  list,
  object,
  refuse,
  type Shape,
  string,
} from "../../shared/util/document.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import { SIGNALLED } from "../runtime/process/launch.ts";
import { besideCommand, launchEnv } from "../runtime/process/launch-command.ts";
import type { RunningTask } from "../runtime/process/probe-driver.ts";
import { quote } from "../runtime/process/shell-words.ts";
import {
  childrenOf,
  isSetUp,
  namespaceInit,
  statFields,
} from "../runtime/process/task-folder-driver.ts";

const EXEC_CONFIG: Shape<ExecConfig> = object({
  Cmd: list(string),
  DetachKeys: string,
  Env: list(string),
  Privileged: boolean,
  Tty: boolean,
  User: string,
  WorkingDir: string,
});

export interface ExecConfig {
  readonly Cmd?: readonly string[];
  readonly DetachKeys?: string;
  /** `NAME=value` */
  readonly Env?: readonly string[];
  readonly Privileged?: boolean;
  readonly Tty?: boolean;
  readonly User?: string;
  readonly WorkingDir?: string;
}

export type Command = StartedProgram<["pipe", "pipe", "pipe"]>;

export interface ExecSession {
  readonly id: string;
  readonly taskId: TaskId;
  readonly config: ExecConfig;
  /**
   * Undefined until the start, and 0 if that fails. A session outlives its command, so it does not
   * hold the child, whose listeners hold the client's connection and its buffers.
   */
  pid: number | undefined;
  exitCode: number | null;
}

const MAX_SESSIONS = 1_000;
/** For clients that ask for the exit code. */
const KEEP_MS = 300_000;

export class ExecSessions {
  readonly #sessions = new Map<string, ExecSession>();

  create(taskId: TaskId, document: unknown): ExecSession {
    const config = conform(document, EXEC_CONFIG, "");
    if ((config.Cmd ?? []).length === 0) refuse("Cmd", "No exec command specified");
    if (config.Privileged) refuse("Privileged", "a process task has no privileged commands");
    if (config.User) refuse("User", `${config.User}: a command runs as its task's user`);
    this.#dropOldest();
    if (this.#sessions.size >= MAX_SESSIONS) {
      throw new ClusterError("RESOURCE_EXHAUSTED", `more than ${MAX_SESSIONS} exec sessions`);
    }
    const id = randomBytes(32).toString("hex");
    const session: ExecSession = { id, taskId, config, pid: undefined, exitCode: null };
    this.#sessions.set(id, session);
    this.#forgetLater(session);
    return session;
  }

  find(taskId: TaskId, id: string): ExecSession {
    const session = this.#sessions.get(id);
    if (session?.taskId === taskId) return session;
    throw new ClusterError("NOT_FOUND", `No such exec instance: ${id}`);
  }

  /** Resolves when the command runs. Its shell reports a command that does not exist. */
  async start(session: ExecSession, task: RunningTask): Promise<Command> {
    if (session.pid !== undefined) {
      throw new ClusterError("ALREADY_EXISTS", `exec ${session.id} has already been started`);
    }
    const child = spawnBeside(task, session.config);
    session.pid = child.pid ?? 0;
    child.once("close", (code, signal) => {
      session.exitCode = code ?? (signal === null ? -1 : SIGNALLED + constants.signals[signal]);
      this.#forgetLater(session);
    });
    await once(child, "spawn");
    return child;
  }

  /** Drops the oldest ended session if there are too many. */
  #dropOldest(): void {
    if (this.#sessions.size < MAX_SESSIONS) return;
    const oldest = [...this.#sessions.values()].find(({ exitCode }) => exitCode !== null);
    if (oldest !== undefined) this.#sessions.delete(oldest.id);
  }

  #forgetLater(session: ExecSession): void {
    const forget = (): void => {
      const isRunning = session.pid !== undefined && session.exitCode === null;
      if (!isRunning) this.#sessions.delete(session.id);
    };
    setTimeout(forget, KEEP_MS).unref();
  }
}

export function spawnBeside(
  { launch, started, place, env }: RunningTask,
  config: ExecConfig,
): Command {
  const init = launch.namespaces ? namespaceInit(started.pid) : null;
  if (launch.namespaces && (init === null || !isSetUp(place.folder))) {
    throw new ClusterError("FAILED_PRECONDITION", "the task is still starting: please try again");
  }
  const asked = (config.Env ?? []).map((pair): [string, string] => {
    const equals = pair.indexOf("=");
    return equals < 0 ? [pair, ""] : [pair.slice(0, equals), pair.slice(equals + 1)];
  });
  const terminal = config.Tty ? { TERM: "xterm" } : {};
  const own = {
    ...launch,
    dir: config.WorkingDir || launch.dir,
    env: { ...launch.env, ...terminal, ...Object.fromEntries(asked) },
  };
  const argv = config.Cmd ?? [];
  // script(1) gives the command a terminal.
  const inTerminal = ["/usr/bin/script", "-qefc", argv.map(quote).join(" "), "/dev/null"];
  const run = config.Tty ? inTerminal : argv;
  return startProgram(besideCommand(own, place, init, run), {
    stdio: ["pipe", "pipe", "pipe"],
    cwd: "/",
    detached: true,
    env: launchEnv(own, env),
    runsAs: "task",
    isOwned: true,
  });
}

/** Sets the size of the terminal that script(1) has opened. */
export async function resizeTerminal(
  session: ExecSession,
  rows: number,
  columns: number,
): Promise<void> {
  const pid = session.pid ? processWithTerminal(session.pid) : undefined;
  if (pid === undefined) {
    throw new ClusterError("FAILED_PRECONDITION", "the command has no terminal yet");
  }
  const size = ["rows", String(rows), "cols", String(columns)];
  await outputOf(["stty", "-F", `/proc/${pid}/fd/0`, ...size], BRIEF);
}

function processWithTerminal(pid: number): number | undefined {
  for (const child of childrenOf(pid)) {
    // The fifth field after the name is the terminal's device number.
    const found = (statFields(child)?.[4] ?? "0") === "0" ? processWithTerminal(child) : child;
    if (found !== undefined) return found;
  }
  return undefined;
}
