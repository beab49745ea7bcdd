/** Orphans the tasks of removed nodes, because no agent will report on them. */
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { type DutyOptions, runDuty } from "../store/duty.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { WriteTx } from "../store/types.ts";

/** More than a machine runs, so that a removal is usually one write. */
const TASKS_A_WRITE = 2_000;

/**
 * Returns false if the node has tasks left for another write. A completed task keeps its state,
 * because an orphaned one would run again.
 */
export function orphanSomeTasks(tx: WriteTx, nodeId: NodeId, now: Instant): boolean {
  const tasks = tx
    .by("task", "node", nodeId)
    .filter(({ status }) => status.state !== "orphaned" && status.state !== "complete");
  const message = "Task belonged to a node that has been deleted";
  for (const task of tasks.slice(0, TASKS_A_WRITE)) {
    const status = { ...task.status, state: "orphaned", timestampMs: now, message } as const;
    tx.update("task", { ...task, status });
  }
  return tasks.length <= TASKS_A_WRITE;
}

/** On the leader: orphans the tasks that a node's removal left, also under an earlier leader. */
export function startOrphaning(options: DutyOptions, signal: AbortSignal): void {
  const { store, clock } = options;
  const removed = new Set<NodeId>();
  runDuty(options, signal, {
    load: (tx) => {
      for (const { nodeId } of theCluster(tx)?.removedNodes ?? []) removed.add(nodeId);
    },
    apply: (change) => {
      if (change.table !== "node" || change.kind !== "remove") return false;
      removed.add(change.before.id);
      return true;
    },
    plan: () => [...removed],
    execute: async (nodes) => {
      for (const id of nodes) {
        if (await store.update((tx) => orphanSomeTasks(tx, id, clock.now()), signal)) {
          removed.delete(id);
        }
      }
      return removed.size > 0 ? clock.now() : null;
    },
    failure: "cannot orphan the tasks of a removed node yet",
  });
}
