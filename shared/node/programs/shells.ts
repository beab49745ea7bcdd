/**
 * Runs brief programs from a few waiting shells. To start a program, Node.js copies its own page
 * tables and blocks its thread, which costs a large process more than most network commands take.
 */
import { randomUUID } from "node:crypto";
import type { Socket } from "node:net";
import { constants } from "node:os";
import { noAnswer, type Outcome, outcomeOf } from "./run.ts";
import { type PipedProgram, startProgram } from "./start.ts";

export interface ShellRun {
  readonly limitMs: number;
  /** The program reads this and a line break. */
  readonly input: string;
  /** The program gets these beside the shells' environment. */
  readonly variables?: Readonly<Record<string, string>>;
  readonly onStart?: ((pid: number) => void) | undefined;
}

/** A process at rest keeps no shell. */
const IDLE_MS = 5_000;
/** By the exit code that a shell gives a program which the signal has ended. */
const SIGNALS = new Map(Object.entries(constants.signals).map(([name, at]) => [128 + at, name]));

const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

export class Shells {
  readonly #env: NodeJS.ProcessEnv;
  readonly #idle = new Map<PipedProgram, NodeJS.Timeout>();

  constructor(env: NodeJS.ProcessEnv) {
    this.#env = env;
  }

  /** Works like `runProgram`, but a missing program has the code 127, and a forbidden one 126. */
  async run(words: readonly string[], options: ShellRun): Promise<Outcome> {
    const shell = this.#idle.keys().next().value ?? this.#start();
    this.#release(shell);
    if (shell.pid === undefined) throw await new Promise((end) => shell.once("error", end));
    const outcome = await runIn(shell, words, options).catch((error: unknown) => {
      killGroup(shell);
      throw error;
    });
    if (outcome === undefined) killGroup(shell);
    else this.#idle.set(shell, setTimeout(() => this.#release(shell).end(), IDLE_MS).unref());
    return outcome ?? outcomeOf(null, noAnswer(options.limitMs), "", "");
  }

  #start(): PipedProgram {
    const stdio = ["pipe", "pipe", "pipe"] as const;
    const shell = startProgram(["/bin/sh"], {
      env: this.#env,
      stdio,
      detached: true,
      isOwned: true,
    });
    shell.once("exit", () => this.#release(shell));
    // While a program runs, the timer of its limit keeps this process alive.
    for (const handle of [shell, ...(shell.stdio ?? [])]) (handle as Socket | null)?.unref();
    return shell;
  }

  /** Takes the shell from the idle ones. It ends with the input that this returns. */
  #release(shell: PipedProgram): PipedProgram["stdin"] {
    clearTimeout(this.#idle.get(shell));
    this.#idle.delete(shell);
    return shell.stdin;
  }
}

/**
 * The shell prints the program's pid if it is wanted, its output, and then in one write its exit
 * code and its errors. The input is in a variable, so no line of it can end the here-document.
 */
function scriptOf(words: readonly string[], options: ShellRun, mark: string): string {
  const { input, variables = {}, onStart } = options;
  const settings = Object.entries(variables).map(([name, value]) => `${name}=${quoted(value)}`);
  const tellPid = onStart ? `read -r pid _ </proc/self/stat; echo "$pid";` : "";
  const program = [tellPid, ...settings, "exec", ...words.map(quoted)].join(" ");
  return `skep_input=${quoted(input)}
{ skep_errors=$({ ${program}; } 2>&1 >&3 3>&-); } 3>&1 2>/dev/null <<END
$skep_input
END
printf '${mark}%s %s${mark}' "$?" "$skep_errors"
`;
}

/** Returns undefined at the time limit. */
async function runIn(
  shell: PipedProgram,
  words: readonly string[],
  options: ShellRun,
): Promise<Outcome | undefined> {
  const mark = randomUUID();
  const { promise, resolve, reject } = Promise.withResolvers<readonly string[] | undefined>();
  let { onStart } = options;
  let [printed, tail] = ["", ""];
  const onOutput = (text: string): void => {
    // A write as short as the pid's arrives whole.
    onStart?.(Number.parseInt(text, 10));
    printed += onStart ? text.slice(text.indexOf("\n") + 1) : text;
    onStart = undefined;
    tail = (tail + text).slice(-mark.length);
    const parts = tail === mark ? printed.split(mark) : [];
    if (parts.length === 3) resolve(parts);
  };
  const onExit = (): void => reject(new Error("the shell that ran it has ended"));
  const timer = setTimeout(() => resolve(undefined), options.limitMs);
  shell.once("exit", onExit).stdout.setEncoding("utf8").on("data", onOutput);
  shell.stdin.write(scriptOf(words, options, mark));
  const [stdout = "", end] =
    (await promise.finally(() => {
      clearTimeout(timer);
      shell.off("exit", onExit).stdout.off("data", onOutput);
    })) ?? [];
  if (end === undefined) return undefined;
  const [code, stderr] = [Number.parseInt(end, 10), end.slice(end.indexOf(" ") + 1)];
  const signal = SIGNALS.get(code);
  return outcomeOf(signal ? null : code, `ended by ${signal}`, stdout, stderr);
}

/** Ends the shell and its program. */
function killGroup({ pid }: PipedProgram): void {
  try {
    if (pid !== undefined) process.kill(-pid, "SIGKILL");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}
