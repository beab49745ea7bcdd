/** Reads the nodes' reports on memory. A node may lie, so it is heard only about its own tasks. */

import {
  MACHINE_KEY,
  type MachineReport,
  MEMORY_TOPIC,
  type MemoryReport,
  type TaskReport,
} from "../../../shared/domain/memory/memory-topic.ts";
import { machineStepOf, stepped } from "../../../shared/domain/memory/steps.ts";
import type { Node, NodeMemory, Task } from "../../../shared/domain/objects.ts";
import { isOnNode } from "../../../shared/domain/task-state.ts";
import type { Rows } from "../../../shared/domain/topic.ts";
import type { NodeId, TaskId } from "../../../shared/util/ids.ts";
import { type NodeReports, nodeReports } from "../../checks/node-reports.ts";
import type { ReadTx } from "../../store/types.ts";

export const MEMORY_REPORTS: NodeReports<MemoryReport> = nodeReports(MEMORY_TOPIC);

export type Reports = ReadonlyMap<NodeId, Rows<MemoryReport>>;

/** Undefined also if the node's engine runs in another machine, which has another size. */
export function machineOf(node: Node, reports: Reports): MachineReport | undefined {
  const report = reports.get(node.id)?.get(MACHINE_KEY);
  if (report === undefined || !("machine" in report)) return undefined;
  const engineBytes = node.description?.resources.memoryBytes ?? 0;
  return Math.abs(report.totalBytes - engineBytes) <= engineBytes / 20 ? report : undefined;
}

export function usageOf(tx: ReadTx, task: Task, reports: Reports): TaskReport | undefined {
  const report = isOnNode(task) ? reports.get(task.nodeId)?.get(task.id) : undefined;
  const node = report && tx.get("node", task.nodeId);
  if (!report || !("bytes" in report) || !node || node.status.state === "down") return undefined;
  const most = node.description?.resources.memoryBytes ?? 0;
  const [bytes, startBytes] = [
    Math.min(report.bytes, most),
    Math.min(report.startBytes ?? 0, most),
  ];
  return { ...report, bytes, startBytes };
}

export function usagesOn(
  tx: ReadTx,
  nodeId: NodeId,
  reports: Reports,
): readonly (TaskReport & { readonly task: Task })[] {
  return [...(reports.get(nodeId)?.keys() ?? [])].flatMap((id) => {
    const task = tx.get("task", id as TaskId);
    const usage = task?.nodeId === nodeId ? usageOf(tx, task, reports) : undefined;
    return task && usage ? { ...usage, task } : [];
  });
}

/** Returns what to store of the nodes that report. The nodes of one machine get equal numbers. */
export function measureNodes(tx: ReadTx, reports: Reports): readonly Omit<NodeMemory, "meta">[] {
  const reporting = [...reports.keys()].flatMap((id) => {
    const node = tx.get("node", id);
    const report = node && node.status.state !== "down" && machineOf(node, reports);
    return report ? { ...report, id } : [];
  });
  return [...Map.groupBy(reporting, ({ machine }) => machine)].flatMap(([machine, nodes]) => {
    const [first, ...others] = nodes.sort((a, b) => (a.id < b.id ? -1 : 1));
    if (first === undefined) return [];
    const { totalBytes } = first;
    // Each node takes the tasks of the others for other programs.
    const theirs = others.flatMap(({ id }) => usagesOn(tx, id, reports));
    const rest = theirs.reduce((left, { bytes }) => left - bytes, first.otherBytes);
    const last = tx.get("nodeMemory", first.id)?.otherBytes;
    const otherBytes = stepped(Math.max(0, rest), last, machineStepOf(totalBytes));
    return nodes.map(({ id }) => ({ id, totalBytes, otherBytes, machine }));
  });
}
