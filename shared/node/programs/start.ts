/** Starts a child that the caller talks to while it runs, or that outlives this process. */
import {
  type ChildProcess,
  type ChildProcessByStdio,
  type SpawnOptions,
  spawn,
} from "node:child_process";
import type { Readable, Writable } from "node:stream";
import { ownErrors } from "../owned/own-errors.ts";
import { atNormalPriority } from "../thread-priority.ts";

/** A time limit, a signal, or both. Either one kills the child, with SIGKILL unless `killSignal` says otherwise. */
export type Bound =
  | { readonly limitMs: number; readonly signal?: AbortSignal }
  | { readonly limitMs?: number; readonly signal: AbortSignal };

/** Stands for a bound where the caller ends the child in its own way, or lets it live on. */
interface Owned {
  readonly isOwned: true;
  readonly limitMs?: never;
  readonly signal?: never;
}

type Descriptor = "pipe" | "ignore" | "inherit" | "ipc" | number;

export interface StartOptions<Stdio>
  extends Pick<SpawnOptions, "cwd" | "env" | "detached" | "serialization" | "killSignal"> {
  readonly stdio: Stdio;
  /** Without this, the child shares skepd's raised priority and its protection from the OOM killer. */
  readonly runsAs?: Rank | undefined;
}

/**
 * What each rank adds to a process's OOM score. A user's program is like a container. Bulk work
 * grows with the user's data and can be repeated, so the kernel must kill it before any task.
 * The kernel adds the process's thousandths of the memory, so a task with data that is smaller than
 * 80% of the machine outlasts every task without.
 */
export const OOM_SCORES = { task: 0, taskWithoutData: 800, bulk: 1000 } as const;
export type Rank = keyof typeof OOM_SCORES;

/**
 * The child sets its own score, so that none of its children can be born with skepd's. It also enters
 * its folder itself, because `spawn` would block skepd while that folder does not answer. The kernel
 * refuses a score only if it is lower than the present one.
 */
const AS_RANK = `{ echo "$1" >/proc/self/oom_score_adj; } 2>/dev/null
cd "$2" && shift 2 && exec "$@"`;

type Piped<One, Stream> = One extends "pipe" ? Stream : null;

export type StartedProgram<Stdio extends readonly Descriptor[] = readonly Descriptor[]> =
  ChildProcessByStdio<
    Piped<Stdio[0], Writable>,
    Piped<Stdio[1], Readable>,
    Piped<Stdio[2], Readable>
  >;

export type PipedProgram = StartedProgram<readonly ["pipe", "pipe", "pipe"]>;

/**
 * The child emits "error" if it can't start, and when the signal aborts. With `runsAs`, a missing
 * program ends with the code 127 instead. No error of the child, of its pipes or of a socket that
 * it sends needs a listener: "close" follows each, and the exit code says what has happened.
 */
export function startProgram<const Stdio extends readonly Descriptor[]>(
  words: readonly string[],
  options: StartOptions<Stdio> & (Bound | Owned),
): StartedProgram<Stdio> {
  const child = ownErrors(spawnAsRank(words, options));
  // A process that is out of descriptors gets a child without `stdio`.
  for (const pipe of child.stdio ?? []) if (pipe) ownErrors(pipe);
  child.on("message", (_message, socket) => socket && ownErrors(socket));
  return child as StartedProgram<Stdio>;
}

function spawnAsRank(
  words: readonly string[],
  options: StartOptions<readonly Descriptor[]> & (Bound | Owned),
): ChildProcess {
  const { cwd, env, detached, serialization, stdio, signal, limitMs, runsAs } = options;
  const bound = { signal, timeout: limitMs, killSignal: options.killSignal ?? "SIGKILL" };
  const common = { env, detached, serialization, stdio: [...stdio], ...bound };
  if (runsAs === undefined) return spawn(words[0] ?? "", words.slice(1), { cwd, ...common });
  const args = ["-c", AS_RANK, "sh", `${OOM_SCORES[runsAs]}`, `${cwd ?? "."}`, ...words];
  return atNormalPriority(() => spawn("/bin/sh", args, common));
}
