/** Says what a process task's documents mean to the agent. */

import type { TaskId } from "../../../shared/util/ids.ts";
import type { HealthStatus, Observed } from "../runtime.ts";
import type { ExitRecord, Launch, StartedRecord } from "./launch.ts";
import { errorOf } from "./unseen-files.ts";

export interface TaskRecords {
  readonly launch: Launch;
  readonly started: StartedRecord | null;
  readonly exit: ExitRecord | null;
}

export function observedFrom(
  taskId: TaskId,
  { launch, started, exit }: TaskRecords,
  health: HealthStatus,
): Observed {
  const state = exit !== null ? "exited" : started === null ? "created" : "running";
  return {
    taskId,
    containerId: `process-${taskId}`,
    state,
    pid: state === "running" ? (started?.pid ?? 0) : 0,
    health: state === "running" && launch.health !== null ? health : "none",
    exitCode: exit?.exitCode ?? 0,
    oomKilled: exit?.oomKilled ?? false,
    error: exit === null ? "" : errorOf(launch, exit),
    ...(exit?.wentDown && { engineEndedSince: true }),
    startedMs: started?.startedMs ?? null,
    finishedMs: exit?.finishedMs ?? null,
    ports:
      state === "running"
        ? (started?.ports ?? []).map(({ protocol, targetPort, publishedPort }) => ({
            ...{ name: "", protocol, targetPort, publishedPort },
            publishMode: "host",
          }))
        : [],
  };
}
