/** Finds and ends children that an earlier skepd left running, for which this one has no handle. */
import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";

const POLL_MS = 20;

/** One step of ending processes: the signal, and how long they get to exit. */
export interface EndStep {
  readonly signal: NodeJS.Signals;
  readonly withinMs: number;
}

/** Returns the words of a process's command line, or an empty list if the process has ended. */
export function commandLineOf(pid: number): readonly string[] {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0");
  } catch {
    return [];
  }
}

/**
 * Signals all matching processes until none is left, taking one step after the other. Returns false
 * if one has outlasted the last step.
 */
export async function endProcesses(
  matches: (commandLine: readonly string[], pid: number) => boolean,
  steps: readonly EndStep[],
): Promise<boolean> {
  const find = (): readonly number[] =>
    readdirSync("/proc")
      .filter((name) => /^\d+$/.test(name))
      .map(Number)
      .filter((pid) => matches(commandLineOf(pid), pid));
  let pids = find();
  for (const { signal, withinMs } of steps) {
    const untilMs = performance.now() + withinMs;
    while (pids.length > 0 && performance.now() <= untilMs) {
      for (const pid of pids) send(pid, signal);
      await pause(POLL_MS);
      pids = find();
    }
  }
  return pids.length === 0;
}

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // The process has just ended. If it has not, the next search finds it again.
  }
}
