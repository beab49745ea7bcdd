/** Finds the tasks whose node has been down for longer than they wait for it. */

import type { Node, Task } from "../../shared/domain/objects.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import type { MemberRow } from "./network-wire.ts";

export class OverdueTasks {
  /** The nodes that are down, each with its overdue tasks. */
  readonly #down = new Map<NodeId, Set<TaskId>>();

  putNode(id: NodeId, node: Node | undefined): void {
    if (node?.status.state !== "down") this.#down.delete(id);
    else if (!this.#down.has(id)) this.#down.set(id, new Set());
  }

  of({ id, nodeId }: Task): Pick<MemberRow, "nodeDown" | "overdue"> {
    const overdue = this.#down.get(nodeId);
    return overdue ? { nodeDown: true, ...(overdue.has(id) && { overdue: true }) } : {};
  }

  /** Returns the tasks that have become overdue. */
  sweep(on: (id: NodeId) => readonly Task[], isDue: (task: Task) => boolean): readonly Task[] {
    return [...this.#down].flatMap(([nodeId, overdue]) => {
      const due = on(nodeId).filter((task) => !overdue.has(task.id) && isDue(task));
      for (const { id } of due) overdue.add(id);
      return due;
    });
  }
}
