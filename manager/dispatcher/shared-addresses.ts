/**
 * Decides which task the nodes hear of, where several hold one fixed address: an old task and its
 * prepared successor, or a task on a lost node and its replacement. The nodes' forwarding entries
 * can lead an address to only one of them.
 */
import { isUnreachable } from "../../shared/domain/nodes/node-absence.ts";
import type { NetworkAttachment, Node, Task } from "../../shared/domain/objects.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import { SetMap } from "../../shared/util/set-map.ts";
import { isUnwanted } from "./network-wire.ts";

export class SharedAddresses {
  readonly #tasks: ReadonlyMap<TaskId, Task>;
  readonly #nodes: ReadonlyMap<NodeId, Node>;
  readonly #holders = new SetMap<string, TaskId>();

  /** The caller keeps both maps current. */
  constructor(tasks: ReadonlyMap<TaskId, Task>, nodes: ReadonlyMap<NodeId, Node>) {
    this.#tasks = tasks;
    this.#nodes = nodes;
  }

  /** Returns the other tasks that hold one of the task's addresses, since their rank may change. */
  put(id: TaskId, before: Task | undefined, after: Task | undefined): readonly TaskId[] {
    if (before?.networks !== after?.networks) {
      for (const key of keysOf(before?.networks)) this.#holders.remove(key, id);
      for (const key of keysOf(after?.networks)) this.#holders.add(key, id);
    }
    return this.#rivalsOf(id, (after ?? before)?.networks);
  }

  /** True if another task has the better claim to one of the task's addresses on that network. */
  isHidden(task: Task, attachment: NetworkAttachment): boolean {
    return this.#rivalsOf(task.id, [attachment]).some((id) => {
      const rival = this.#tasks.get(id);
      const lead = rival === undefined ? -1 : this.#claimOf(rival) - this.#claimOf(task);
      return lead > 0 || (lead === 0 && id < task.id);
    });
  }

  #rivalsOf(id: TaskId, networks: readonly NetworkAttachment[] | undefined): readonly TaskId[] {
    return keysOf(networks).flatMap((key) =>
      [...this.#holders.get(key)].filter((one) => one !== id),
    );
  }

  /** A node that is up counts most, then a running container, then a task that is to stay. */
  #claimOf(task: Task): number {
    const isUp = !isUnreachable(this.#nodes.get(task.nodeId));
    return (isUp ? 4 : 0) + (task.status.state === "running" ? 2 : 0) + (isUnwanted(task) ? 0 : 1);
  }
}

function keysOf(networks: readonly NetworkAttachment[] = []): readonly string[] {
  // Subnets never overlap, so an address needs no network beside it.
  return networks.flatMap(({ addresses }) => addresses);
}
