/** Decides which nodes may read the cluster for their tasks. */
import { apiAccessOf } from "../../../shared/domain/labels/api-access.ts";
import { isOnNode, isWanted } from "../../../shared/domain/task-state.ts";
import { type NodeId, specRevisionId } from "../../../shared/util/ids.ts";
import type { Change, ReadTx } from "../../store/types.ts";

/**
 * True if the node holds a task with `skep.api=read`. The managers must still want the task: a node
 * could report for ever that a task is stopping.
 */
export function mayRead(tx: ReadTx, nodeId: NodeId): boolean {
  return tx.by("task", "node", nodeId).some((task) => {
    if (!isWanted(task) || !isOnNode(task)) return false;
    if (tx.get("service", task.serviceId) === undefined) return false;
    const revision = tx.get("specRevision", specRevisionId(task.serviceId, task.specVersion));
    return revision !== undefined && apiAccessOf(revision.spec) === "read";
  });
}

/** True if `mayRead` may be false after this change. */
export function mayEndReading(change: Change, nodeId: NodeId): boolean {
  if (change.table === "task") return change.before?.nodeId === nodeId;
  return change.table === "service" && change.kind === "remove";
}
