/** Runs a program to its end, within a time limit or until a signal aborts. */
import { spawnSync } from "node:child_process";
import type { Readable } from "node:stream";
import { type Bound, type Rank, startProgram } from "./start.ts";

/** For a program that answers in milliseconds on an idle machine. */
export const BRIEF: { readonly limitMs: number } = { limitMs: 120_000 };

/** A killed child may hang in the kernel, and its own children may keep its pipes open. */
export const AFTER_KILL_MS = 1_000;
const MAX_ERROR_BYTES = 2 ** 20;

export type RunOptions = Bound & {
  readonly input?: string | Uint8Array;
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  readonly runsAs?: Rank;
  readonly onStart?: ((pid: number) => void) | undefined;
};

export interface Outcome {
  /** This is -1 if a signal or the time limit has ended the program. `stderr` then says which. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export class ProgramError extends Error {
  readonly outcome: Outcome;

  constructor(words: readonly string[], outcome: Outcome) {
    super(`Command failed: ${words.join(" ")}\n${outcome.stderr}`);
    this.outcome = outcome;
  }
}

/** Returns the standard output. Works like `runProgram`, but a failure is a `ProgramError`. */
export async function outputOf(words: readonly string[], options: RunOptions): Promise<string> {
  const outcome = await runProgram(words, options);
  if (outcome.code !== 0) throw new ProgramError(words, outcome);
  return outcome.stdout;
}

/** Rejects with the system's error if the program can't start, and with the signal's reason. */
export async function runProgram(words: readonly string[], options: RunOptions): Promise<Outcome> {
  const { input = "", cwd, env, limitMs, signal, onStart, runsAs } = options;
  signal?.throwIfAborted();
  const child = startProgram(words, {
    cwd,
    env,
    runsAs,
    stdio: ["pipe", "pipe", "pipe"],
    isOwned: true,
  });
  if (child.pid === undefined) throw await new Promise((resolve) => child.once("error", resolve));
  onStart?.(child.pid);
  const [stdout, stderr] = [collect(child.stdout), collect(child.stderr, MAX_ERROR_BYTES)];
  // The program may end before it has read its input. Its exit code says why.
  child.stdin.end(input);

  let timer: NodeJS.Timeout | undefined;
  let kill = (): void => {};
  let killedFor: string | undefined;
  await new Promise<void>((resolve) => {
    kill = () => {
      clearTimeout(timer);
      timer = setTimeout(resolve, AFTER_KILL_MS);
      child.kill("SIGKILL");
    };
    if (limitMs !== undefined) {
      timer = setTimeout(() => {
        killedFor = noAnswer(limitMs);
        kill();
      }, limitMs);
    }
    signal?.addEventListener("abort", kill, { once: true });
    child.once("close", () => resolve());
  });
  clearTimeout(timer);
  signal?.removeEventListener("abort", kill);
  for (const pipe of [child.stdin, child.stdout, child.stderr]) pipe.destroy();
  signal?.throwIfAborted();
  return outcomeOf(child.exitCode, killedFor ?? `ended by ${child.signalCode}`, stdout(), stderr());
}

/** Blocks the thread. A program that can't start has the code -1 too. */
export function runProgramSync(
  [file = "", ...args]: readonly string[],
  { limitMs }: { readonly limitMs: number },
): Outcome {
  const bound = { timeout: limitMs, killSignal: "SIGKILL" } as const;
  const ran = spawnSync(file, args, { ...bound, encoding: "utf8" });
  const error: NodeJS.ErrnoException | undefined = ran.error;
  const end = error?.code === "ETIMEDOUT" ? noAnswer(limitMs) : error?.message;
  return outcomeOf(ran.status, end ?? `ended by ${ran.signal}`, ran.stdout ?? "", ran.stderr ?? "");
}

export function noAnswer(limitMs: number): string {
  return `no answer within ${limitMs / 1000} s`;
}

export function outcomeOf(
  code: number | null,
  end: string,
  stdout: string,
  stderr: string,
): Outcome {
  if (code !== null) return { code, stdout, stderr };
  return { code: -1, stdout, stderr: `${end}\n${stderr}`.trimEnd() };
}

/** Returns a function that gives the pipe's text so far. */
export function collect(pipe: Readable, mostBytes: number = Infinity): () => string {
  const parts: Buffer[] = [];
  let bytes = 0;
  pipe.on("data", (part: Buffer) => {
    if (bytes < mostBytes) parts.push(part);
    bytes += part.length;
  });
  return () => Buffer.concat(parts).toString("utf8");
}
