/** Encodes the most frequent change, a task's state or node, without the rest of the task. */
import type { skep } from "../../proto/messages.ts";
import { decodeDesiredState, decodeList, intern } from "../../shared/domain/codec.ts";
import {
  copyTask,
  decodeGenericResource,
  decodeTaskStatus,
  encodeGenericResource,
  encodeTaskStatus,
} from "../../shared/domain/gen/objects.ts";
import type { Task } from "../../shared/domain/objects.ts";
import { taskStateNumber } from "../../shared/domain/task-state.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import { asStored, migrated } from "./migrated.ts";
import type { State } from "./state.ts";
import type { Change } from "./types.ts";

/** Undefined when a delta can't express the change. */
export function taskDelta(before: Task, after: Task): skep.v1.TaskDelta.$Properties | undefined {
  if (!sameButForHotFields(before, after)) return undefined;
  const delta: skep.v1.TaskDelta.$Properties = { id: after.id, updatedMs: after.meta.updatedMs };
  if (before.status !== after.status) delta.status = encodeTaskStatus(after.status);
  if (before.nodeId !== after.nodeId) {
    if (after.nodeId === "") return undefined;
    delta.nodeId = after.nodeId;
  }
  if (before.desiredState !== after.desiredState) {
    delta.desiredState = taskStateNumber(after.desiredState);
  }
  if (!sameGeneric(before, after)) {
    delta.assignedGeneric = after.assignedGeneric.map(encodeGenericResource);
    delta.setsAssignedGeneric = true;
  }
  if (before.milestonesMs !== after.milestonesMs) {
    if (!after.milestonesMs?.length) return undefined;
    delta.milestonesMs = after.milestonesMs.slice();
  }
  return delta;
}

/** By identity, because a spread keeps unchanged fields. */
function sameButForHotFields(before: Task, after: Task): boolean {
  return (
    before.serviceId === after.serviceId &&
    before.serviceName === after.serviceName &&
    before.hostname === after.hostname &&
    before.unkeptPaths === after.unkeptPaths &&
    before.serviceRemovedMs === after.serviceRemovedMs &&
    before.slot === after.slot &&
    before.specVersion === after.specVersion &&
    before.networks === after.networks &&
    before.endpointPorts === after.endpointPorts &&
    before.jobIteration === after.jobIteration &&
    before.ownSpec === after.ownSpec &&
    before.startAfterMs === after.startAfterMs &&
    before.replaces === after.replaces &&
    before.runsAgain === after.runsAgain &&
    before.hasPassed === after.hasPassed &&
    before.volumes === after.volumes
  );
}

function sameGeneric(before: Task, after: Task): boolean {
  const [one, other] = [before.assignedGeneric, after.assignedGeneric];
  return one === other || (one.length === 0 && other.length === 0);
}

/** Fails to compile when Task has a field that is neither here nor compared above. */
type Hot =
  "id" | "meta" | "status" | "nodeId" | "desiredState" | "assignedGeneric" | "milestonesMs";
type Cold =
  | "serviceId"
  | "serviceName"
  | "slot"
  | "specVersion"
  | "networks"
  | "endpointPorts"
  | "jobIteration"
  | "ownSpec"
  | "startAfterMs"
  | "replaces"
  | "runsAgain"
  | "hasPassed"
  | "hostname"
  | "unkeptPaths"
  | "serviceRemovedMs"
  | "volumes";
type EveryFieldHasASide = Exclude<keyof Task, Hot | Cold> extends never ? true : never;
true satisfies EveryFieldHasASide;

export function applyDelta(
  state: State,
  delta: skep.v1.TaskDelta.$Properties,
  index: number,
): Change | undefined {
  const before = state.get("task", (delta.id ?? "") as TaskId);
  if (before === undefined) return undefined;
  const stored = copyTask(asStored(before));
  stored.meta = {
    versionIndex: index,
    createdMs: before.meta.createdMs,
    updatedMs: delta.updatedMs ?? 0,
  };
  if (delta.status) stored.status = decodeTaskStatus(delta.status);
  if (delta.nodeId) stored.nodeId = intern(delta.nodeId) as NodeId;
  if (delta.desiredState) stored.desiredState = decodeDesiredState(delta.desiredState);
  if (delta.setsAssignedGeneric) {
    stored.assignedGeneric = decodeList(delta.assignedGeneric, decodeGenericResource);
  }
  if (delta.milestonesMs?.length) stored.milestonesMs = delta.milestonesMs.slice();
  const after = Object.freeze(migrated("task", stored));
  state.put("task", after);
  return { table: "task", kind: "update", after, before };
}
