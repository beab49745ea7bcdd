/** Notices that a silent program works, by what it and its children read and write. */
import { readdir, readFile } from "node:fs/promises";
import { duringAll } from "../../shared/node/abort-with.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { Clock } from "../../shared/util/clock.ts";

const PERIOD_MS = 10_000;
const CLOSE_PERIOD_MS = 1_000;
/** A program that only waits still prints its status, or polls. */
const MIN_BYTES = 64 * 1024;
/** In hundredths of a second. */
const MIN_TICKS = 5;

export interface ActivityWatch {
  readonly clock: Clock;
  /** Returns 0 while the process is unknown. */
  readonly pidOf: () => Promise<number>;
  readonly onActive: (() => void) | undefined;
  /** Looks every second, and also counts computing: only a program that waits is idle then. */
  readonly isClose?: boolean;
}

/** Calls `onActive` every few seconds in which the program has worked, until `done` settles. */
export function watchActivity<Result>(
  { clock, pidOf, onActive, isClose = false }: ActivityWatch,
  done: Promise<Result>,
): Promise<Result> {
  if (onActive === undefined) return done;
  const watch = async (signal: AbortSignal): Promise<void> => {
    for (let before = 0, ticksBefore = 0, pid = 0; ;) {
      await sleep(clock, isClose ? CLOSE_PERIOD_MS : PERIOD_MS, signal);
      if (signal.aborted) return;
      pid ||= await pidOf();
      const bytes = await bytesOf(pid);
      const ticks = isClose ? await cpuTicksOf(pid) : 0;
      const hasWorked = Math.abs(bytes - before) >= MIN_BYTES || ticks - ticksBefore >= MIN_TICKS;
      if (hasWorked && !signal.aborted) onActive();
      [before, ticksBefore] = [bytes, ticks];
    }
  };
  return duringAll([], (signal) => {
    void watch(signal);
    return done;
  });
}

async function cpuTicksOf(pid: number): Promise<number> {
  const text = await readFile(`/proc/${pid}/stat`, "utf8").catch(() => "");
  // The second field may hold spaces and brackets.
  const [user = 0, system = 0] = text.slice(text.lastIndexOf(")")).split(" ").slice(12);
  return Number(user) + Number(system);
}

/** A process that has ended, or that skepd can't see, counts as idle. */
async function bytesOf(pid: number): Promise<number> {
  const textOf = (name: string): Promise<string> =>
    readFile(`/proc/${pid}/${name}`, "utf8").catch(() => "");
  let bytes = 0;
  for (const [, count] of (await textOf("io")).matchAll(/^[rw]char: (\d+)$/gm))
    bytes += Number(count);
  for (const thread of await readdir(`/proc/${pid}/task`).catch(() => [])) {
    const children = (await textOf(`task/${thread}/children`)).split(" ").filter(Boolean);
    for (const child of children) bytes += await bytesOf(Number(child));
  }
  return bytes;
}
