/** Shows a held update where Docker's clients look for a reason: in the errors of tasks. */

import type { Hold, Service, Task } from "../../shared/domain/objects.ts";
import { isHeld } from "../../shared/domain/specs/served-spec.ts";
import { reasonOf } from "../../shared/domain/task-reasons/reason-of.ts";
import { type TaskError, withError } from "../../shared/domain/task-reasons/words.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { cached } from "../../shared/util/cached.ts";
import type { NodeId, ServiceId, TaskId } from "../../shared/util/ids.ts";
import { placeOf } from "../orchestrator/hold.ts";
import { isUpToDate } from "../orchestrator/up-to-date.ts";
import type { FrozenTx, ReadTx } from "../store/types.ts";

/**
 * For `docker service ps`: a task that serves during a hold says what its successor waits for. A
 * task that was stopped while it waited for other services waits no more.
 */
export function holdExplainer(tx: FrozenTx): (task: Task) => Task {
  const errors = new Map<ServiceId, TaskError | null>();
  const heldError = (service: Service | undefined): TaskError | null => {
    if (service?.hold === undefined || !isHeld(service)) return null;
    const { err, reason } = errorOfHold(service.hold);
    return { err: `update ${err}`, reason: { kind: "update-held", obstacle: reason } };
  };
  return (task) => {
    const { serviceId, status } = task;
    if (!isWanted(task) && status.state === "pending" && reasonOf(status)?.kind === "services") {
      const { err, reason, ...rest } = status;
      return { ...task, status: rest };
    }
    const error = cached(errors, serviceId, () => heldError(tx.get("service", serviceId)));
    if (error === null || !isWanted(task) || status.state !== "running" || status.err) return task;
    return { ...task, status: withError(status, error) };
  };
}

/**
 * For the filter `_up-to-date`, which only progress bars use: a pending stand-in for each task that
 * a held update will make. Without one, a waiting `docker service update` would print no reason.
 */
export function comingTasks(tx: ReadTx, service: Service): readonly Task[] {
  const { id, meta, spec, specVersion, jobIteration, hold } = service;
  if (hold === undefined || !isHeld(service)) return [];
  const outdated = tx
    .by("task", "service", id)
    .filter((task) => isWanted(task) && !isUpToDate(tx, service, task));
  const places = new Map(outdated.map((task) => [placeOf(task), task]));
  const first = { slot: jobIteration === undefined ? 1 : 0, nodeId: "" as NodeId };
  return (places.size > 0 ? [...places.values()] : [first]).map(({ slot, nodeId }, at) => ({
    id: `next${at}${id}` as TaskId,
    meta,
    serviceId: id,
    serviceName: spec.Name ?? "",
    slot,
    nodeId: slot === 0 ? nodeId : first.nodeId,
    specVersion,
    desiredState: "running",
    status: { state: "pending", timestampMs: hold.sinceMs, message: "held", ...errorOfHold(hold) },
    networks: [],
    endpointPorts: [],
    assignedGeneric: [],
    ...(jobIteration !== undefined && { jobIteration }),
  }));
}

function errorOfHold({ reason, unmet = [] }: Hold): TaskError {
  return { err: reason, reason: { kind: "services", dependencies: unmet } };
}
