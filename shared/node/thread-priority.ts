/** Raises a thread's priority in the kernel. */
import { getPriority, setPriority } from "node:os";
import { messageOf } from "../util/errors.ts";

/** A thread of 0 that competes with one of -7 gets a fifth of its time. */
const NICE = { "above-normal": -7, high: -14 } as const;

/**
 * Changes the priority of the calling thread (process 0 for Linux) and of threads it starts later.
 * Returns the error, if any (it needs CAP_SYS_NICE).
 */
export function raiseThreadPriority(to: keyof typeof NICE): string | undefined {
  try {
    setPriority(0, NICE[to]);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

/** Users' processes would inherit this thread's priority. */
export function atNormalPriority<T>(start: () => T): T {
  const nice = getPriority();
  if (nice >= 0) return start();
  setPriority(0);
  try {
    return start();
  } finally {
    setPriority(nice);
  }
}
