/** Starts a list of capabilities, passes each call on to all of them, and stops them in reverse. */

import type { Finding } from "../../shared/domain/api/node-reports.ts";
import type { Loop } from "../../shared/domain/nodes/failing-loop.ts";
import { clearFailures, noteLeftOut } from "../../shared/node/loop-health.ts";
import { untilAborted } from "../../shared/node/until-aborted.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { MetricFamily } from "../../shared/util/metrics.ts";
import type { StopReason } from "../membership/lifecycle.ts";
import { problem } from "../network/doctor/finding.ts";
import type { DoctorFacts } from "../network/doctor/findings.ts";
import type { NetworkChange } from "../network/model.ts";
import { combineTaskHooks, type TaskHooks } from "../task/task-hooks.ts";
import type {
  Capability,
  CapabilityNode,
  ContainerHooks,
  RunningCapability,
} from "./capability.ts";

interface Started {
  readonly capability: Capability;
  readonly running: RunningCapability;
  readonly logger: Logger;
}

export class CapabilityRunner {
  #started: Started[] = [];

  /** An error of one of these hooks fails the task's step, as an error of the runtime does. */
  readonly tasks: TaskHooks = combineTaskHooks(() =>
    this.#started.flatMap(({ running }) => running.tasks ?? []),
  );

  readonly containers: ContainerHooks = {
    attached: (task, networking) => this.#tell((hooks) => hooks.attached?.(task, networking)),
    beside: (taskId, beside) => this.#tell((hooks) => hooks.beside?.(taskId, beside)),
    started: (taskId) => this.#tell((hooks) => hooks.started?.(taskId)),
    released: (taskId) => this.#tell((hooks) => hooks.released?.(taskId)),
  };

  /** If a capability cannot start, this stops the earlier ones and rejects with its error. */
  async start(capabilities: readonly Capability[], node: CapabilityNode): Promise<void> {
    try {
      for (const capability of capabilities) {
        const logger = node.logger.child({ part: capability.name });
        const running = await capability.start({ ...node, logger });
        if (running !== undefined) this.#started.push({ capability, running, logger });
      }
    } catch (error) {
      await this.stop("fallen-out");
      throw error;
    }
  }

  /** Returns what the capability's `start` returned, or undefined if it does not run. */
  find<Running extends RunningCapability>(wanted: Capability<Running>): Running | undefined {
    const started = this.#started.find(({ capability }) => capability === wanted);
    return started?.running as Running | undefined;
  }

  run(): void {
    void this.#callAll("a capability's work has failed", async (running, name) => {
      try {
        await running.run?.();
      } catch (error) {
        if (this.#started.length > 0) noteLeftOut(workOf(name), error);
        throw error;
      }
    });
  }

  beforeApply(change: NetworkChange): void {
    void this.#callAll(NOT_APPLIED, (running) => running.beforeApply?.(change));
  }

  /** Never rejects: the whole cluster's updates wait for this node's acknowledgement. */
  apply(change: NetworkChange): Promise<void> {
    return this.#callAll(NOT_APPLIED, async (running, name) => {
      if (running.apply === undefined) return;
      const loop = applyingOf(name);
      try {
        await running.apply(change);
        clearFailures(loop);
      } catch (error) {
        noteLeftOut(loop, error);
        throw error;
      }
    });
  }

  async diagnose(facts: DoctorFacts): Promise<readonly Finding[]> {
    const findings = this.#started.map(async ({ capability, running }) => {
      try {
        return (await running.diagnose?.(facts)) ?? [];
      } catch (error) {
        return [problem(capability.name, `cannot be checked: ${messageOf(error)}`)];
      }
    });
    return (await Promise.all(findings)).flat();
  }

  families(): readonly MetricFamily[] {
    return this.#started.flatMap(({ running }) => running.metrics?.() ?? []);
  }

  /** Never rejects. */
  prepareStop(why: StopReason): Promise<void> {
    return this.#callAll("a capability could not prepare its stop", (one) =>
      one.prepareStop?.(why),
    );
  }

  /** Never rejects. From this call on, no capability hears of changes. */
  async stop(why: StopReason): Promise<void> {
    const started = this.#started.toReversed();
    this.#started = [];
    for (const one of started) {
      clearFailures(workOf(one.capability.name));
      clearFailures(applyingOf(one.capability.name));
      await logFailure(one, "a capability did not stop cleanly", (running) => {
        const stopped = Promise.resolve(running.stop?.(why));
        // A node that leaves must finish its cleaning. Otherwise the process ends, and its work with it.
        const endsProcess = why === "restart" || why === "shutdown";
        return endsProcess ? untilAborted(stopped, AbortSignal.timeout(STOP_MS), tooSlow) : stopped;
      });
    }
  }

  #tell(call: (hooks: Partial<ContainerHooks>) => void): void {
    const message = "a capability could not follow a container";
    void this.#callAll(message, ({ containers = {} }) => call(containers));
  }

  /** Makes all calls at once and in the list's order, and then waits for them. */
  async #callAll(failure: string, call: Call): Promise<void> {
    await Promise.all(this.#started.map((one) => logFailure(one, failure, call)));
  }
}

/** Long enough for restic to remove its lock. */
const STOP_MS = 8_000;
const tooSlow = (): Error => new Error(`its work has not ended within ${STOP_MS / 1000} s`);

const NOT_APPLIED = "a capability could not apply the managers' network state";

type Call = (running: RunningCapability, name: string) => void | Promise<void>;

function workOf(capability: string): Loop {
  return { name: `the part "${capability}" has ended until skepd restarts` };
}

function applyingOf(capability: string): Loop {
  return { name: `passing network changes to ${capability}` };
}

async function logFailure(
  { capability, running, logger }: Started,
  message: string,
  call: Call,
): Promise<void> {
  try {
    await call(running, capability.name);
  } catch (error) {
    logger.error({ err: messageOf(error) }, message);
  }
}
