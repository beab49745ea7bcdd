/** Says for each place of a service's tasks whether it has reached the present spec. */

import { isPerNode } from "../../../../shared/domain/service-mode.ts";
import { DEFAULTS } from "../../../../shared/domain/spec.ts";
import { groupBy } from "../../../../shared/util/group-by.ts";
import {
  hasEnded,
  isWanted,
  mayGiveUp,
  mustComplete,
  restartsAlways,
  runs,
  type Snapshot,
  type StackService,
  type StackTask,
  slotOf,
} from "./snapshot.ts";

export interface SlotState {
  /**
   * - `running`, `completed`: the slot has reached the present spec.
   * - `starting`: a task of the present spec is on its way, or is a job's that runs.
   * - `outdated`: the update has not reached the slot.
   * - `abandoned`: the last task failed, and the restart policy allows no other.
   */
  readonly kind: "running" | "completed" | "starting" | "outdated" | "abandoned";
  readonly task: StackTask;
}

export function slotsOf(service: StackService, snapshot: Snapshot): readonly SlotState[] {
  const { Spec: spec } = service;
  const kept = service.tasks.filter((task) => task.DesiredState !== "remove");
  const isJob = mustComplete(service, snapshot);
  const slots = groupBy(kept, (task) => slotOf(task, spec));
  return [...slots].flatMap(([key, tasks]) => {
    const state = stateOf(tasks, service, isJob, snapshot);
    if (state === undefined || !isPerNode(spec) || state.kind === "completed") return state ?? [];
    // A global service updates and restarts nothing on a node that is down, paused or drained.
    const node = snapshot.nodes.get(key);
    const takesPart = node?.Status.State !== "down" && node?.Spec.Availability === "active";
    const isLeft = state.kind !== "abandoned" && !tasks.some(isWanted);
    return takesPart && !isLeft ? state : [];
  });
}

function stateOf(
  tasks: readonly StackTask[],
  { Spec: spec }: StackService,
  isJob: boolean,
  snapshot: Snapshot,
): SlotState | undefined {
  const wanted = tasks.filter(isWanted);
  const current = wanted.filter((task) => task.isUpToDate);
  const running = isJob ? undefined : current.find((task) => runs(task, snapshot));
  if (running !== undefined) return { kind: "running", task: running };
  const task = current.at(-1) ?? wanted.at(-1) ?? tasks.at(-1);
  if (task === undefined) return undefined;
  if (!task.isUpToDate) return { kind: "outdated", task };
  if (task.Status.State === "complete" && !restartsAlways(spec)) return { kind: "completed", task };
  // The orchestrator writes a task's end and its replacement together.
  const isAbandoned = wanted.length === 0 && hasEnded(task) && mayGiveUp(spec);
  const isLimited = spec.TaskTemplate?.RestartPolicy?.Condition !== "none";
  const isFinal = !isLimited || ["failed", "rejected"].includes(task.Status.State);
  return { kind: isAbandoned && isFinal ? "abandoned" : "starting", task };
}

/** Returns how many slots the service must fill. */
export function wantedOf({ Spec: spec }: StackService, slots: readonly SlotState[]): number {
  if (isPerNode(spec)) return slots.length;
  const job = spec.Mode?.ReplicatedJob;
  if (job === undefined) return spec.Mode?.Replicated?.Replicas ?? DEFAULTS.replicated.Replicas;
  return job.TotalCompletions ?? job.MaxConcurrent ?? DEFAULTS.job.MaxConcurrent;
}
