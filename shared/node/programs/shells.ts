/**
 * Runs brief programs from a few waiting shells. To start a program, Node.js copies its own page
 * tables and blocks its thread, which costs a large process more than most network commands take.
 */
import { randomUUID } from "node:crypto";
import type { Socket } from "node:net";
import { constants } from "node:os";
import { noAnswer, type Outcome, outcomeOf, runProgram } from "./run.ts";
import { type StartedProgram, startProgram } from "./start.ts";

export interface ShellRun {
  readonly limitMs: number;
  readonly input: string;
  /** The program gets these beside the shells' environment. */
  readonly variables?: Readonly<Record<string, string>>;
  readonly onStart?: ((pid: number) => void) | undefined;
}

type Shell = StartedProgram<readonly ["pipe", "pipe", "ignore"]>;

/** bash reads its input byte by byte, so a longer script costs more than a start from Node.js. */
const MAX_SCRIPT_LENGTH = 16_384;
/** A process at rest keeps no shell. */
const IDLE_MS = 5_000;
/** By the exit code that a shell gives a program which the signal has ended. */
const SIGNALS = new Map(Object.entries(constants.signals).map(([name, at]) => [128 + at, name]));

const STARTED = "+";

const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

export class Shells {
  readonly #env: NodeJS.ProcessEnv;
  readonly #program: string;
  readonly #idle = new Map<Shell, NodeJS.Timeout>();

  constructor(env: NodeJS.ProcessEnv, program = "/bin/sh") {
    this.#env = env;
    this.#program = program;
  }

  /** Works like `runProgram`, but a missing program has the code 127, and a forbidden one 126. */
  async run(words: readonly string[], options: ShellRun): Promise<Outcome> {
    const mark = randomUUID();
    const script = scriptOf(words, options, mark);
    if (script.length > MAX_SCRIPT_LENGTH) {
      const env = { ...this.#env, ...options.variables };
      return runProgram([this.#program, "-c", 'exec "$@"', "sh", ...words], { ...options, env });
    }
    const shell = this.#idle.keys().next().value ?? this.#start();
    this.#release(shell);
    if (shell.pid === undefined) throw await new Promise((end) => shell.once("error", end));
    const outcome = await runIn(shell, { script, mark }, options).catch((error: unknown) => {
      killGroup(shell);
      throw error;
    });
    if (outcome === undefined) killGroup(shell);
    else this.#idle.set(shell, setTimeout(() => this.#release(shell).end(), IDLE_MS).unref());
    return outcome ?? outcomeOf(null, noAnswer(options.limitMs), "", "");
  }

  #start(): Shell {
    const shell = startProgram([this.#program], {
      env: this.#env,
      stdio: ["pipe", "pipe", "ignore"],
      detached: true,
      isOwned: true,
    });
    shell.once("exit", () => this.#release(shell));
    // While a program runs, the timer of its limit keeps this process alive.
    for (const handle of [shell, ...(shell.stdio ?? [])]) (handle as Socket | null)?.unref();
    return shell;
  }

  /** Takes the shell from the idle ones. It ends with the input that this returns. */
  #release(shell: Shell): Shell["stdin"] {
    clearTimeout(this.#idle.get(shell));
    this.#idle.delete(shell);
    return shell.stdin;
  }
}

/**
 * The shell prints a line with the program's pid if that is wanted, its output, and then in one
 * write its exit code and its errors. Those begin with STARTED, unless the shell could not fork.
 * The input may be a key, and bash would put a here-document into /tmp.
 */
function scriptOf(words: readonly string[], options: ShellRun, mark: string): string {
  const { input, variables = {}, onStart } = options;
  const settings = Object.entries(variables).map(([name, value]) => `${name}=${quoted(value)}`);
  const tellPid = onStart ? `read -r pid _ </proc/self/stat; echo "$pid";` : "";
  const feed = input === "" ? "" : `printf %s ${quoted(input)} |`;
  const program = [...settings, "exec", ...words.map(quoted)].join(" ");
  return `{ skep_errors=$(${feed} { printf ${STARTED} >&2; ${tellPid} ${program}; } 2>&1 >&3 3>&-); } 3>&1 </dev/null
printf '${mark}%s %s${mark}' "$?" "$skep_errors"
`;
}

/** Returns undefined at the time limit. */
async function runIn(
  shell: Shell,
  { script, mark }: { readonly script: string; readonly mark: string },
  { limitMs, onStart }: ShellRun,
): Promise<Outcome | undefined> {
  const { promise, resolve, reject } = Promise.withResolvers<readonly string[] | undefined>();
  let [printed, tail] = ["", ""];
  const onOutput = (text: string): void => {
    // A write as short as the pid's arrives whole.
    if (printed === "" && !text.startsWith(mark)) onStart?.(Number.parseInt(text, 10));
    printed += text;
    tail = (tail + text).slice(-mark.length);
    const parts = tail === mark ? printed.split(mark) : [];
    if (parts.length === 3) resolve(parts);
  };
  const onExit = (): void => reject(new Error("the shell that ran it has ended"));
  const timer = setTimeout(() => resolve(undefined), limitMs);
  shell.once("exit", onExit).stdout.setEncoding("utf8").on("data", onOutput);
  shell.stdin.write(script);
  const [output = "", end] =
    (await promise.finally(() => {
      clearTimeout(timer);
      shell.off("exit", onExit).stdout.off("data", onOutput);
    })) ?? [];
  if (end === undefined) return undefined;
  if (!end.includes(STARTED)) throw new Error("the shell could not start a process");
  const stdout = onStart ? output.slice(output.indexOf("\n") + 1) : output;
  const [code, stderr] = [Number.parseInt(end, 10), end.slice(end.indexOf(STARTED) + 1)];
  const signal = SIGNALS.get(code);
  return outcomeOf(signal ? null : code, `ended by ${signal}`, stdout, stderr);
}

/** Ends the shell and its program. */
function killGroup({ pid }: Shell): void {
  try {
    if (pid !== undefined) process.kill(-pid, "SIGKILL");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}
