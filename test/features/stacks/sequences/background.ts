/** A command that runs on a host while the test goes on. It ends with the host at the latest. */
import { type ChildProcess, spawn } from "node:child_process";
import { type CommandResult, SKEP } from "../../../lib/cluster.ts";
import { commandPid } from "../../../lib/command-pid.ts";
import type { Host } from "../../../lib/hosts.ts";
import { eventually } from "../../../lib/wait.ts";

const PRINT_MS = 60_000;
/** Longer than `skep up` waits, because its own error says what is missing. */
const LONGEST_MS = 420_000;

export class Background {
  /** For `ok` and `refused`. After a signal the code is -1. */
  readonly ended: Promise<CommandResult>;
  /** Resolves at the end if the command prints nothing. */
  readonly firstOutput: Promise<unknown>;
  readonly #child: ChildProcess;
  #output = "";

  /** @param enter the command prefix of a host or a laptop */
  constructor(
    enter: readonly string[],
    folder: string,
    words: readonly string[],
    limitMs = LONGEST_MS,
  ) {
    const [nsenter = "", ...args] = [...enter, "env", "-C", folder, ...words];
    const child = spawn(nsenter, args, { stdio: ["ignore", "pipe", "pipe"] });
    this.#child = child;
    const texts = { stdout: "", stderr: "" };
    for (const stream of ["stdout", "stderr"] as const) {
      child[stream].setEncoding("utf8").on("data", (chunk: string) => {
        texts[stream] += chunk;
        this.#output += chunk;
      });
    }
    this.firstOutput = new Promise((resolve) => {
      for (const stream of [child.stdout, child.stderr]) stream.once("data", resolve);
      child.once("exit", resolve);
    });
    const timer = setTimeout(() => this.#signal("SIGKILL"), limitMs).unref();
    this.ended = new Promise((resolve, reject) => {
      child.on("error", reject).on("close", (code) => {
        clearTimeout(timer);
        resolve({ code: code ?? -1, ...texts });
      });
    });
  }

  /** What it has printed so far, on both streams. */
  get output(): string {
    return this.#output;
  }

  get isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** Waits until the output matches. */
  async printed(pattern: RegExp, timeoutMs = PRINT_MS): Promise<void> {
    await eventually(`the command prints ${pattern}`, timeoutMs, async () => {
      if (pattern.test(this.#output)) return true;
      throw new Error(`it has printed:\n${this.#output}`);
    });
  }

  /** Signals only the command itself. Resolves when its children have closed the output too. */
  kill(signal: NodeJS.Signals = "SIGKILL"): Promise<CommandResult> {
    this.#signal(signal);
    return this.ended;
  }

  #signal(signal: NodeJS.Signals): void {
    const { pid } = this.#child;
    if (pid === undefined || !this.isRunning) return;
    try {
      process.kill(commandPid(pid), signal);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error; // it has just ended
    }
  }
}

/** Starts the current `skep` in a folder of a manager, as an admin. */
export function startSkep(host: Host, folder: string, ...args: readonly string[]): Background {
  return new Background(host.enter, folder, [process.execPath, SKEP, "-H", host.host, ...args]);
}
