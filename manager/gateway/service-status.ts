/** Counts tasks for `docker service ls`. Pure. */

import type { Service, Task } from "../../shared/domain/objects.ts";
import { DEFAULTS } from "../../shared/domain/spec.ts";
import { wantedReplicas } from "../../shared/domain/specs/replica-range.ts";
import { isStopped } from "../../shared/domain/specs/stopped.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { ServiceStatus } from "./render-service.ts";

export function serviceStatus(
  service: Service,
  tasks: readonly Task[],
  isDown: (node: NodeId) => boolean,
): ServiceStatus {
  const mode = service.spec.Mode;
  const job = mode?.ReplicatedJob !== undefined || mode?.GlobalJob !== undefined;
  let running = 0;
  let wanted = 0;
  let completed = 0;
  for (const task of tasks) {
    if (job && task.jobIteration !== service.jobIteration) continue;
    if (task.status.state === "complete") completed++;
    // A dead node's tasks stay "running". Swarm counts them and their replacements: 4/3 replicas.
    if (isDown(task.nodeId)) continue;
    if (task.status.state === "running") running++;
    // The CLI adds the completed ones.
    const counts = job
      ? task.desiredState === "complete" && task.status.state !== "complete"
      : task.desiredState === "running";
    if (counts) wanted++;
  }
  return {
    RunningTasks: running,
    DesiredTasks: desired(service, wanted),
    CompletedTasks: completed,
  };
}

function desired(service: Service, wanted: number): number {
  if (isStopped(service)) return 0;
  const mode = service.spec.Mode;
  if (mode?.Global !== undefined || mode?.GlobalJob !== undefined) return wanted;
  if (mode?.ReplicatedJob !== undefined)
    return mode.ReplicatedJob.MaxConcurrent ?? DEFAULTS.job.MaxConcurrent;
  return wantedReplicas(service);
}
