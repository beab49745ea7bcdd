/** Judges an awaited service by its present spec. What its earlier specs did counts for nothing. */

import type { StartCondition } from "../../../shared/domain/labels/start-condition.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import { isHeld } from "../../../shared/domain/specs/served-spec.ts";
import { isTerminal, isWanted } from "../../../shared/domain/task-state.ts";
import { specRevisionId } from "../../../shared/util/ids.ts";
import { placeOf } from "../../orchestrator/hold.ts";
import { rollbackOf } from "../../orchestrator/next-spec.ts";
import { isSkipped } from "../../orchestrator/one-shot.ts";
import { endedByItself, restartRulesOf, shouldRestart } from "../../orchestrator/policy.ts";
import { isUpToDate } from "../../orchestrator/up-to-date.ts";
import type { ReadTx } from "../../store/types.ts";
import { isMetBy } from "./start-order.ts";

/** Returns each slot's tasks of the present spec, but none from before a run of another spec. */
function presentSlots(tx: ReadTx, service: Service): readonly (readonly Task[])[] {
  const all = tx.by("task", "service", service.id).filter((task) => task.desiredState !== "remove");
  return [...Map.groupBy(all, placeOf).values()].map((slot) => {
    const tasks = slot.toSorted(
      (a, b) => a.specVersion - b.specVersion || a.meta.createdMs - b.meta.createdMs,
    );
    const last = tasks.findLastIndex((task) => !isUpToDate(tx, service, task));
    // A start-first update that was undone leaves its old task running.
    return tasks.filter(
      (task, at) => at > last || (isWanted(task) && isUpToDate(tx, service, task)),
    );
  });
}

export function meetsNow(tx: ReadTx, service: Service, condition: StartCondition): boolean {
  if (isHeld(service)) return false;
  // The update still watches its new tasks, and may yet roll them back.
  if (condition === "healthy" && service.updateStatus?.state === "updating") return false;
  const present = new Set(presentSlots(tx, service).flatMap((tasks) => tasks.map(({ id }) => id)));
  return isMetBy(tx, service, condition, ({ id }) => present.has(id));
}

/** Returns the last failed task of a slot that the restart policy has given up, if there is one. */
export function failedForGood(tx: ReadTx, service: Service): Task | undefined {
  if (isHeld(service) || isSkipped(service) || service.schedule !== undefined) return undefined;
  const rules = restartRulesOf(service.spec, true);
  for (const tasks of presentSlots(tx, service)) {
    const last = tasks.at(-1);
    if (last === undefined || tasks.some(isWanted) || last.status.state === "complete") continue;
    if (tasks.some(({ runsAgain }) => runsAgain)) continue;
    if (isTerminal(last.status.state) && !shouldRestart(last, tasks, rules)) return last;
  }
  return undefined;
}

/** Returns a task that has failed in a slot whose next task has not arrived. */
export function lastFailure(tx: ReadTx, service: Service): Task | undefined {
  const open = presentSlots(tx, service).filter((tasks) =>
    tasks.every(({ status }) => status.state !== "complete"),
  );
  return open.flat().findLast(endedByItself);
}

/** Says who brought the service back to its present spec, and when. Undefined if nobody did. */
export function rollbackTo(
  tx: ReadTx,
  { id, specVersion }: Service,
): { readonly isAutomatic: boolean; readonly atMs: number } | undefined {
  const revision = tx.get("specRevision", specRevisionId(id, specVersion));
  const kind = revision && rollbackOf(revision);
  return revision && kind && { isAutomatic: kind === "automatic", atMs: revision.meta.createdMs };
}
