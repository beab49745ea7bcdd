/** Starts a child that the caller talks to while it runs, or that outlives skepd. */
import { type ChildProcessByStdio, type SpawnOptions, spawn } from "node:child_process";
import type { Readable, Writable } from "node:stream";
import { atNormalPriority } from "../../shared/node/thread-priority.ts";

/** A time limit, a signal, or both. Either one kills the child with SIGKILL. */
export type Bound =
  | { readonly limitMs: number; readonly signal?: AbortSignal }
  | { readonly limitMs?: number; readonly signal: AbortSignal };

/** Stands for a bound where the caller ends the child in its own way, or lets it outlive skepd. */
interface Owned {
  readonly isOwned: true;
  readonly limitMs?: never;
  readonly signal?: never;
}

type Descriptor = "pipe" | "ignore" | "inherit" | "ipc" | number;

export interface StartOptions<Stdio>
  extends Pick<SpawnOptions, "cwd" | "env" | "detached" | "serialization"> {
  readonly stdio: Stdio;
  /** For users' programs and long work, which would inherit skepd's raised priority. */
  readonly hasNormalPriority?: boolean;
}

type Piped<One, Stream> = One extends "pipe" ? Stream : null;

export type StartedProgram<Stdio extends readonly Descriptor[] = readonly Descriptor[]> =
  ChildProcessByStdio<
    Piped<Stdio[0], Writable>,
    Piped<Stdio[1], Readable>,
    Piped<Stdio[2], Readable>
  >;

/** The child emits "error" if it can't start, and when the signal aborts. */
export function startProgram<const Stdio extends readonly Descriptor[]>(
  [file = "", ...args]: readonly string[],
  options: StartOptions<Stdio> & (Bound | Owned),
): StartedProgram<Stdio> {
  const { cwd, env, detached, serialization, stdio, signal, limitMs } = options;
  const bound = { signal, timeout: limitMs, killSignal: "SIGKILL" } as const;
  const start = () =>
    spawn(file, args, { cwd, env, detached, serialization, stdio: [...stdio], ...bound });
  return (options.hasNormalPriority ? atNormalPriority(start) : start()) as StartedProgram<Stdio>;
}
