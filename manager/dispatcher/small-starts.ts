/**
 * Knows the nodes on which a task of a small service is about to run. Their statuses overtake those
 * of a large service. The node counts and not the task, because an agent sends no new statuses
 * until its earlier ones are written.
 */

import type { Task } from "../../shared/domain/objects.ts";
import { wantedReplicas } from "../../shared/domain/specs/replica-range.ts";
import { compareTaskStates } from "../../shared/domain/task-state.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import { smallest } from "../store/smallest.ts";
import { type Change, type ReadTx, SMALL_WRITE } from "../store/types.ts";

export class SmallStarts {
  readonly #starting = new Map<TaskId, { readonly nodeId: NodeId; readonly replicas: number }>();
  #nodes: ReadonlySet<NodeId> | undefined;

  get nodes(): ReadonlySet<NodeId> {
    this.#nodes ??= new Set(
      smallest(this.#starting.values(), ({ replicas }) => replicas, 1).map(({ nodeId }) => nodeId),
    );
    return this.#nodes;
  }

  note(tx: ReadTx, { table, before, after }: Change): void {
    if (table !== "task") return;
    const replicas = after !== undefined && isStarting(after) ? replicasOf(tx, after) : Infinity;
    if (after !== undefined && replicas <= SMALL_WRITE) {
      this.#starting.set(after.id, { nodeId: after.nodeId, replicas });
    } else if (before === undefined || !this.#starting.delete(before.id)) return;
    this.#nodes = undefined;
  }
}

function isStarting({ desiredState, status: { state } }: Task): boolean {
  return (
    desiredState === "running" &&
    compareTaskStates(state, "assigned") >= 0 &&
    compareTaskStates(state, "running") < 0
  );
}

function replicasOf(tx: ReadTx, { serviceId }: Task): number {
  const service = serviceId === "" ? undefined : tx.get("service", serviceId);
  return service?.spec.Mode?.Replicated ? wantedReplicas(service) : Number.POSITIVE_INFINITY;
}
