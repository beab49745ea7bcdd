/** Says which updates requests judge, and what the edges must do for that. */

import { failsCheck } from "../../../../shared/domain/labels/check-labels.ts";
import { STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";
import { isUnreachable } from "../../../../shared/domain/nodes/node-absence.ts";
import type { Service, Task } from "../../../../shared/domain/objects.ts";
import { isHeld } from "../../../../shared/domain/specs/served-spec.ts";
import { isWanted } from "../../../../shared/domain/task-state.ts";
import { roleOf } from "../../../../shared/domain/verdict/role.ts";
import type { SiteOrder } from "../../../../shared/features/sites/sites-topic.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { specRevisionId, type TaskId } from "../../../../shared/util/ids.ts";
import { changeSince, compareSpecs } from "../../../orchestrator/dirty.ts";
import { historyOf } from "../../../orchestrator/history.ts";
import { rollbackOf } from "../../../orchestrator/next-spec.ts";
import type { ReadTx } from "../../../store/types.ts";
import { comparingPercentOf } from "./compare.ts";

/** The level of `UpdateStatus.requests`. */
const LEVEL = 8;
const ASKED_TASKS = 8;
/** By then the tasks of a lost node have been replaced, if they can be. */
const LOST_NODE_MS = 120_000;

/**
 * True while the site's update goes on, or its canary waits. A rollback is never judged, and
 * neither is an update that only moves the last finished version to other nodes.
 */
export function isJudged(tx: ReadTx, service: Service): boolean {
  const goesOn = service.updateStatus?.state === "updating" || service.canary?.phase === "waiting";
  if (!goesOn || tx.level < LEVEL || isHeld(service)) return false;
  const revisionOf = (version: number) =>
    tx.get("specRevision", specRevisionId(service.id, version));
  const revision = revisionOf(service.specVersion);
  if (revision !== undefined && rollbackOf(revision) !== undefined) return false;
  const finished = revisionOf(historyOf(service).at(-1) ?? 0);
  return finished === undefined || compareSpecs(finished.spec, service.spec) !== "placement";
}

export function isOutdated(tx: ReadTx, service: Service, task: Task): boolean {
  const specOf = (version: number) =>
    tx.get("specRevision", specRevisionId(service.id, version))?.spec;
  return changeSince(service, task, specOf) === "task";
}

/** @param canaryPercent the share that a label gives to a canary */
export function trialOrderOf(
  tx: ReadTx,
  service: Service,
  canaryPercent: number | undefined,
): Pick<SiteOrder, "trial" | "canary"> {
  if (!isJudged(tx, service)) return {};
  // The reserve is among these.
  const serving = tx
    .by("task", "service", service.id)
    .filter((task) => isWanted(task) && task.status.state === "running" && !failsCheck(task))
    .filter((task) => !isUnreachable(tx.get("node", task.nodeId)));
  const idsOf = (isOld: boolean): readonly TaskId[] =>
    serving.flatMap((task) => (isOutdated(tx, service, task) === isOld ? task.id : [])).sort();
  const [fresh, old] = [idsOf(false), idsOf(true)];
  const trial = { new: fresh.slice(0, ASKED_TASKS), old: old.slice(0, ASKED_TASKS) };
  if (service.updateStatus?.requests?.verdict !== "suspected") return { trial };
  const percent = comparingPercentOf(canaryPercent ?? (100 * fresh.length) / (serving.length || 1));
  return { trial: { ...trial, isComparing: true }, canary: { tasks: fresh, percent } };
}

/** True if a node has just been lost, or another server of the site's stack lacks a task. */
export function isDisturbed(tx: ReadTx, service: Service, now: Instant): boolean {
  const hasLostNode = [...tx.all("node")].some(
    (node) => isUnreachable(node) && now - (node.downSinceMs ?? 0) < LOST_NODE_MS,
  );
  const stack = service.spec.Labels?.[STACK_LABEL];
  const isMissing = (task: Task): boolean =>
    isWanted(task) &&
    (task.status.state !== "running" || isUnreachable(tx.get("node", task.nodeId)));
  const isShort = (other: Service): boolean =>
    other.id !== service.id &&
    other.spec.Labels?.[STACK_LABEL] === stack &&
    roleOf(other.spec) === "server" &&
    tx.by("task", "service", other.id).some(isMissing);
  return hasLostNode || (stack !== undefined && [...tx.all("service")].some(isShort));
}
