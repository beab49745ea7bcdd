/** Turns the store's objects into what a verdict needs to know. */

import { serveOf } from "../../../../shared/domain/labels/check-labels.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import { isAnswering } from "../../../../shared/domain/nodes/node-absence.ts";
import type { Node, Service, Task } from "../../../../shared/domain/objects.ts";
import { isHeldForMigration } from "../../../../shared/domain/specs/migration-stage.ts";
import { isHeld, servedSpec } from "../../../../shared/domain/specs/served-spec.ts";
import { isStopped } from "../../../../shared/domain/specs/stopped.ts";
import { reasonOf } from "../../../../shared/domain/task-reasons/reason-of.ts";
import { failsHealth } from "../../../../shared/domain/tasks/interrupted.ts";
import type {
  NodeFacts,
  ServiceFacts,
  TaskFacts,
} from "../../../../shared/domain/verdict/facts.ts";
import { roleOf } from "../../../../shared/domain/verdict/role.ts";
import { isPerNode, modeOf, replicasOf } from "../../../orchestrator/policy.ts";

/** @param isAwaited another service waits for this one to complete */
export function serviceFacts(service: Service, isAwaited: boolean): ServiceFacts {
  const { id, spec, updateStatus, canary, waitsFor } = service;
  const mode = modeOf(spec);
  return {
    id,
    name: spec.Name ?? id,
    mode,
    role: storedRoleOf(service, isAwaited),
    replicas: isPerNode(mode) ? undefined : replicasOf(service, 0),
    constraints: servedSpec(service).TaskTemplate?.Placement?.Constraints,
    update: updateStatus && { ...updateStatus, canary: canary?.phase },
    waitsFor,
    heldBy: isHeld(service) ? service.hold?.reason : undefined,
    serve: serveOf(servedSpec(service)),
  };
}

function storedRoleOf(service: Service, isAwaited: boolean): ServiceFacts["role"] {
  if (isHeldForMigration(service)) return "elsewhere";
  if (isStopped(service)) return "stopped";
  return service.schedule === undefined ? roleOf(servedSpec(service), isAwaited) : "scheduled";
}

export function taskFacts(task: Task): TaskFacts {
  const { status } = task;
  return {
    id: task.id,
    slot: task.slot,
    node: task.nodeId,
    version: task.specVersion,
    state: status.state,
    // A task that a stop has ended says nothing about how its service is doing.
    desired: task.runsAgain ? "remove" : task.desiredState,
    sinceMs: status.timestampMs,
    createdMs: task.meta.createdMs,
    message: status.err || undefined,
    reason: status.err ? reasonOf(status) : undefined,
    unhealthy: failsHealth(status) || undefined,
    check: status.check,
  };
}

export function nodeFacts(node: Node): NodeFacts {
  const { spec, status } = node;
  const name = spec.Name || hostnameOf(node);
  const availability = spec.Availability ?? "active";
  return { name, state: status.state, isAnswering: isAnswering(node), availability, traits: node };
}
