/** Sums current usage by service, task or node, for `skep top`. */

import type { TopEntry } from "../../shared/domain/api/node-reports.ts";
import type {
  NodeUsageSample,
  TaskUsageSample,
  UsageHistory,
} from "../../shared/domain/api/usage-report.ts";
import type { ReadTx } from "../store/types.ts";

export const TOP_KINDS = ["service", "task", "node"] as const;
export type TopKind = (typeof TOP_KINDS)[number];

const NO_TASKS = {
  Tasks: 0,
  NetworkRxBytes: 0,
  NetworkTxBytes: 0,
  IoReadBytes: 0,
  IoWriteBytes: 0,
  Pids: 0,
};

function newest(samples: readonly TaskUsageSample[]): readonly TaskUsageSample[] {
  const byTask = new Map<string, TaskUsageSample>();
  for (const sample of samples) {
    const other = byTask.get(sample.taskId);
    if (other === undefined || other.timestampMs < sample.timestampMs) {
      byTask.set(sample.taskId, sample);
    }
  }
  return [...byTask.values()];
}

/** Without ended tasks; highest CPU usage first, then by name. */
export function topOf(tx: ReadTx, usage: UsageHistory, by: TopKind): readonly TopEntry[] {
  const entries = new Map<string, TopEntry>();
  for (const sample of newest(usage.tasks)) {
    const task = tx.get("task", sample.taskId);
    if (task === undefined || task.status.state !== "running") continue;
    const node = tx.get("node", sample.nodeId);
    const hostname = node?.description?.hostname ?? sample.nodeId;
    const service = tx.get("service", task.serviceId)?.spec.Name ?? task.serviceName;
    const name = {
      service: { Name: service },
      task: {
        Name: `${service}.${task.slot === 0 ? task.nodeId : task.slot}`,
        Service: service,
        Node: hostname,
      },
      node: { Name: hostname },
    }[by];
    const key = by === "task" ? task.id : by === "node" ? sample.nodeId : task.serviceId;
    entries.set(key, add(entries.get(key), name, sample));
  }
  if (by === "node") measureNodes(tx, entries, usage.nodes);
  return [...entries.values()].sort((a, b) => b.Cpu - a.Cpu || (a.Name < b.Name ? -1 : 1));
}

/** A node's CPU and memory are the whole machine's, as on the page. The rest is its tasks'. */
function measureNodes(
  tx: ReadTx,
  entries: Map<string, TopEntry>,
  samples: readonly NodeUsageSample[],
): void {
  for (const [id, entry] of entries) entries.set(id, { ...entry, MemoryLimitBytes: 0 });
  for (const sample of samples.toSorted((a, b) => a.timestampMs - b.timestampMs)) {
    const description = tx.get("node", sample.nodeId)?.description;
    if (description === undefined) continue;
    entries.set(sample.nodeId, {
      Name: description.hostname,
      ...(entries.get(sample.nodeId) ?? NO_TASKS),
      Cpu: sample.cpuRatio,
      Cpus: description.resources.nanoCpus / 1e9,
      MemoryBytes: sample.memoryBytes,
      MemoryLimitBytes: sample.memoryTotalBytes,
    });
  }
}

function add(
  sum: TopEntry | undefined,
  name: { readonly Name: string; readonly Service?: string; readonly Node?: string },
  sample: TaskUsageSample,
): TopEntry {
  return {
    ...name,
    Tasks: (sum?.Tasks ?? 0) + 1,
    Cpu: (sum?.Cpu ?? 0) + sample.cpuRatio,
    MemoryBytes: (sum?.MemoryBytes ?? 0) + sample.memoryBytes,
    MemoryLimitBytes: (sum?.MemoryLimitBytes ?? 0) + sample.memoryLimitBytes,
    NetworkRxBytes: (sum?.NetworkRxBytes ?? 0) + sample.networkRxBytes,
    NetworkTxBytes: (sum?.NetworkTxBytes ?? 0) + sample.networkTxBytes,
    IoReadBytes: (sum?.IoReadBytes ?? 0) + sample.ioReadBytes,
    IoWriteBytes: (sum?.IoWriteBytes ?? 0) + sample.ioWriteBytes,
    Pids: (sum?.Pids ?? 0) + sample.pids,
  };
}
