/**
 * Finds the tasks that must not keep the image that their node ran last. Their replica has run on
 * another node since, where a newer image of the same tag may have converted its data.
 */

import { isUnpinnedWriter } from "../../shared/domain/images/unpinned-writer.ts";
import type { Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { compareTaskStates } from "../../shared/domain/task-state.ts";
import { hasRun } from "../../shared/domain/tasks/milestones.ts";
import { cached } from "../../shared/util/cached.ts";
import type { ReadTx } from "../store/types.ts";

/** The result reads each service's tasks once, so it is valid only as long as `tx`. */
export function followsOtherNodeIn(tx: ReadTx): (task: Task, spec: ServiceSpec) => boolean {
  const slots = new Map<string, ReadonlyMap<number, readonly Task[]>>();
  return (task, spec) => {
    const { serviceId, slot, nodeId, status } = task;
    // A global service has no slots, and its tasks never change their node.
    if (slot === 0 || compareTaskStates(status.state, "running") >= 0) return false;
    if (!isUnpinnedWriter(task, spec)) return false;
    const runs = cached(slots, serviceId, () =>
      Map.groupBy(tx.by("task", "service", serviceId).filter(hasRun), (run) => run.slot),
    );
    // The newer image may be why it has failed elsewhere, and then this node's image rescues it.
    const [last] = (runs.get(slot) ?? [])
      .filter((run) => run.nodeId === nodeId || run.status.state !== "failed")
      .sort((a, b) => b.meta.createdMs - a.meta.createdMs);
    return last !== undefined && last.nodeId !== nodeId;
  };
}
