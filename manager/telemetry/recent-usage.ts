/** Keeps each node's last report of usage, for the page's sums and for the leader's duties. */

import type { TaskUsageSample } from "../../shared/domain/api/usage-report.ts";
import type { Usage, UsageTotals } from "../../shared/features/live/protocol.ts";
import { cached } from "../../shared/util/cached.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId, ServiceId } from "../../shared/util/ids.ts";
import type { UsageReader } from "../topics/usage-reader.ts";
import type { UsageBatch } from "./telemetry-store.ts";

interface NodeReport {
  readonly atMs: Instant;
  readonly node: Usage;
  readonly freeBytes: number;
  /** The samples of each service's tasks on the node. */
  readonly services: ReadonlyMap<string, readonly TaskUsageSample[]>;
}

export const NO_USAGE: UsageReader = { ofService: () => [], freeBytesOn: () => undefined };

/** Nodes report at least once a minute, unless they are away. */
const MAX_AGE_MS = 60_000;

export class RecentUsage implements UsageReader {
  readonly #serviceOf: (taskId: TaskUsageSample["taskId"]) => string | undefined;
  readonly #reports = new Map<string, NodeReport>();

  constructor(serviceOf: (taskId: TaskUsageSample["taskId"]) => string | undefined) {
    this.#serviceOf = serviceOf;
  }

  record({ node, tasks }: UsageBatch): void {
    const services = new Map<string, TaskUsageSample[]>();
    for (const sample of tasks) {
      const service = this.#serviceOf(sample.taskId);
      if (service) cached(services, service, () => []).push(sample);
    }
    const usage = [node.cpuRatio, node.memoryBytes] as const;
    const freeBytes = node.memoryTotalBytes - node.memoryBytes;
    this.#reports.set(node.nodeId, { atMs: node.timestampMs, node: usage, freeBytes, services });
  }

  ofService(id: ServiceId, now: Instant): readonly TaskUsageSample[] {
    this.#forgetOld(now);
    return [...this.#reports.values()].flatMap(({ services }) => services.get(id) ?? []);
  }

  freeBytesOn(id: NodeId, now: Instant): number | undefined {
    const report = this.#reports.get(id);
    return report && report.atMs >= now - MAX_AGE_MS ? report.freeBytes : undefined;
  }

  totals(now: Instant): UsageTotals {
    this.#forgetOld(now);
    const nodes: Record<string, Usage> = {};
    const services = new Map<string, Usage>();
    for (const [id, { node, services: ofNode }] of this.#reports) {
      nodes[id] = rounded(node);
      for (const [service, samples] of ofNode) {
        services.set(service, samples.reduce(added, services.get(service) ?? [0, 0]));
      }
    }
    return {
      nodes,
      services: Object.fromEntries([...services].map(([id, usage]) => [id, rounded(usage)])),
    };
  }

  #forgetOld(now: Instant): void {
    for (const [id, { atMs }] of this.#reports) {
      if (atMs < now - MAX_AGE_MS) this.#reports.delete(id);
    }
  }
}

function added([cpu, memoryBytes]: Usage, sample: TaskUsageSample): Usage {
  return [cpu + sample.cpuRatio, memoryBytes + sample.memoryBytes];
}

function rounded([cpu, memoryBytes]: Usage): Usage {
  return [Math.round(cpu * 1_000) / 1_000, memoryBytes];
}
