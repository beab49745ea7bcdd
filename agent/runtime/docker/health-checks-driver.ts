/**
 * Runs Podman's health checks on machines without systemd, which Podman needs to schedule them.
 * Podman reports the results as events.
 */
import { existsSync } from "node:fs";
import type { HealthConfig } from "../../../shared/domain/spec.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { EngineClient } from "../../engine/client-driver.ts";
import { planHealth } from "../../health/health.ts";
import { HealthLoop, type ProbeOutcome } from "../../health/health-loop.ts";
import type { Observed } from "../runtime.ts";

/** Podman checks this path, too. */
const SYSTEMD = "/run/systemd/system";

interface PodmanContainer {
  readonly Config?: { readonly Healthcheck?: HealthConfig | null };
}

interface PodmanHealth {
  readonly Status?: string;
  readonly Log?: readonly { readonly ExitCode?: number; readonly Output?: string }[] | null;
}

export interface HealthChecksOptions {
  readonly client: EngineClient;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class HealthChecks {
  readonly #options: HealthChecksOptions;
  readonly #loop: HealthLoop;
  readonly #containers = new Map<TaskId, string>();

  constructor(options: HealthChecksOptions) {
    this.#options = options;
    this.#loop = new HealthLoop({
      clock: options.clock,
      probe: (taskId, _plan, signal) => this.#check(taskId, signal),
      onChange: () => {},
    });
  }

  see({ taskId, containerId, state, health, startedMs }: Observed): void {
    const checked = state === "running" && health !== "none";
    if (!checked) this.drop(taskId);
    else if (!this.#containers.has(taskId) && !existsSync(SYSTEMD)) {
      this.#containers.set(taskId, containerId);
      void this.#begin(taskId, containerId, startedMs ?? this.#options.clock.now());
    }
  }

  drop(taskId: TaskId): void {
    if (this.#containers.delete(taskId)) this.#loop.drop(taskId);
  }

  async #begin(taskId: TaskId, containerId: string, startedMs: number): Promise<void> {
    const { client, logger } = this.#options;
    const { signal } = new AbortController();
    try {
      if (!(await client.isPodman(signal))) return;
      const path = `/libpod/containers/${containerId}/json`;
      const { Config } = await client.call<PodmanContainer>("GET", path, {}, signal);
      const plan = planHealth(Config?.Healthcheck ?? undefined);
      if (plan !== null && this.#containers.has(taskId)) this.#loop.add(taskId, plan, startedMs);
    } catch (error) {
      this.#containers.delete(taskId);
      logger.debug({ task: taskId, err: messageOf(error) }, "health checks");
    }
  }

  async #check(taskId: TaskId, signal: AbortSignal): Promise<ProbeOutcome> {
    const path = `/libpod/containers/${this.#containers.get(taskId)}/healthcheck`;
    const { Log } = await this.#options.client.call<PodmanHealth>("GET", path, {}, signal);
    const last = Log?.at(-1);
    return { exitCode: last?.ExitCode ?? 0, output: last?.Output ?? "" };
  }

  close(): void {
    this.#loop.close();
  }
}
