/** Probes process tasks, and keeps their health in their folders for the next agent. */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Clock } from "../../../shared/util/clock.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { HealthLoop, type ProbeOutcome } from "../../health/health-loop.ts";
import type { Pauses } from "../pause/pauses.ts";
import type { HealthStatus, RuntimeEvent } from "../runtime.ts";
import type { Launch } from "./launch.ts";
import { type RunningTask, runProbe } from "./probe-driver.ts";

export interface ProcessHealthOptions {
  readonly pauses: Pauses;
  readonly folderOf: (taskId: TaskId) => string;
  readonly running: (taskId: TaskId) => Promise<RunningTask | undefined>;
  readonly emit: (event: RuntimeEvent) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class ProcessHealth {
  readonly #options: ProcessHealthOptions;
  readonly #loop: HealthLoop;
  readonly #decisiveProbes = new Map<TaskId, ProbeOutcome>();

  constructor(options: ProcessHealthOptions) {
    this.#options = options;
    this.#loop = new HealthLoop({
      clock: options.clock,
      wasPausedSince: (taskId, sinceMs) => options.pauses.wasPausedSince(taskId, sinceMs),
      probe: (taskId, _plan, signal) => this.#probe(taskId, signal),
      onChange: (taskId, status, { output, exitCode }) => {
        this.#decisiveProbes.set(taskId, { output, exitCode });
        void this.#keep(taskId, status);
        options.emit({ kind: "health", taskId, status, output, exitCode });
      },
    });
  }

  async add(taskId: TaskId, plan: NonNullable<Launch["health"]>, startedMs: number): Promise<void> {
    this.#loop.add(taskId, plan, startedMs, await this.#kept(taskId));
  }

  status(taskId: TaskId): HealthStatus {
    return this.#loop.status(taskId);
  }

  decisiveProbe(taskId: TaskId): ProbeOutcome | undefined {
    return this.#decisiveProbes.get(taskId);
  }

  /** Ends the probes. The decisive one stays until `forget`. */
  drop(taskId: TaskId): void {
    this.#loop.drop(taskId);
  }

  forget(taskId: TaskId): void {
    this.#decisiveProbes.delete(taskId);
  }

  close(): void {
    this.#loop.close();
  }

  async #probe(taskId: TaskId, signal: AbortSignal): Promise<ProbeOutcome> {
    const { running, pauses } = this.#options;
    const task = await running(taskId);
    if (task === undefined) return { exitCode: -1, output: "the process does not run" };
    const isPaused = pauses.wasPausedSince(taskId, Number.POSITIVE_INFINITY);
    if (isPaused) return { exitCode: -1, output: "the process is paused" };
    return runProbe(task, signal);
  }

  /** Keeps a healthy task healthy when the agent restarts. */
  async #keep(taskId: TaskId, status: string): Promise<void> {
    try {
      await writeFile(this.#fileOf(taskId), status, { mode: 0o600 });
    } catch (error) {
      this.#options.logger.debug({ taskId, error }, "the task was removed while it was probed");
    }
  }

  async #kept(taskId: TaskId): Promise<"healthy" | "unhealthy" | undefined> {
    if (this.status(taskId) !== "none") return undefined;
    const text = await readFile(this.#fileOf(taskId), "utf8").catch(() => "");
    return text === "healthy" || text === "unhealthy" ? text : undefined;
  }

  #fileOf(taskId: TaskId): string {
    return join(this.#options.folderOf(taskId), "health");
  }
}
