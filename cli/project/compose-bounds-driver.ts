/** Bounds the time and the memory in which Compose reads a project, and says when it has passed them. */

import { existsSync, readFileSync } from "node:fs";
import { cpus } from "node:os";
import { findCommand } from "../../shared/node/programs/find.ts";

const MIB = 1024 * 1024;
/** Compose reads 500 services in one second. */
export const CPU_SECONDS = 30;
export const MEMORY_MIB = 1024;
/** The stacks of Go's threads count too, although they stay almost empty. */
const STACK_MIB = 8;
const THREADS_PER_PROCESSOR = 2;
/** Long enough to fetch a file that the project includes from git. */
export const READ_TIMEOUT_MS = 120_000;
export const OVERDUE: string =
  `Compose did not read the project within ${READ_TIMEOUT_MS / 1_000} s. ` +
  "It may wait for a pipe, or for a server from which the project includes a file";

const OWN_LIMITS = "/proc/self/limits";
const OUT_OF_MEMORY = /^fatal error: .*(?:out of memory|cannot allocate memory|stack overflow)/m;
/** The docker CLI ends so when a signal has killed its plugin. */
const PLUGIN_KILLED = 255;
const NEXT =
  "Look for a file, a variable or a range of ports that expands to far more than you meant";

/**
 * Returns the words that start a program under the bounds. Without `prlimit`, as on macOS, only the
 * timeout holds. A shell's `ulimit` would not do, because a shell drops variables like `a.b`.
 */
export function boundingWords(): readonly string[] {
  const prlimit = findCommand("prlimit");
  if (prlimit === undefined || !existsSync(OWN_LIMITS)) return [];
  return [prlimit, ...boundingFlags(readFileSync(OWN_LIMITS, "utf8")), "--"];
}

/** @param own the limits of this process, as the kernel lists them */
export function boundingFlags(own: string): readonly string[] {
  // The user's own limit stays, since only root could raise it.
  const unlessSet = (name: string, flag: string): readonly string[] =>
    new RegExp(`^Max ${name} +unlimited`, "m").test(own) ? [flag] : [];
  // Go may start threads for all processors, also in a container with a quota.
  const bytes = (MEMORY_MIB + STACK_MIB * THREADS_PER_PROCESSOR * cpus().length) * MIB;
  // Each thread's stack is as large as `ulimit -s` says.
  const hasLargeStacks = Number(/^Max stack size +(\d+)/m.exec(own)?.[1]) > STACK_MIB * MIB;
  const stack = hasLargeStacks ? [`--stack=${STACK_MIB * MIB}:`] : [];
  const cpu = unlessSet("cpu time", `--cpu=${CPU_SECONDS}`);
  return [...cpu, ...stack, ...unlessSet("data size", `--data=${bytes}`)];
}

/**
 * Returns undefined if Compose has ended on its own, and so has said why.
 * @param code null if a signal has ended docker
 */
export function whyStopped(code: number | null, errors: string): string | undefined {
  if (code !== 0 && OUT_OF_MEMORY.test(errors))
    return `Compose ran out of memory while it read the project: it may use ${MEMORY_MIB} MiB. ${NEXT}`;
  if (code !== null && code !== PLUGIN_KILLED) return undefined;
  const causes = `after ${CPU_SECONDS} s of CPU time, or when the machine runs out of memory`;
  return `Compose was killed while it read the project. That happens ${causes}. ${NEXT}`;
}
