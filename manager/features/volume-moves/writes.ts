/**
 * Stores a move's next state, in one entry with what that does to tasks and homes.
 *
 * INVARIANT: the entry that begins the stop tells every task with one of the volumes to end, and
 * the scheduler commits no placement of such a task until the move lets go (../../volumes/moving.ts).
 * A restore that nobody has asked for ends the lost node's tasks only when it changes the homes.
 */

import { runOf } from "../../../shared/domain/labels/run-label.ts";
import type { Task, VolumeCopy, VolumeHome, VolumeMove } from "../../../shared/domain/objects.ts";
import { isOnNode, isWanted } from "../../../shared/domain/task-state.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { specRevisionId } from "../../../shared/util/ids.ts";
import type { Rng } from "../../../shared/util/rng.ts";
import { changeSince } from "../../orchestrator/dirty.ts";
import { ANY_NODE, newTask } from "../../orchestrator/new-task.ts";
import { restartRulesOf } from "../../orchestrator/policy.ts";
import type { WriteTx } from "../../store/types.ts";
import { isSameSlot } from "../../volumes/claim.ts";
import { hasOtherData, passHolding, settleDisputes } from "../../volumes/copies.ts";
import { isLive } from "../../volumes/current-home.ts";
import { homeAt, writeHome } from "../../volumes/home.ts";
import { imageOfVolume } from "../../volumes/image-of-data.ts";
import { noteOtherData, noteRestore } from "../../volumes/last-backup.ts";
import { endSpread } from "../../volumes/mounts/records.ts";
import { bindOwner } from "../../volumes/owner.ts";
import { recordsOf } from "../../volumes/records.ts";
import { isTheVolume } from "../../volumes/recovery.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";
import { beginSeries } from "./automatic-restore.ts";
import type { MoveFacts } from "./facts.ts";
import { isActive, sharersOf, tasksOf } from "./group.ts";
import { recordCopies } from "./left-copies.ts";
import { namesOf } from "./transfers.ts";

/** @param facts must be those of this transaction */
export function writeMove(tx: WriteTx, facts: MoveFacts, after: VolumeMove, rng: Rng): void {
  const { move, view, now } = facts;
  if (after.error !== move.error) {
    writeFailure(tx, view, after);
    return;
  }
  tx.update("volumeMove", after);
  recordCopies(tx, facts, after, rng);
  if (after.step === move.step) return;
  // A lost node that returns before the switch keeps its tasks, unless a person has asked for the restore.
  const stopsAt = move.loss === undefined ? "stopping" : "starting";
  if (after.step === stopsAt) stopTasks(tx, tasksOf(view, namesOf(move)), { now, rng });
  if (after.step === "finishing") dropNeedlessTasks(tx, view, move);
  if (after.step === "starting") changeHomes(tx, facts);
}

/** Stores a move that has been given up. The scheduler then starts its tasks where they were. */
export function writeFailure(tx: WriteTx, view: VolumeView, move: VolumeMove): void {
  tx.update("volumeMove", move);
  dropNeedlessTasks(tx, view, move);
  if (move.cause !== "rebalance") return;
  const message = `volume ${namesOf(move)[0]} did not move to ${move.targetHostname}: ${move.error}`;
  for (const id of new Set(sharersOf(view, namesOf(move)).map(({ service }) => service.id))) {
    const service = tx.get("service", id);
    if (service?.rebalance?.state !== "moving") continue;
    const { chosen: _, ...rebalance } = service.rebalance;
    tx.update("service", { ...service, rebalance: { ...rebalance, state: "failed", message } });
  }
}

/** Each task gets its successor here, so the restart policy has no say and no attempt is used. */
function stopTasks(
  tx: WriteTx,
  tasks: readonly Task[],
  context: { readonly now: Instant; readonly rng: Rng },
): void {
  const served = tasks.filter((task) => isActive(task) && !isOnNode(task));
  for (const task of tasks.filter(isLive)) {
    tx.update("task", { ...task, desiredState: "shutdown" });
    const service = tx.get("service", task.serviceId);
    if (service === undefined || served.some((other) => isSameSlot(other, task))) continue;
    // A run on a lost node must not start twice.
    if (runOf(service.spec) !== undefined) continue;
    if (service.schedule !== undefined && task.desiredState !== "ready") continue;
    const specOf = (version: number) =>
      tx.get("specRevision", specRevisionId(service.id, version))?.spec;
    // The update gives the slot its new spec when its turn has come, and watches how that goes.
    const own =
      changeSince(service, task, specOf) === "task" ? specOf(task.specVersion) : undefined;
    const seen = own ? { ...service, spec: own, specVersion: task.specVersion } : service;
    const next = newTask(seen, { slot: task.slot, nodeId: ANY_NODE }, "ready", context);
    const iteration = task.jobIteration !== undefined && { jobIteration: task.jobIteration };
    const startAfterMs = Math.max(context.now, task.startAfterMs ?? 0);
    tx.create("task", { ...next, ...iteration, startAfterMs, replaces: task.id });
    served.push(task);
  }
}

/** Removes the successor of a command that finished its work just before it would have stopped. */
function dropNeedlessTasks(tx: WriteTx, view: VolumeView, move: VolumeMove): void {
  for (const task of tasksOf(view, namesOf(move))) {
    if (task.replaces === undefined || !isWanted(task) || task.nodeId !== "") continue;
    const spec = view.service(task.serviceId)?.spec;
    if (spec === undefined || restartRulesOf(spec).condition === "any") continue;
    if (tx.get("task", task.replaces)?.status.state !== "complete") continue;
    tx.update("task", { ...task, desiredState: "remove" });
  }
}

function changeHomes(tx: WriteTx, { move, view, now, done }: MoveFacts): void {
  for (const [index, volume] of move.volumes.entries()) {
    const { name, snapshot, copy } = volume;
    const before = tx.get("volumeHome", name);
    const identity = done(index, "target")?.identity ?? "";
    const { hostnames } = tx.get("volumeHome", snapshot?.fromVolume ?? name) ?? {};
    const source = tx.level >= 8 ? snapshot?.fromVolume : undefined;
    const image = source === undefined ? before?.image : imageOfVolume(tx, source);
    // The new home has no former one, because the old copy must never become the home by itself.
    const after: VolumeHome = {
      ...homeAt(name, move.targetId, view.nodeOf, undefined),
      used: true,
      identity,
      ...(before?.series !== undefined && { series: before.series }),
      ...(hostnames && { hostnames }),
      ...(image !== undefined && { image }),
    };
    const records = recordsOf(tx);
    const isTaken = (one: VolumeCopy): boolean =>
      one.nodeId === move.targetId && one.name === copy?.name;
    // A machine that has joined again brings the old home's very volume.
    const losesNothing =
      !hasOtherData(volume) ||
      records.recordedCopiesOf(name).some((one) => isTaken(one) && isTheVolume(records, one));
    writeHome(tx, before, after);
    bindOwner(tx, after);
    endSpread(tx, name);
    if (before !== undefined) passHolding(tx, before, losesNothing ? after : undefined);
    for (const { id, nodeId, name: own } of tx.by("volumeCopy", "volume", name)) {
      if (nodeId === move.targetId && (own === name || own === copy?.name))
        tx.remove("volumeCopy", id);
    }
    settleDisputes(tx, name);
    if (!losesNothing) noteOtherData(tx, name, snapshot);
    if (snapshot !== undefined) noteRestore(tx, name, snapshot);
    if (move.loss !== undefined) beginSeries(tx, name, move.id);
  }
  // Only a lost node still has such tasks. If it comes back, its agent stops their containers.
  for (const seen of tasksOf(view, namesOf(move)).filter(isOnNode)) {
    const task = tx.get("task", seen.id) ?? seen;
    const message = `its volume has a new home on ${move.targetHostname}`;
    const status = { ...task.status, state: "orphaned", timestampMs: now, message } as const;
    tx.update("task", { ...task, status });
  }
}
