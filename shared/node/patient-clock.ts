/** Lets a time limit tell work that is slow, as on a starved machine, from work that hangs. */
import { readdirSync, readFileSync } from "node:fs";
import type { Clock } from "../util/clock.ts";
import { MINUTE_MS } from "../util/time-units.ts";

export interface Progress {
  /** The time that has gone into the work so far. Only its growth matters. */
  busyMs(): number;
  /** True once the time goes into repeated attempts, which are no progress. */
  isFailing?(): boolean;
}

/** A process that only waits still runs its timers. */
const MIN_BUSY_SHARE = 0.25;
/** An endless loop is busy too. */
const MAX_WAIT_MS = 10 * MINUTE_MS;

/** Returns a clock whose timers start over after each delay in which the work has advanced. */
export function patientClock(clock: Clock, progress: Progress): Clock {
  return {
    now: () => clock.now(),
    after(delayMs, fire) {
      let [waitedMs, busyMs] = [0, progress.busyMs()];
      const decide = (): void => {
        const before = busyMs;
        busyMs = progress.busyMs();
        waitedMs += delayMs;
        const hasAdvanced = busyMs - before > delayMs * MIN_BUSY_SHARE && !progress.isFailing?.();
        if (hasAdvanced && waitedMs < MAX_WAIT_MS) timer = clock.after(delayMs, decide);
        else fire();
      };
      let timer = clock.after(delayMs, decide);
      return { cancel: () => timer.cancel() };
    },
  };
}

/** Returns how long the process's threads have run or waited for a processor, or 0 if it is gone. */
export function busyMsOf(pid: number | undefined): number {
  if (pid === undefined) return 0;
  let busyNs = 0;
  for (const thread of unlessGone(() => readdirSync(`/proc/${pid}/task`)) ?? []) {
    const text = unlessGone(() => readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8"));
    const [ranNs = 0, waitedNs = 0] = text?.split(" ").map(Number) ?? [];
    busyNs += ranNs + waitedNs;
  }
  return busyNs / 1e6;
}

/** A thread may end at any moment, and a system without these files keeps its plain limits. */
function unlessGone<Content>(read: () => Content): Content | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
