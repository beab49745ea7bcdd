/** Finds runs in the store, and says how far they are. */

import { type Run, runOf } from "../../../shared/domain/labels/run-label.ts";
import { isUnreachable } from "../../../shared/domain/nodes/node-absence.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import { reasonOf } from "../../../shared/domain/task-reasons/reason-of.ts";
import { compareTaskStates, isOnNode, isWanted } from "../../../shared/domain/task-state.ts";
import { INTERRUPTED } from "../../../shared/domain/tasks/interrupted.ts";
import type { CreatedRun, RunStatus } from "../../../shared/features/run/api.ts";
import { refuse } from "../../../shared/util/document.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import type { ReadTx } from "../../store/types.ts";

export interface StoredRun {
  readonly service: Service;
  readonly run: Run;
  /** Undefined if the task was removed with its node. */
  readonly task: Task | undefined;
}

export function findRun(tx: ReadTx, id: string): StoredRun | undefined {
  const service = tx.get("service", id as ServiceId);
  const run = runOf(service?.spec);
  return service && run && { service, run, task: tx.by("task", "service", service.id)[0] };
}

export function requireRun(tx: ReadTx, id: string): StoredRun {
  return findRun(tx, id) ?? refuse("", `run ${id.slice(0, 40)} not found`, "NOT_FOUND");
}

export function storedRuns(tx: ReadTx): readonly StoredRun[] {
  return [...tx.all("service")].flatMap(({ id }) => findRun(tx, id) ?? []);
}

/** A removed run has no service, but its revision stays until its task has stopped. */
export function unfinishedRuns(tx: ReadTx, of: string): NonNullable<CreatedRun["Others"]> {
  const revisions = [...tx.all("specRevision")].filter(({ spec }) => runOf(spec)?.Service === of);
  return revisions
    .flatMap(({ serviceId }) => tx.by("task", "service", serviceId))
    .filter((task) => isOnNode(task) && !isUnreachable(tx.get("node", task.nodeId)))
    .map((task) => ({
      Name: task.serviceName,
      IsStopping: !isWanted(task) || tx.get("service", task.serviceId) === undefined,
    }));
}

export function mayHaveStarted({ status }: Task): boolean {
  return compareTaskStates(status.state, "starting") >= 0;
}

export function statusOf({ task }: StoredRun): RunStatus {
  if (task === undefined) return { Mark: "gone", State: "orphaned", Reason: "its node is gone" };
  const { state, message, err = "", container } = task.status;
  const reason = reasonOf(task.status);
  const hasFailed = reason?.kind === "exit" && reason.code !== 0 && message !== INTERRUPTED;
  const hasExited = state === "complete" || (state === "failed" && hasFailed);
  const isDrained = !isWanted(task) && !hasExited;
  const Reason = isDrained ? "its node was drained or is gone" : err;
  const fallback = state === "rejected" || state === "orphaned" ? message : "";
  return {
    Mark: `${task.meta.versionIndex}`,
    State: isDrained && !mayHaveStarted(task) ? "shutdown" : state,
    Reason: Reason || fallback,
    ...(reason && !isDrained && { SkepReason: reason }),
    ...(hasExited && { ExitCode: container?.exitCode ?? 0 }),
  };
}
