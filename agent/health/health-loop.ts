/** Runs health probes, for runtimes whose engine does not. */

import { bounded } from "../../shared/node/with-timeout.ts";
import type { Clock, Instant, Timer } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import { applyProbe, type HealthPlan, type HealthState, startHealth } from "./health.ts";

export interface ProbeOutcome {
  /** -1 when it could not run or took too long. */
  readonly exitCode: number;
  readonly output: string;
}

export interface HealthLoopOptions {
  readonly clock: Clock;
  /** The signal also aborts when the probe takes too long. */
  readonly probe: (taskId: TaskId, plan: HealthPlan, signal: AbortSignal) => Promise<ProbeOutcome>;
  readonly onChange: (taskId: TaskId, status: HealthState["status"], outcome: ProbeOutcome) => void;
  /** A probe does not count if its task was paused at some time since the probe began. */
  readonly wasPausedSince?: (taskId: TaskId, sinceMs: Instant) => boolean;
}

interface Watched {
  readonly plan: HealthPlan;
  readonly abort: AbortController;
  state: HealthState;
  timer: Timer | null;
}

export class HealthLoop {
  readonly #options: HealthLoopOptions;
  readonly #watched = new Map<TaskId, Watched>();

  constructor(options: HealthLoopOptions) {
    this.#options = options;
  }

  /** @param known the status from before the agent's restart */
  add(taskId: TaskId, plan: HealthPlan, startedMs: Instant, known?: HealthState["status"]): void {
    if (this.#watched.has(taskId)) return;
    const fresh = startHealth(plan, startedMs);
    const nowMs = this.#options.clock.now();
    const state = {
      ...fresh,
      status: known ?? fresh.status,
      nextProbeMs: Math.max(fresh.nextProbeMs, nowMs),
    };
    const watched = { plan, abort: new AbortController(), state, timer: null };
    this.#watched.set(taskId, watched);
    this.#schedule(taskId, watched);
  }

  drop(taskId: TaskId): void {
    const watched = this.#watched.get(taskId);
    watched?.timer?.cancel();
    watched?.abort.abort(new Error("the task is no longer probed"));
    this.#watched.delete(taskId);
  }

  status(taskId: TaskId): HealthState["status"] | "none" {
    return this.#watched.get(taskId)?.state.status ?? "none";
  }

  close(): void {
    for (const taskId of [...this.#watched.keys()]) this.drop(taskId);
  }

  #schedule(taskId: TaskId, watched: Watched): void {
    const delayMs = watched.state.nextProbeMs - this.#options.clock.now();
    watched.timer = this.#options.clock.after(Math.max(0, delayMs), () => {
      void this.#probe(taskId, watched);
    });
  }

  async #probe(taskId: TaskId, watched: Watched): Promise<void> {
    const { clock, onChange } = this.#options;
    const beganMs = clock.now();
    const outcome = await this.#outcomeOf(taskId, watched);
    if (watched.abort.signal.aborted) return;
    const before = watched.state.status;
    const result = { beganMs, endedMs: clock.now(), exitCode: outcome.exitCode };
    watched.state = this.#options.wasPausedSince?.(taskId, beganMs)
      ? { ...watched.state, nextProbeMs: result.endedMs + watched.plan.intervalMs }
      : applyProbe(watched.plan, watched.state, result);
    this.#schedule(taskId, watched);
    if (watched.state.status !== before) onChange(taskId, watched.state.status, outcome);
  }

  async #outcomeOf(taskId: TaskId, { plan, abort }: Watched): Promise<ProbeOutcome> {
    const { clock, probe } = this.#options;
    const { timeoutMs } = plan;
    try {
      return await bounded(clock, timeoutMs, abort.signal, async (signal) => {
        const outcome = await probe(taskId, plan, signal);
        if (!signal.aborted) return outcome;
        return { exitCode: -1, output: `Health check exceeded timeout (${timeoutMs} ms)` };
      });
    } catch (error) {
      return { exitCode: -1, output: messageOf(error) };
    }
  }
}
