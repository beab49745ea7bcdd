/**
 * Renders task metrics with cAdvisor's names and labels, so that its dashboards work, plus short
 * labels (`service`, `task`, `node`). Uses the last sample: a scrape does not ask the engine.
 */

import type { TaskState } from "../../shared/domain/task-state.ts";
import { slotName } from "../../shared/domain/tasks/task-name.ts";
import type { Instant } from "../../shared/util/clock.ts";
import {
  counter,
  gauge,
  labelName,
  type MetricFamily,
  type MetricLabels,
  type Sample,
} from "../../shared/util/metrics.ts";
import type { UsageSample } from "../runtime/runtime.ts";
import type { MeasuredTask } from "../task/worker-loop.ts";

export interface NodeNames {
  readonly nodeId: string;
  readonly hostname: string;
}

export function containerLabels(
  { task, spec, containerId }: MeasuredTask,
  node: NodeNames,
): MetricLabels {
  const name = slotName(task);
  const fullName = `${name}.${task.id}`;
  const swarm: MetricLabels = {
    "com.docker.swarm.service.id": task.serviceId,
    "com.docker.swarm.service.name": task.serviceName,
    "com.docker.swarm.task.id": task.id,
    "com.docker.swarm.task.name": fullName,
    "com.docker.swarm.node.id": node.nodeId,
  };
  const labels: Record<string, string> = {
    id: `/docker/${containerId}`,
    image: spec.TaskTemplate?.ContainerSpec?.Image ?? "",
    name: fullName,
    service: task.serviceName,
    task: name,
    node: node.hostname,
  };
  const own = { ...spec.TaskTemplate?.ContainerSpec?.Labels, ...swarm };
  const stack = spec.Labels?.["com.docker.stack.namespace"];
  if (stack !== undefined) own["com.docker.stack.namespace"] ??= stack;
  for (const [key, value] of Object.entries(own)) {
    labels[`container_label_${labelName(key)}`] = value;
  }
  return labels;
}

export interface Measured {
  readonly of: MeasuredTask;
  readonly usage: UsageSample;
}

type Measure = Exclude<keyof UsageSample, "taskId">;

const USAGE: readonly (readonly [name: string, help: string, measure: Measure])[] = [
  ["container_cpu_usage_seconds_total", "Cumulative cpu time consumed in seconds.", "cpuSeconds"],
  ["container_memory_usage_bytes", "Current memory usage in bytes.", "memoryBytes"],
  [
    "container_memory_working_set_bytes",
    "Memory in use that cannot be reclaimed at once.",
    "memoryBytes",
  ],
  [
    "container_spec_memory_limit_bytes",
    "Memory limit for the container; 0: none.",
    "memoryLimitBytes",
  ],
  [
    "container_network_receive_bytes_total",
    "Cumulative count of bytes received.",
    "networkRxBytes",
  ],
  [
    "container_network_transmit_bytes_total",
    "Cumulative count of bytes transmitted.",
    "networkTxBytes",
  ],
  ["container_fs_reads_bytes_total", "Cumulative count of bytes read.", "ioReadBytes"],
  ["container_fs_writes_bytes_total", "Cumulative count of bytes written.", "ioWriteBytes"],
  ["container_processes", "Number of processes.", "pids"],
  [
    "container_oom_events_total",
    "Processes that the kernel has killed for lack of memory.",
    "oomKills",
  ],
];

/** cAdvisor's further labels. */
const LABELS: { readonly [Name in Measure]?: MetricLabels } = {
  cpuSeconds: { cpu: "total" },
  networkRxBytes: { interface: "eth0" },
  networkTxBytes: { interface: "eth0" },
};

export function containerFamilies(
  measured: readonly Measured[],
  node: NodeNames,
  sampledMs: Instant,
): readonly MetricFamily[] {
  const rows = measured.map((one) => ({ ...one, labels: containerLabels(one.of, node) }));
  return [
    ...USAGE.map(([name, help, measure]) => {
      const samples = rows.flatMap(({ usage, labels }) => {
        const value = usage[measure];
        return value === undefined ? [] : [{ labels: { ...labels, ...LABELS[measure] }, value }];
      });
      return (name.endsWith("_total") ? counter : gauge)(name, help, samples);
    }),
    gauge(
      "container_last_seen",
      "Last time the container was seen, in seconds since the epoch.",
      rows.map(({ labels }) => ({ labels, value: sampledMs / 1000 })),
    ),
    gauge(
      "container_start_time_seconds",
      "Start time of the container, in seconds since the epoch.",
      rows.flatMap(({ labels, of }) =>
        of.startedMs === null ? [] : [{ labels, value: of.startedMs / 1000 }],
      ),
    ),
  ];
}

export interface NodeUsage {
  readonly cpuRatio: number;
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly memoryTotalBytes: number;
}

export interface AgentState {
  readonly states: Iterable<TaskState>;
  readonly running: number;
  /** Whether the session with the leader is open. */
  readonly connected: boolean;
  readonly runtimeUp: boolean;
}

export function nodeFamilies(
  { hostname }: NodeNames,
  usage: NodeUsage,
  agent: AgentState,
): readonly MetricFamily[] {
  const of = { node: hostname };
  const one = (value: number): readonly Sample[] => [{ labels: of, value }];
  const counts = new Map<TaskState, number>();
  for (const state of agent.states) counts.set(state, (counts.get(state) ?? 0) + 1);
  const assigned = [...counts.values()].reduce((sum, count) => sum + count, 0);
  return [
    gauge("skep_node_cpus", "Cores of this machine.", one(usage.cpus)),
    gauge("skep_node_cpu_cores_used", "Cores in use on the whole machine.", one(usage.cpuRatio)),
    gauge("skep_node_memory_bytes", "Memory in use on the whole machine.", one(usage.memoryBytes)),
    gauge("skep_node_memory_total_bytes", "Memory of this machine.", one(usage.memoryTotalBytes)),
    gauge("skep_node_tasks_assigned", "Tasks assigned to this node.", one(assigned)),
    gauge("skep_node_tasks_running", "Tasks whose container runs.", one(agent.running)),
    gauge(
      "skep_node_tasks",
      "Tasks assigned to this node, by state.",
      [...counts].map(([state, value]) => ({ labels: { ...of, state }, value })),
    ),
    gauge(
      "skep_session_connected",
      "1 while the leader is connected.",
      one(agent.connected ? 1 : 0),
    ),
    gauge("skep_runtime_up", "1 while the runtime answers.", one(agent.runtimeUp ? 1 : 0)),
  ];
}
