/** Decides which running replicas move, and says why some stay. */

import type { Instant } from "../../shared/clock.ts";
import { labelOf } from "../../shared/domain/label-values.ts";
import { isUnreachable } from "../../shared/domain/node-absence.ts";
import type { Rebalance, Service } from "../../shared/domain/objects.ts";
import { isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import type { ServiceId, TaskId } from "../../shared/ids.ts";
import type { Rng } from "../../shared/rng.ts";
import { tally } from "../../shared/tally.ts";
import { isOutOfTouch } from "../orchestrator/failover.ts";
import { newTask } from "../orchestrator/new-task.ts";
import { modeOf, restartRulesOf } from "../orchestrator/policy.ts";
import { takesPlaceOf } from "../orchestrator/slot-in-place.ts";
import type { SlotMove } from "../orchestrator/slot-move.ts";
import { isUpToDate } from "../orchestrator/up-to-date.ts";
import { type Movable, type Move, planMoves } from "../scheduler/rebalance.ts";
import { SchedulerView } from "../scheduler/scheduler-view.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { clusterWaits, staysAtHome } from "../volumes/policy.ts";
import { REBALANCE_LABEL } from "./labels.ts";

export function newRebalance(now: Instant): Rebalance {
  return { state: "moving", startedMs: now, moved: 0, message: "" };
}

export function isAutomatic({ spec }: Service): boolean {
  return labelOf(spec, REBALANCE_LABEL) === "auto";
}

export function obstacleOf(tx: ReadTx, service: Service): string | undefined {
  const { spec, updateStatus } = service;
  if (modeOf(spec) !== "replicated") return "only replicated services can be rebalanced";
  if (restartRulesOf(spec).condition === "none") return "its tasks must run only once";
  if (staysAtHome(service, clusterWaits(tx))) return "its tasks run where their volumes are";
  const state = updateStatus?.state ?? "completed";
  // During an update, the scheduler places the tasks again anyway.
  return state.endsWith("completed") ? undefined : "its update has not ended";
}

/** A move leaves the volume behind, so only people who know the service may ask for it. */
export function keepsData({ spec }: Service): boolean {
  return spec.TaskTemplate?.ContainerSpec?.Mounts?.some(({ Type }) => Type === "volume") === true;
}

/** Returns the moves that have begun and whose old task has not ended. */
export function openMoves(tx: ReadTx): readonly SlotMove[] {
  const open: SlotMove[] = [];
  tx.each("task", (next) => {
    const old = next.replaces === undefined ? undefined : tx.get("task", next.replaces);
    if (old === undefined || !isWanted(next) || isTerminal(old.status.state)) return;
    if (takesPlaceOf(next, old)) return;
    if (!isUnreachable(tx.get("node", old.nodeId))) open.push({ old, next });
  });
  return open;
}

/** Reads the whole store, which takes some microseconds for each task. */
export function planRebalance(
  tx: ReadTx,
  services: Iterable<Service>,
  limit: number,
  now: Instant,
): readonly Move[] {
  const view = SchedulerView.of(tx, now);
  const busy = new Set<TaskId>();
  for (const { old, next } of openMoves(tx)) {
    busy.add(old.id).add(next.id);
    // The view counts the move as over, but the old task still holds its resources.
    view.putTask({ ...old, desiredState: "shutdown" }, now);
    const status = { ...next.status, state: "assigned" } as const;
    if (next.status.state === "new" || next.status.state === "pending") {
      view.putTask({ ...next, status }, now);
    }
  }
  const movable = [...services].map((service): Movable => {
    const all = tx.by("task", "service", service.id);
    const away = all.filter((task) => isOutOfTouch(task, tx.get("node", task.nodeId)));
    const inGap = new Set(away.map(({ slot }) => slot));
    const tasks = all.filter((task) => {
      const runs = task.status.state === "running" && isWanted(task);
      return runs && !busy.has(task.id) && !inGap.has(task.slot) && isUpToDate(tx, service, task);
    });
    return { service, tasks };
  });
  return planMoves(view, movable, limit, now);
}

/** Leaves out tasks that have changed since the decision; the next plan has them again. */
export function beginMoves(
  tx: WriteTx,
  moves: readonly Move[],
  context: { readonly now: Instant; readonly rng: Rng },
): void {
  const begun = new Map<ServiceId, number>();
  for (const { service: decidedOn, task, to } of moves) {
    const service = tx.get("service", decidedOn.id);
    if (service?.rebalance?.state !== "moving" || tx.get("task", task.id) !== task) continue;
    if (service.specVersion !== decidedOn.specVersion) continue;
    const next = newTask(service, { slot: task.slot, nodeId: to.id }, "running", context);
    tx.create("task", { ...next, replaces: task.id });
    tally(begun, service.id, 1);
  }
  for (const [id, count] of begun) {
    const service = tx.get("service", id);
    if (service?.rebalance === undefined) continue;
    const moved = service.rebalance.moved + count;
    tx.update("service", { ...service, rebalance: { ...service.rebalance, moved } });
  }
}

export function endRebalance(tx: WriteTx, id: ServiceId, message: string): void {
  const service = tx.get("service", id);
  if (service?.rebalance?.state !== "moving") return;
  const state = message === "" ? "done" : "stopped";
  tx.update("service", { ...service, rebalance: { ...service.rebalance, state, message } });
}
