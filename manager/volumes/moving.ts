/** What the moves of ../features/volume-moves and the copies of ../features/volume-copies mean for placements. */

import { removalOf } from "../../shared/domain/nodes/node-removal.ts";
import type { Node, Task, VolumeMove } from "../../shared/domain/objects.ts";
import { type TaskError, taskError } from "../../shared/domain/task-reasons/words.ts";
import { shownName } from "../../shared/domain/volumes/folders.ts";
import { localVolumesOf } from "../../shared/domain/volumes/local-volumes.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { type NodeId, specRevisionId } from "../../shared/util/ids.ts";
import type { ReadTx } from "../store/types.ts";
import { disputeAdvice } from "./advice.ts";
import { awaitedReason } from "./awaited.ts";
import { isDisputed } from "./copies.ts";
import { isAt, isReachable } from "./home.ts";
import { recordsOf, type VolumeRecords } from "./records.ts";
import { isUnderWay, STOPPED } from "./under-way.ts";
import { uncheckedReason } from "./unreported.ts";
import type { VolumeView } from "./volume-view.ts";

/** An old copy stays this long after a task has run at the new home. */
export const KEEP_MS: number = 7 * 24 * 3_600_000;
/** A node that never reports holds no task up for longer. */
const HEARING_MS = 120_000;

/**
 * True while no task may start with the move's volumes. Without an old home that holds from the
 * start, because the task would make an empty volume.
 */
export function holdsTasks(move: VolumeMove): boolean {
  return STOPPED.includes(move.step) || (move.isSourceLost && isUnderWay(move));
}

/** True if the node may still have a copy that the move must take from under the volume's name. */
export function leavesCopyOn(move: VolumeMove, name: string, nodeId: NodeId): boolean {
  const isInPlace = move.sourceId === move.targetId;
  if (move.step === "undoing") {
    const mayHaveAdopted = !isInPlace || move.stoppedMs !== undefined;
    return nodeId === move.targetId && mayHaveAdopted && !move.hasRecordedCopies;
  }
  if (isInPlace) return false;
  if (nodeId !== move.sourceId || (move.step !== "starting" && move.step !== "keeping"))
    return false;
  return move.volumes.some((one) => one.name === name && one.oldCopy === undefined);
}

/** True until the node has put away the copy that an earlier move left under the volume's name. */
export function hasOutdatedCopy(view: VolumeRecords, name: string, nodeId: NodeId): boolean {
  return view.movesOf(name).some((move) => leavesCopyOn(move, name, nodeId));
}

function reasonOf(
  move: VolumeMove,
  name: string,
  nodeId: NodeId | undefined,
): TaskError | undefined {
  const volumes = [name];
  if (holdsTasks(move)) {
    const target = { node: move.targetId, hostname: move.targetHostname };
    const restore = move.cause === "restore" && ({ isRestore: true } as const);
    return taskError({ kind: "volume-moving", volumes, ...target, ...restore });
  }
  if (nodeId === undefined || !leavesCopyOn(move, name, nodeId)) return undefined;
  const hostname = nodeId === move.sourceId ? move.sourceHostname : move.targetHostname;
  return taskError({ kind: "outdated-copy", volumes, node: nodeId, hostname });
}

function copyReason(records: VolumeRecords, name: string, nodeId?: NodeId): TaskError | undefined {
  for (const copy of records.recordedCopiesOf(name)) {
    const { hostname, role, fate } = copy;
    const node = records.nodeOf(copy.nodeId);
    const place = { volumes: [name], node: copy.nodeId, hostname };
    if (copy.isInUse && node !== undefined && isReachable(node)) {
      const advice = `Two writers damage data, so if it never ends, switch that machine off before ${removalOf(node)}`;
      return taskError({ kind: "copy-in-use", ...place }, advice);
    }
    if (role === "other" && fate && nodeId !== undefined && isAt(copy, nodeId, records.nodeOf))
      return taskError({ kind: "outdated-copy", ...place });
  }
  return undefined;
}

/** @param advise returns the advice for a dispute, which is costly */
function reasonAmong(
  records: VolumeRecords,
  names: readonly string[],
  nodeId: NodeId | undefined,
  advise: () => string = () => "",
): TaskError | undefined {
  for (const name of names) {
    for (const move of records.movesOf(name)) {
      const reason = reasonOf(move, name, nodeId);
      if (reason !== undefined) return reason;
    }
  }
  const volumes = names.filter((name) => isDisputed(records, name)).map(shownName);
  if (volumes.length > 0) return taskError({ kind: "disputed", volumes }, advise());
  return names.map((name) => copyReason(records, name, nodeId)).find(Boolean);
}

/**
 * Says why a move or another copy keeps the task from being placed, whether or not its volumes have
 * a home.
 *
 * @param nodeId the node that was chosen for the task, if there is one yet
 */
export function holdReason(view: VolumeView, task: Task, nodeId?: NodeId): TaskError | undefined {
  const names = view.volumesOf(task).map(({ name }) => name);
  const ofRestore = awaitedReason(view, task) ?? uncheckedReason(view, task);
  if (names.length === 0) return ofRestore;
  const advise = (): string => disputeAdvice(view, names)?.text ?? "";
  return reasonAmong(view, names, nodeId, advise) ?? ofRestore;
}

/** Like `holdReason`, for the write of a placement: a move may have gone on since the decision. */
export function isHeldByMove(tx: ReadTx, task: Task): boolean {
  if (tx.count("volumeMove") + tx.count("volumeCopy") === 0) return false;
  const spec = tx.get("specRevision", specRevisionId(task.serviceId, task.specVersion))?.spec;
  const names = localVolumesOf(spec ?? {}, task.serviceId, task.slot).map(({ name }) => name);
  return names.length > 0 && reasonAmong(recordsOf(tx), names, task.nodeId) !== undefined;
}

/**
 * After a restore of the cluster, any node may have newer data than a home. Returns until when
 * tasks wait for the nodes that have not yet said so; undefined if they need not wait.
 */
export function awaitsNodesUntil(view: VolumeView, now: Instant): Instant | undefined {
  const atMs = view.restored?.atMs;
  if (atMs === undefined || now < atMs || now >= atMs + HEARING_MS) return undefined;
  const isAwaited = (node: Node): boolean =>
    node.heardRestoreMs !== atMs && node.status.state !== "down";
  return [...view.nodes()].some(isAwaited) ? atMs + HEARING_MS : undefined;
}

/**
 * Returns the scheduler's filters that do not apply to the task on this node. A task that a failed
 * move has stopped goes back to where it ran, although that node would take no new task.
 */
export function excusesOf(view: VolumeView, task: Task, node: Node): readonly string[] {
  const wasStopped = ({ error, sourceId, stoppedMs, releasedMs = 0 }: VolumeMove): boolean =>
    error !== undefined &&
    sourceId === node.id &&
    stoppedMs !== undefined &&
    task.meta.createdMs <= releasedMs;
  if (!view.volumesOf(task).some(({ name }) => view.movesOf(name).some(wasStopped))) return [];
  if (node.status.state !== "ready") return [];
  const service = view.service(task.serviceId);
  if (service !== undefined && view.followers.takeAlong(service)) return ["ready", "constraints"];
  return node.spec.Availability === "pause" ? ["ready"] : [];
}
