/**
 * Rejects tasks that no longer fit their node after it changed. Other rules handle paused and
 * drained nodes.
 */

import type { Node, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { nodeMeets } from "../../shared/domain/specs/constraint.ts";
import { reasonOf } from "../../shared/domain/task-reasons/reason-of.ts";
import { REJECTIONS } from "../../shared/domain/task-reasons/words.ts";
import { isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { Change } from "../store/types.ts";
import { hasUpdateEnded } from "./history.ts";
import { changeTask } from "./orchestrator-actions.ts";
import { isJob } from "./policy.ts";
import type { ServiceView } from "./service-view.ts";
import { holderFor } from "./slot-successor.ts";

/**
 * The spec that the task's node must fit: the service's, because a new placement alone replaces no
 * task. But its own while an update has not reached it, and for a job's run.
 */
export function specToKeep(view: ServiceView, task: Task, node: Node): ServiceSpec | undefined {
  const { service, mode } = view;
  if (service === undefined) return undefined;
  const isOutdated = !hasUpdateEnded(service) && view.isDirty(task, new Map([[node.id, node]]));
  const own = isJob(mode) || isOutdated ? view.specOf(task.specVersion) : undefined;
  return own ?? service.spec;
}

/** For a task that stays on a node which its constraints exclude, until its volumes have moved. */
export function withoutPlacement(spec: ServiceSpec): ServiceSpec {
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, Placement: {} } };
}

export function planEnforcement(
  node: Node,
  tasks: readonly Task[],
  specOf: (task: Task) => ServiceSpec | undefined,
  now: Instant,
): readonly Change[] {
  if ((node.spec.Availability ?? "active") !== "active" || node.status.state === "down") return [];
  const total = node.description?.resources;
  let nanoCpus = total?.nanoCpus ?? 0;
  let memoryBytes = total?.memoryBytes ?? 0;
  const changes: Change[] = [];
  for (const task of tasks) {
    if (!isWanted(task) || isTerminal(task.status.state)) continue;
    const spec = specOf(task);
    // A global service chooses its nodes itself.
    if (spec === undefined || spec.Mode?.Global !== undefined) continue;
    const hasOwnRoom = holderFor(task, tasks) === undefined;
    const reserved = hasOwnRoom ? spec.TaskTemplate?.Resources?.Reservations : undefined;
    const cpus = reserved?.NanoCPUs ?? 0;
    const memory = reserved?.MemoryBytes ?? 0;
    // The node has not reported its resources yet.
    const fits = total === undefined || (cpus <= nanoCpus && memory <= memoryBytes);
    if (fits && nodeMeets(spec.TaskTemplate?.Placement?.Constraints, node)) {
      nanoCpus -= cpus;
      memoryBytes -= memory;
    } else {
      const obstacle = reasonOf(task.status);
      const status = {
        ...task.status,
        state: "rejected",
        timestampMs: now,
        message: REJECTIONS["no-longer-fits"],
        reason: { kind: "no-longer-fits", ...(obstacle && { obstacle }) },
      } as const;
      changes.push(changeTask(task, { status }));
    }
  }
  return changes;
}
