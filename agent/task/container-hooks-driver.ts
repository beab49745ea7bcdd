/**
 * Runs the commands that a task's container has for after its start and before its stop. An agent
 * runs them once. If it restarts before the task's state has moved on, they run again.
 */

import type { ContainerHook, ServiceSpec } from "../../shared/domain/spec.ts";
import { hideValues } from "../../shared/domain/specs/quoted-values.ts";
import { untilAborted } from "../../shared/node/until-aborted.ts";
import { bounded } from "../../shared/node/with-timeout.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { plainLine } from "../../shared/util/plain-text.ts";
import { type Runtime, TaskRejected } from "../runtime/runtime.ts";

interface HooksHost {
  readonly runtime: Pick<Runtime, "exec">;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Aborts when the agent stops. */
  readonly stopped: AbortSignal;
}

const MAX_ERROR_CHARACTERS = 600;

export class ContainerHooks {
  readonly #host: HooksHost;
  readonly #id: TaskId;
  readonly #spec: ServiceSpec;
  #started: Promise<void> | undefined;
  #stopped: Promise<void> | undefined;

  constructor(host: HooksHost, id: TaskId, spec: ServiceSpec = {}) {
    this.#host = host;
    this.#id = id;
    this.#spec = spec;
  }

  /** Rejects if a command fails. `signal` ends only the wait, which a later call takes up. */
  async afterStart(hooks: readonly ContainerHook[], signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    this.#started ??= this.#run("post_start", hooks, this.#host.stopped);
    await untilAborted(this.#started, signal);
  }

  /** A command that fails, or takes longer than `limitMs`, does not keep the container running. */
  beforeStop(hooks: readonly ContainerHook[], limitMs: number): Promise<void> {
    const { clock, logger, stopped } = this.#host;
    this.#stopped ??= bounded(clock, limitMs, stopped, (signal) =>
      this.#run("pre_stop", hooks, signal),
    ).catch((error: unknown) =>
      logger.warn({ task: this.#id, err: messageOf(error) }, "a pre_stop hook failed"),
    );
    return this.#stopped;
  }

  async #run(name: string, hooks: readonly ContainerHook[], signal: AbortSignal): Promise<void> {
    for (const hook of hooks) {
      const outcome = await this.#host.runtime.exec?.(this.#id, hook, signal);
      if (outcome === undefined) return;
      if (outcome.exitCode === 0) continue;
      const message = `${name} hook ${hook.Cmd?.[0]} exited with ${outcome.exitCode}: ${outcome.output.trim()}`;
      throw new TaskRejected(plainLine(hideValues(message, this.#spec), MAX_ERROR_CHARACTERS));
    }
  }
}
