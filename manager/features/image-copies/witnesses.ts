/** Knows which nodes the cluster itself has given an image: for a task, or as a second copy. */

import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { Task } from "../../../shared/domain/objects.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { compareTaskStates } from "../../../shared/domain/task-state.ts";
import { imageKey } from "../../../shared/features/image-copies/topics.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { NodeId, ServiceId } from "../../../shared/util/ids.ts";
import type { ReadTx } from "../../store/types.ts";
import { specOfTask } from "../problems/services/service-tasks.ts";

function assignedImage(tx: ReadTx, task: Task): string | undefined {
  if (compareTaskStates(task.status.state, "assigned") < 0) return undefined;
  return imageKey(imageOf(specOfTask(tx, task)));
}

export class Witnesses {
  /** By the image's key. A few rejected tasks push the one that ran out of the store's history. */
  readonly #assigned = new Map<string, Map<ServiceId, Set<NodeId>>>();
  readonly #keepers = new Map<string, Set<NodeId>>();

  /** Notes the store's tasks, and forgets removed services and the images that no node holds. */
  update(tx: ReadTx, held: ReadonlyMap<string, unknown>): void {
    for (const task of tx.all("task")) {
      const image = assignedImage(tx, task);
      if (!task.nodeId || image === undefined) continue;
      const services = cached(this.#assigned, image, () => new Map<ServiceId, Set<NodeId>>());
      cached(services, task.serviceId, () => new Set<NodeId>()).add(task.nodeId);
    }
    for (const [image, services] of this.#assigned) {
      for (const id of services.keys()) if (!tx.get("service", id)) services.delete(id);
      if (!held.has(image)) this.#assigned.delete(image);
    }
    for (const image of this.#keepers.keys()) if (!held.has(image)) this.#keepers.delete(image);
  }

  hadTask(tx: ReadTx, nodeId: NodeId, serviceId: ServiceId, image: string): boolean {
    if (this.#assigned.get(image)?.get(serviceId)?.has(nodeId)) return true;
    const tasks = tx.by("task", "service", serviceId);
    return tasks.some((task) => task.nodeId === nodeId && assignedImage(tx, task) === image);
  }

  /** A nightly job may first need its stack's image long after the deploy's token has expired. */
  ranInStack(tx: ReadTx, nodeId: NodeId, serviceId: ServiceId, image: string): boolean {
    const stackOf = (id: ServiceId): string | undefined =>
      tx.get("service", id)?.spec.Labels?.[STACK_LABEL];
    const stack = stackOf(serviceId);
    if (stack === undefined) return false;
    const services = [...(this.#assigned.get(image) ?? [])];
    return services.some(([id, nodes]) => nodes.has(nodeId) && stackOf(id) === stack);
  }

  noteCopy(nodeId: NodeId, image: string): void {
    cached(this.#keepers, image, () => new Set<NodeId>()).add(nodeId);
  }

  keepsCopy(nodeId: NodeId, image: string): boolean {
    return this.#keepers.get(image)?.has(nodeId) ?? false;
  }
}
