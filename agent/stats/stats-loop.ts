/**
 * Samples the tasks' usage for the managers and /metrics. Takes one sample at a time, so that a
 * slow engine gets fewer requests.
 */
import type { skep } from "../../proto/messages.ts";
import type { Loop } from "../../shared/domain/nodes/failing-loop.ts";
import type { OomKills } from "../../shared/domain/tasks/oom-topic.ts";
import { clearFailures, noteFailure } from "../../shared/node/loop-health.ts";
import { sleepUntilTick } from "../../shared/node/sleep.ts";
import { bounded } from "../../shared/node/with-timeout.ts";
import type { Clock, Instant } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { MetricFamily } from "../../shared/util/metrics.ts";
import type { Runtime, UsageSample } from "../runtime/runtime.ts";
import type { MeasuredTask } from "../task/worker-loop.ts";
import {
  type AgentState,
  containerFamilies,
  type Measured,
  type NodeNames,
  type NodeUsage,
  nodeFamilies,
} from "./container-metrics.ts";
import { RecentOomKills } from "./recent-oom-kills.ts";

const LOOP: Loop = { name: "measuring the usage of tasks" };

export interface UsageLoopOptions {
  readonly runtime: Pick<Runtime, "usage" | "list">;
  readonly running: () => readonly TaskId[];
  readonly describe: (id: TaskId) => MeasuredTask | undefined;
  readonly state: () => Pick<AgentState, "states" | "connected">;
  readonly node: NodeNames & { readonly nodeId: NodeId };
  readonly readNode: () => Promise<NodeUsage>;
  readonly send: (batch: skep.v1.UsageBatch.$Properties) => void;
  readonly reportOomKills: (id: TaskId, kills: OomKills | undefined) => void;
  /** Gets each sample of all running tasks. */
  readonly onSample?: ((samples: readonly UsageSample[]) => void) | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly intervalMs?: number;
}

const INTERVAL_MS = 10_000;
const SAMPLE_TIMEOUT_MS = 8_000;

interface Previous {
  readonly at: Instant;
  readonly cpuSeconds: number;
}

export class UsageLoop {
  readonly #options: UsageLoopOptions;
  readonly #previous = new Map<TaskId, Previous>();
  readonly #oomKills = new RecentOomKills();
  #samples: readonly UsageSample[] = [];
  #sampledMs: Instant = 0;
  #node: NodeUsage = { cpuRatio: 0, cpus: 0, memoryBytes: 0, memoryTotalBytes: 0 };
  /** In a row. */
  #failures = 0;

  constructor(options: UsageLoopOptions) {
    this.#options = options;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, intervalMs = INTERVAL_MS } = this.#options;
    while (!signal.aborted) {
      await this.sample(signal);
      await sleepUntilTick(clock, intervalMs, signal);
    }
  }

  async sample(signal: AbortSignal): Promise<void> {
    const { clock, send, reportOomKills, logger } = this.#options;
    try {
      const [samples, node] = await bounded(clock, SAMPLE_TIMEOUT_MS, signal, (inTime) =>
        Promise.all([this.#usage(inTime), this.#options.readNode()]),
      );
      this.#samples = samples;
      this.#node = node;
      this.#sampledMs = clock.now();
      send(this.#batch(samples, node, this.#sampledMs));
      for (const [id, kills] of this.#oomKills.update(samples, this.#sampledMs))
        reportOomKills(id, kills);
      this.#options.onSample?.(samples);
      this.#failures = 0;
      clearFailures(LOOP);
    } catch (error) {
      if (signal.aborted) return;
      noteFailure(LOOP, error);
      // An engine that starts many containers at once may miss one sample.
      const level = ++this.#failures === 2 ? "warn" : "debug";
      logger[level]({ error: messageOf(error) }, "usage cannot be sampled");
    }
  }

  async #usage(signal: AbortSignal): Promise<readonly UsageSample[]> {
    const { runtime, running, node } = this.#options;
    const ids = running();
    if (ids.length > 0) return await runtime.usage(ids, signal);
    // Without tasks, this still checks that the runtime answers.
    await runtime.list(node.nodeId, signal);
    return [];
  }

  families(): readonly MetricFamily[] {
    const { describe, node, running, state } = this.#options;
    const measured = this.#samples.flatMap((usage): Measured[] => {
      const of = describe(usage.taskId);
      return of === undefined ? [] : [{ of, usage }];
    });
    const agent = { ...state(), running: running().length, runtimeUp: this.#failures === 0 };
    return [
      ...nodeFamilies(node, this.#node, agent),
      ...containerFamilies(measured, node, this.#sampledMs),
    ];
  }

  #batch(
    samples: readonly UsageSample[],
    node: NodeUsage,
    now: Instant,
  ): skep.v1.UsageBatch.$Properties {
    const known = new Set(samples.map(({ taskId }) => taskId));
    for (const id of this.#previous.keys()) if (!known.has(id)) this.#previous.delete(id);
    return {
      timestampMs: now,
      tasks: samples.map((sample) => {
        const before = this.#previous.get(sample.taskId);
        this.#previous.set(sample.taskId, { at: now, cpuSeconds: sample.cpuSeconds });
        const cpuRatio = ratio(before, sample.cpuSeconds, now);
        return { ...sample, cpuRatio };
      }),
      nodeCpuRatio: node.cpuRatio,
      nodeMemoryBytes: node.memoryBytes,
      nodeMemoryTotalBytes: node.memoryTotalBytes,
    };
  }
}

/** Cores in use between two samples. A restarted container counts from 0. */
function ratio(before: Previous | undefined, cpuSeconds: number, now: Instant): number {
  if (before === undefined || now <= before.at || cpuSeconds < before.cpuSeconds) return 0;
  return (cpuSeconds - before.cpuSeconds) / ((now - before.at) / 1000);
}
