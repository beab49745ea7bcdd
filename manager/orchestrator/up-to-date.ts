/**
 * Whether a task matches its service's current spec, for the CLI's progress bars. Tasks from before
 * a scaling still match.
 */
import type { Service, Task } from "../../shared/domain/objects.ts";
import { specRevisionId } from "../../shared/util/ids.ts";
import type { FrozenTx } from "../store/types.ts";
import { isDirty } from "./dirty.ts";

export function isUpToDate(tx: FrozenTx, service: Service, task: Task): boolean {
  const specOf = (version: number) =>
    tx.get("specRevision", specRevisionId(service.id, version))?.spec;
  return (
    task.jobIteration === service.jobIteration &&
    !isDirty(service, task, specOf, tx.get("node", task.nodeId))
  );
}
