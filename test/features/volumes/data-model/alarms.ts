/** The fifth invariant: no problem says that data are left or split unless they really are. */
import { isDeepStrictEqual } from "node:util";
import { isSameSpec } from "../../../../shared/domain/specs/same-spec.ts";
import { isWanted } from "../../../../shared/domain/task-state.ts";
import { specRevisionId } from "../../../../shared/util/ids.ts";
import type { DataCluster } from "./data-cluster.ts";
import type { Operator } from "./operator.ts";
import type { Whereabouts } from "./whereabouts.ts";

/** The nodes look at their disks at least once a minute. */
const LOOK_AGAIN_SECONDS = 90;

/** Returns the cause of the problem of left or split data, if the status lists one. */
export function alarmOf({ problems }: DataCluster): string | undefined {
  return problems.list().problems.find(({ kind }) => kind === "left-data")?.cause;
}

/** True if all nodes answer, and each service runs as it was last deployed. */
export function isAtRest(cluster: DataCluster): boolean {
  const { hosts, store } = cluster;
  if (hosts.some(({ isOn, isCutOff }) => !isOn || isCutOff)) return false;
  if (cluster.nodes().some(({ status }) => status.state !== "ready")) return false;
  const running = hosts.flatMap(({ machine }) => machine.running);
  return store.view((tx) => {
    const names: string[] = [];
    for (const { id, spec } of tx.all("service")) {
      const current = tx.by("task", "service", id).filter((task) => {
        const { TaskTemplate } = tx.get("specRevision", specRevisionId(id, task.specVersion)).spec;
        // A new constraint that the task's node meets replaces no task.
        const { Placement } = spec.TaskTemplate;
        const own = { TaskTemplate: { ...TaskTemplate, Placement } };
        const isCurrent = isSameSpec(own, { TaskTemplate: { ...spec.TaskTemplate, Placement } });
        return isCurrent && isWanted(task) && task.status.state === "running";
      });
      if (current.length === 0 || current.length !== spec.Mode.Replicated?.Replicas) return false;
      names.push(...current.map(() => spec.Name));
    }
    return isDeepStrictEqual(names.sort(), running.sort());
  });
}

/** Returns false if the condition does not hold by the time that each node has looked again. */
export async function eventually(operator: Operator, holds: () => boolean): Promise<boolean> {
  for (let seconds = 0; seconds < LOOK_AGAIN_SECONDS && !holds(); seconds++) {
    await operator.sleep(1);
  }
  return holds();
}

export async function checkAlarm(operator: Operator, whereabouts: Whereabouts): Promise<void> {
  const { cluster } = operator;
  const isRight = (): boolean =>
    alarmOf(cluster) === undefined || !isAtRest(cluster) || whereabouts.lacking.length > 0;
  if (await eventually(operator, isRight)) return;
  cluster.ledger.violate("alarms", "a problem lasts while no task lacks data", alarmOf(cluster));
}
