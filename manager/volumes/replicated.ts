/** Says whether a replica with an empty volume would get the data from the other replicas. */

import { failsCheck, isUnfit } from "../../shared/domain/labels/check-labels.ts";
import { labelOf } from "../../shared/domain/labels/label-values.ts";
import type { Task } from "../../shared/domain/objects.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { isReachable } from "./home.ts";
import { REPLICATED_LABEL } from "./labels.ts";
import type { User, VolumeView } from "./volume-view.ts";

export function isReplicated(view: VolumeView, name: string): boolean {
  const hasData = (task: Task): boolean =>
    isWanted(task) &&
    task.status.state === "running" &&
    !isUnfit(task) &&
    isReachable(view.nodeOf(task.nodeId));
  const isFilled = ({ service: { id, spec }, slot }: User): boolean => {
    if (labelOf(spec, REPLICATED_LABEL) !== "on") return false;
    const sound = view.tasksOf(id).filter(hasData);
    // While none serves, the newest data may be only in the lost volume.
    return sound.some((one) => one.slot !== slot) && !sound.every(failsCheck);
  };
  const users = view.usersOf(name);
  return users.length > 0 && users.every((user) => user.volume.perSlot && isFilled(user));
}
