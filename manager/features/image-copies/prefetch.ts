/** Chooses the nodes that pull an update's image before the update reaches their tasks. */

import { utf8Text } from "../../../shared/domain/api/json-bytes.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { isOnNode, isWanted } from "../../../shared/domain/task-state.ts";
import type { PrefetchOrder } from "../../../shared/features/image-copies/topics.ts";
import { type NodeId, specRevisionId } from "../../../shared/util/ids.ts";
import { isUpdating } from "../../orchestrator/history.ts";
import { isJob, modeOf } from "../../orchestrator/policy.ts";
import type { ReadTx } from "../../store/types.ts";
import { couldRun } from "./holders.ts";

export interface Prefetch {
  readonly order: PrefetchOrder;
  /** In the order in which the update reaches them. */
  readonly nodes: readonly NodeId[];
}

/** Each task pulls a tag without a digest again, so an early pull would gain little. */
export function mayPrefetch(service: Service): boolean {
  const { spec } = service;
  return isUpdating(service) && !isJob(modeOf(spec)) && imageOf(spec).includes("@");
}

/** A successor mostly gets the node of the task that it replaces, so those nodes are chosen. */
export function planPrefetch(tx: ReadTx, service: Service): Prefetch {
  const { id, spec, registryAuth, previousRegistryAuth, previousSpecVersion } = service;
  const image = imageOf(spec);
  const login = registryAuth && utf8Text(registryAuth);
  const isOldLogin = login === (previousRegistryAuth && utf8Text(previousRegistryAuth));
  const needsIt = (task: Task): boolean => {
    const node = isWanted(task) && isOnNode(task) ? tx.get("node", task.nodeId) : undefined;
    const revision = tx.get("specRevision", specRevisionId(id, task.specVersion));
    // A node gets no login that it would not have without this.
    const mayPull = login === undefined || (isOldLogin && task.specVersion === previousSpecVersion);
    const hasOther = revision !== undefined && imageOf(revision.spec) !== image;
    return mayPull && hasOther && node !== undefined && couldRun(service, node);
  };
  const tasks = tx.by("task", "service", id).filter(needsIt);
  tasks.sort((a, b) => a.slot - b.slot || (a.nodeId < b.nodeId ? -1 : 1));
  return {
    order: { serviceId: id, image, ...(login && { registryAuth: login }) },
    nodes: [...new Set(tasks.map(({ nodeId }) => nodeId))],
  };
}
