/**
 * Knows the nodes on which a task of a small service is about to run. Their statuses overtake those
 * of a large service. The node counts and not the task, because an agent sends no new statuses
 * until its earlier ones are written.
 */

import type { Task } from "../../shared/domain/objects.ts";
import { wantedReplicas } from "../../shared/domain/specs/replica-range.ts";
import { compareTaskStates } from "../../shared/domain/task-state.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import { type Change, type ReadTx, SMALL_WRITE } from "../store/types.ts";

const NONE: ReadonlySet<NodeId> = new Set();

export class SmallStarts {
  readonly #starting = new Map<TaskId, NodeId>();

  /** None while many small services start at once: then they are the backlog. */
  get nodes(): ReadonlySet<NodeId> {
    const { size } = this.#starting;
    return size === 0 || size > SMALL_WRITE ? NONE : new Set(this.#starting.values());
  }

  note(tx: ReadTx, change: Change): void {
    if (change.table !== "task") return;
    const { before, after } = change;
    if (after !== undefined && isStarting(after)) {
      if (isOfSmallService(tx, after)) this.#starting.set(after.id, after.nodeId);
    } else if (before !== undefined && this.#starting.size > 0) this.#starting.delete(before.id);
  }
}

function isStarting({ desiredState, status: { state } }: Task): boolean {
  return (
    desiredState === "running" &&
    compareTaskStates(state, "assigned") >= 0 &&
    compareTaskStates(state, "running") < 0
  );
}

function isOfSmallService(tx: ReadTx, { serviceId }: Task): boolean {
  const service = serviceId === "" ? undefined : tx.get("service", serviceId);
  return service?.spec.Mode?.Replicated !== undefined && wantedReplicas(service) <= SMALL_WRITE;
}
