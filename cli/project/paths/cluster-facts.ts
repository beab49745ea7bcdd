/** Reads the facts about tasks from the API's answers. */

import type { ApiService, ApiTask } from "../../../shared/domain/api/api-types.ts";
import { isBind } from "../../../shared/domain/labels/api-access.ts";
import type { TaskSpec } from "../../../shared/domain/spec.ts";
import type { PastTask } from "./facts.ts";

/** Returns the newest task first. */
export function tasksFrom(
  tasks: readonly ApiTask[],
  services: readonly ApiService[],
): readonly PastTask[] {
  const names = new Map(services.map(({ ID, Spec }) => [ID, Spec.Name ?? ID]));
  const createdMs = ({ CreatedAt = "" }: ApiTask): number => Date.parse(CreatedAt);
  return tasks
    .toSorted((a, b) => createdMs(b) - createdMs(a))
    .map((task, at, all) => {
      const isSameSlot = (other: ApiTask): boolean =>
        other.ServiceID === task.ServiceID &&
        (task.Slot ? other.Slot === task.Slot : other.NodeID === task.NodeID);
      const hasEnded = ["shutdown", "remove"].includes(task.DesiredState);
      // A slot's last task speaks for it if it has ended by itself.
      const isLast = (): boolean =>
        task.Status.State !== "shutdown" && all.findIndex(isSameSlot) === at;
      const mounts = (task.Spec as TaskSpec | undefined)?.ContainerSpec?.Mounts ?? [];
      return {
        service: names.get(task.ServiceID) ?? "",
        nodeId: task.NodeID ?? "",
        sources: mounts.filter(isBind).map(({ Source = "" }) => Source),
        outcome: outcomeOf(task),
        isCurrent: !hasEnded || isLast(),
      };
    });
}

function outcomeOf({ Status: { State, ContainerStatus } }: ApiTask): PastTask["outcome"] {
  if (["starting", "running", "complete"].includes(State)) return "well";
  const hasEnded = ["failed", "shutdown", "orphaned"].includes(State);
  return hasEnded && ContainerStatus?.ContainerID ? "ran" : "never";
}
