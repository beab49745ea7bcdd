/** Runs programs in a sandbox (sandbox-command.ts), and checks that this machine can. */
import type { Duplex, Readable, Writable } from "node:stream";
import { text } from "node:stream/consumers";
import { outputOf } from "../../../../shared/node/programs/run.ts";
import { startProgram } from "../../../../shared/node/programs/start.ts";
import { childrenOf, sendSignal } from "../../../runtime/process/task-folder-driver.ts";
import { refusal } from "../../../volumes/volume-store-driver.ts";
import { OLDEST_RSYNC, type Outcome, parseVersion } from "./rsync-command.ts";
import {
  type Access,
  listFilesCommand,
  MOVE,
  type Purpose,
  parseFiles,
  type SandboxHost,
  type SandboxPlan,
  sandboxCommand,
} from "./sandbox-command.ts";

export interface Confined {
  readonly pid: number | undefined;
  readonly stdin: Writable;
  readonly stdout: Readable;
  /** The program's descriptor 3. */
  readonly socket: Duplex;
  /** Resolves when every process of the sandbox has ended and `stdout` is read. Never rejects. */
  readonly ended: Promise<Outcome>;
  kill(): void;
}

const SYSTEM_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
/** A shell ends with this code after a SIGKILL has ended its command. */
const KILLED = 128 + 9;
const MAX_ERROR_LINES = 20;
const MAX_LINE_LENGTH = 10_000;

/** The programs' messages are parsed, and names are bytes in any encoding. */
function environment(): NodeJS.ProcessEnv {
  return { PATH: [process.env["PATH"], SYSTEM_PATH].filter(Boolean).join(":"), LC_ALL: "C" };
}

export class Sandbox {
  readonly host: SandboxHost;
  readonly rsyncVersion: number;
  readonly #files: readonly string[];

  private constructor(host: SandboxHost, files: readonly string[], rsyncVersion: number) {
    this.host = host;
    this.rsyncVersion = rsyncVersion;
    this.#files = files;
  }

  /**
   * Finds the programs and tries a sandbox, or throws what this machine lacks.
   *
   * @param hostPath any folder of the host, which the trial does not read
   */
  static async open(
    host: SandboxHost,
    hostPath: string,
    signal: AbortSignal,
    purpose: Purpose = MOVE,
  ): Promise<Sandbox> {
    const stdout = await outputOf(listFilesCommand(host, purpose), { env: environment(), signal });
    const { files, missing } = parseFiles(stdout);
    const where = host.isInContainer ? " on the host, outside skepd's container" : "";
    if (missing.length > 0) {
      const names = missing.join(", ");
      throw refusal(
        `${purpose.title} needs ${names}, which this node lacks. Install ${names}${where}`,
      );
    }
    const trial = new Sandbox(host, files, 0).run(hostPath, "read", ["rsync", "--version"], signal);
    const [version, { code, errors }] = await Promise.all([text(trial.stdout), trial.ended]);
    signal.throwIfAborted();
    if (code !== 0) {
      const needs = host.isRoot ? "namespaces and mounts" : "root, or user namespaces";
      throw refusal(`skepd can't confine rsync, for which it needs ${needs}: ${errors.join("; ")}`);
    }
    if (parseVersion(version) < OLDEST_RSYNC) {
      const [found] = version.split("\n");
      throw refusal(`${purpose.title} needs rsync 3.2 or later${where}, and found "${found}"`);
    }
    return new Sandbox(host, files, parseVersion(version));
  }

  /** @param isHarmless picks the lines of the error output that the outcome only counts */
  run(
    place: string | Pick<SandboxPlan, "hostPath" | "sourcePath">,
    access: Access,
    command: readonly string[],
    signal: AbortSignal,
    isHarmless: (line: string) => boolean = () => false,
  ): Confined {
    const folders = typeof place === "string" ? { hostPath: place } : place;
    const plan = { ...this.host, ...folders, files: this.#files, access };
    const child = startProgram(sandboxCommand(plan, command), {
      env: environment(),
      cwd: "/",
      // A signal to its own process group would otherwise reach skepd.
      detached: true,
      stdio: ["pipe", "pipe", "pipe", "pipe"],
      runsAs: "bulk",
      isOwned: true,
    });
    const socket = child.stdio[3] as Duplex;
    let wasEnded = false;
    const kill = (): void => {
      if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
      wasEnded = true;
      // `unshare` ends after the namespace's first process, and that one after all others.
      const [first] = childrenOf(child.pid);
      sendSignal(first ?? child.pid, "SIGKILL");
      child.stdout.destroy();
    };
    const errors = new ErrorLines(isHarmless);
    child.stderr.setEncoding("utf8").on("data", (part: string) => errors.add(part));
    child.on("error", ({ message }) => errors.add(`${message}\n`));
    // The child's "close" waits for each pipe.
    child.once("exit", () => socket.destroy());
    const ended = new Promise<Outcome>((resolve) =>
      child.once("close", (code) => {
        signal.removeEventListener("abort", kill);
        errors.add("\n");
        const isKilled = !wasEnded && (code === KILLED || child.signalCode === "SIGKILL");
        const outcome = { code: code ?? -1, errors: errors.lines, harmless: errors.harmless };
        resolve({ ...outcome, ...(isKilled && { isKilled }) });
      }),
    );
    if (signal.aborted) kill();
    signal.addEventListener("abort", kill, { once: true });
    return { pid: child.pid, stdin: child.stdin, stdout: child.stdout, socket, ended, kill };
  }
}

/** Keeps the first lines, however many the other node makes rsync print. */
class ErrorLines {
  readonly lines: string[] = [];
  harmless = 0;
  readonly #isHarmless: (line: string) => boolean;
  #rest = "";

  constructor(isHarmless: (line: string) => boolean) {
    this.#isHarmless = isHarmless;
  }

  add(part: string): void {
    const lines = (this.#rest + part).split("\n");
    this.#rest = (lines.pop() ?? "").slice(0, MAX_LINE_LENGTH);
    for (const line of lines.filter(Boolean)) {
      if (this.#isHarmless(line)) this.harmless++;
      else if (this.lines.length < MAX_ERROR_LINES) this.lines.push(line);
    }
  }
}
