/** Turns the reports of nodes and edges into readings of one service's load. */

import type { Task } from "../../../shared/domain/objects.ts";
import type { TaskUsage } from "../../../shared/features/autoscale/signals-topic.ts";
import type { LoadReport } from "../../../shared/features/sites/sites-topic.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NodeId, TaskId } from "../../../shared/util/ids.ts";
import type { Policy } from "./policy.ts";
import type { Reading } from "./rule.ts";

/** Without `skep.scale.warmup`, a task has started when it is calm after the first of these times. */
const WARMUP_MS = { least: 3_000, most: 30_000 };

/** Adds up the usage of a service's tasks, without those that still start. */
export class UsageMeter {
  #warm: ReadonlySet<TaskId> = new Set();

  /** @param usageOf returns the task's fresh sample from its own node */
  read(
    { usage: signals, warmupMs, checksReadiness }: Policy,
    running: readonly Task[],
    usageOf: (task: Task) => TaskUsage | undefined,
    now: Instant,
  ): readonly Reading[] {
    if (signals.length === 0) return [];
    const cpuTarget = signals.find(({ signal }) => signal === "cpu")?.target ?? Infinity;
    const warm = new Set<TaskId>();
    const counted: TaskUsage[] = [];
    const ready: TaskUsage[] = [];
    let silent = 0;
    for (const task of running) {
      const usage = usageOf(task);
      // The task's node wrote the time, and its clock may be ahead.
      const ageMs = Math.abs(now - task.status.timestampMs);
      const isSampled = usage !== undefined && ageMs >= WARMUP_MS.least;
      const isCalm = isSampled && usage[0] <= cpuTarget;
      const hasStarted =
        warmupMs === undefined ? isCalm || ageMs >= WARMUP_MS.most : ageMs >= warmupMs;
      if (hasStarted || this.#warm.has(task.id)) {
        warm.add(task.id);
        if (usage === undefined) silent++;
        else counted.push(usage);
      } else if (isSampled && checksReadiness && warmupMs === undefined) ready.push(usage);
    }
    this.#warm = warm;
    const shares = [...counted, ...withoutStart(ready, counted)];
    const problem = `${silent} of ${running.length} tasks have sent no usage`;
    return signals.map(({ signal, target }) => ({
      signal,
      target,
      ...(running.length > 0 && {
        total: sumOf(shares)[signal === "cpu" ? 0 : 1],
        uncounted: running.length - shares.length,
      }),
      ...(silent > 0 && { problem }),
    }));
  }
}

function sumOf(usages: readonly TaskUsage[]): TaskUsage {
  return usages.reduce((sum, one) => [sum[0] + one[0], sum[1] + one[1]], [0, 0]);
}

/**
 * A task that is ready has its share of the load, which is no more than the mean of the warm tasks.
 * The rest is the work of its start. Without this, each step under a rising load would wait for the
 * longest warm-up, because the new tasks are never calm.
 */
function withoutStart(ready: readonly TaskUsage[], warm: readonly TaskUsage[]): TaskUsage[] {
  if (warm.length === 0) return [];
  const [allCores, allBytes] = sumOf(warm);
  return ready.map(([cores, bytes]) => [
    Math.min(cores, allCores / warm.length),
    Math.min(bytes, allBytes / warm.length),
  ]);
}

/** Adds up a service's requests on all edges. */
export class RequestMeter {
  #before: ReadonlyMap<NodeId, LoadReport> | undefined;

  /** @param problem names an edge that may have requests which nobody knows of */
  read(
    target: number,
    loads: ReadonlyMap<NodeId, LoadReport>,
    replicas: number,
    problem: string | undefined,
  ): Reading {
    let [total, isActive] = [0, false];
    for (const [edge, { open, held, total: count }] of loads) {
      // Held requests have piled up while no task was ready, so they ask for one task only.
      total += Math.max(0, open - held);
      // At zero, a request that is already over has nothing to gain from a task.
      const wasUsed = replicas > 0 && count !== (this.#before?.get(edge)?.total ?? 0);
      isActive ||= open > 0 || held > 0 || wasUsed;
    }
    this.#before = new Map(loads);
    const known = problem === undefined || loads.size > 0;
    return {
      signal: "requests",
      target,
      isActive,
      ...(known && { total }),
      ...(problem && { problem }),
    };
  }
}
