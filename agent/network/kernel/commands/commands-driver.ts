/** Runs the system's network commands in one network namespace. */
import { createInterface } from "node:readline";
import type { WireguardKey } from "../../../../shared/domain/network/values.ts";
import type { Outcome } from "../../../../shared/node/programs/run.ts";
import { Shells } from "../../../../shared/node/programs/shells.ts";
import { startProgram } from "../../../../shared/node/programs/start.ts";
import { ClusterError, messageOf } from "../../../../shared/util/errors.ts";
import { type CommandText, cmd, joined } from "./command-text.ts";

/** Its code is 127 if the program is not installed, as with `nsenter`. */
export type CommandOutcome = Outcome;

const BOUND_MS = 30_000;
const MAX_ERROR_LENGTH = 4000;

const ENV: NodeJS.ProcessEnv = {
  ...process.env,
  LC_ALL: "C",
  PATH: `${process.env["PATH"] ?? ""}:/usr/sbin:/sbin`,
};

/**
 * nft fills half a megabyte for each table of the namespace before it reads its script, and on a
 * host those page faults take half of its time. These settings let glibc 2.35 and later use huge
 * pages for that, where the kernel offers them. If the kernel must compact memory first, a run is
 * no faster. A GLIBC_TUNABLES in skepd's environment comes last, so it prevails.
 */
const HUGE_PAGES = "glibc.malloc.hugetlb=1:glibc.malloc.top_pad=8388608";
const FOR_NFT = { GLIBC_TUNABLES: [HUGE_PAGES, ENV["GLIBC_TUNABLES"]].filter(Boolean).join(":") };

const SHELLS = new Shells(ENV);
/** The exit code for a program that is there, but can't be started. */
const CANNOT_START = 126;

type Input = CommandText | WireguardKey | "";

export interface NetCommandsOptions {
  /** Gets the pid of each run of iptables, so that the caller can tell its changes from others'. */
  readonly onStart?: (pid: number) => void;
  /** This program runs in place of the `nft` in PATH. */
  readonly nft?: string;
  /** A command is ended after this time; 30 s by default. */
  readonly boundMs?: number;
}

export class NetCommands {
  /** These words precede each command to enter the namespace, such as `nsenter --net=…`. */
  readonly enter: readonly string[];
  readonly #options: NetCommandsOptions;

  constructor(enter: readonly string[], options: NetCommandsOptions = {}) {
    this.enter = enter;
    this.#options = options;
  }

  async nft(script: CommandText, signal: AbortSignal): Promise<void> {
    if (script !== "") await this.must("nft", ["-f", "-"], signal, script);
  }

  /** Returns nft's listing of the chain, or an empty string if there is no such chain. */
  async rulesOf(table: CommandText, chain: string, signal: AbortSignal): Promise<string> {
    const { stdout } = await this.run("nft", ["list", "chain", ...table.split(" "), chain], signal);
    return stdout;
  }

  /** Runs the lines with `ip`. It is no error if a thing already exists or is already gone. */
  async ip(lines: readonly CommandText[], signal: AbortSignal): Promise<void> {
    // The IPv6 lines run separately, because `-6` is an option of a whole batch.
    const sixth = lines
      .filter((line) => line.startsWith("-6 "))
      .map((line) => line.slice(3) as CommandText);
    const others = lines.filter((line) => !line.startsWith("-6 "));
    await this.#batch("ip", [], others, signal);
    await this.#batch("ip", ["-6"], sixth, signal);
  }

  async bridge(lines: readonly CommandText[], signal: AbortSignal): Promise<void> {
    await this.#batch("bridge", [], lines, signal);
  }

  async #batch(
    command: string,
    flags: readonly string[],
    lines: readonly CommandText[],
    signal: AbortSignal,
  ): Promise<void> {
    if (lines.length === 0) return;
    const input = cmd`${joined(lines, "\n")}\n`;
    const { stderr } = await this.#run(command, [...flags, "-force", "-batch", "-"], signal, input);
    const serious = stderr
      .split("\n")
      .filter((line) => line !== "" && !/^Command failed /.test(line) && !HARMLESS.test(line));
    if (serious.length > 0) throw failed(command, serious.join("; ").slice(0, MAX_ERROR_LENGTH));
  }

  /** Reads what a command prints with `-json`. */
  async list<Row>(
    command: "ip" | "bridge",
    args: readonly string[],
    signal: AbortSignal,
  ): Promise<readonly Row[]> {
    return rowsIn(await this.must(command, ["-json", ...args], signal));
  }

  /** Works like `list`, but returns no rows if the command fails. */
  async listIfAny<Row>(
    command: "ip",
    args: readonly string[],
    signal: AbortSignal,
  ): Promise<readonly Row[]> {
    return rowsIn((await this.run(command, ["-json", ...args], signal)).stdout);
  }

  /** Returns the command's standard output. Throws with its error text if it fails. */
  async must(
    command: string,
    args: readonly string[],
    signal: AbortSignal,
    input: Input = "",
  ): Promise<string> {
    return outputOf([command, ...args], await this.run(command, args, signal, input));
  }

  /** Calls `onLine` for each line that a monitor prints, until it ends or `signal` aborts. */
  async follow(
    command: "ip" | "nft",
    args: readonly string[],
    onLine: (line: string) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const child = startProgram([...this.enter, command, ...args], {
      stdio: ["ignore", "pipe", "ignore"],
      env: ENV,
      signal,
    });
    createInterface(child.stdout).on("line", onLine);
    await new Promise((resolve) => child.on("exit", resolve).on("error", resolve));
  }

  /** The signal only keeps a command from starting, so that none is left half done. */
  async run(
    command: string,
    args: readonly string[],
    signal: AbortSignal,
    input: Input = "",
  ): Promise<CommandOutcome> {
    const outcome = await this.#run(command, args, signal, input);
    return { ...outcome, stderr: outcome.stderr.slice(0, MAX_ERROR_LENGTH) };
  }

  async #run(
    command: string,
    args: readonly string[],
    signal: AbortSignal,
    input: Input,
  ): Promise<CommandOutcome> {
    signal.throwIfAborted();
    const { nft = "nft", boundMs: limitMs = BOUND_MS } = this.#options;
    const onStart = /^ip6?tables/.test(command) ? this.#options.onStart : undefined;
    const [program, variables] = command === "nft" ? [nft, FOR_NFT] : [command, {}];
    const words = [...this.enter, program, ...args];
    const outcome = await SHELLS.run(words, { input, variables, limitMs, onStart }).catch(
      (error: unknown) => Promise.reject(failed(command, messageOf(error))),
    );
    if (outcome.code === CANNOT_START) throw failed(command, outcome.stderr.trim());
    return outcome;
  }
}

/**
 * Returns the words with which `NetCommands` enters a process's network namespace. Without a pid
 * there are none, and commands run in the agent's own namespace.
 */
export function enterProcess(pid: number | string | undefined): readonly string[] {
  return pid === undefined ? [] : ["nsenter", `--net=/proc/${pid}/ns/net`];
}

function outputOf(words: readonly string[], { code, stdout, stderr }: CommandOutcome): string {
  if (code === 0) return stdout;
  throw failed(words.join(" "), stderr.trim() || `exit status ${code}`);
}

function rowsIn<Row>(text: string): readonly Row[] {
  return JSON.parse(text.trim() || "[]") as readonly Row[];
}

const HARMLESS = /File exists|No such file|No such process|Cannot find|ENOENT|does not exist/i;

function failed(command: string, why: string): ClusterError {
  return new ClusterError("UNAVAILABLE", `${command}: ${why}`);
}
