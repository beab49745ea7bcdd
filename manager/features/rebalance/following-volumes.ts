/** Rebalances a task with `skep.volume=follow`, which changes its node by a move of its volumes. */

import type { Task } from "../../../shared/domain/objects.ts";
import { localVolumesOf } from "../../../shared/domain/volumes/local-volumes.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { type NodeId, newId } from "../../../shared/util/ids.ts";
import type { Rng } from "../../../shared/util/rng.ts";
import type { Move } from "../../scheduler/rebalance.ts";
import { SchedulerView } from "../../scheduler/scheduler-view.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { hasFollowingVolumes, needsHome } from "../../volumes/policy.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { countBusy } from "../volume-moves/advance.ts";
import { planMove } from "../volume-moves/begin.ts";
import { groupOf, isActive, tasksOf } from "../volume-moves/group.ts";
import { namesOf } from "../volume-moves/transfers.ts";

/** Counts the moves that rebalances have begun and whose homes have not changed yet. */
export function openVolumeMoves(tx: ReadTx): Record<"all" | "busy", number> {
  const open = [...tx.all("volumeMove")].filter(isUnderWay);
  const moves = open.filter(({ cause }) => cause === "rebalance");
  return { all: moves.length, busy: moves.length && countBusy(tx, VolumeView.of(tx), moves) };
}

/** Returns the tasks whose volumes are on their way, each with its next node. */
export function movingWithVolumes(tx: ReadTx): readonly { task: Task; to: NodeId }[] {
  const moves = [...tx.all("volumeMove")].filter(isUnderWay);
  if (moves.length === 0) return [];
  const view = VolumeView.of(tx);
  return moves.flatMap((move) =>
    tasksOf(view, namesOf(move))
      .filter(isActive)
      .map((task) => ({ task, to: move.targetId })),
  );
}

function volumeOf({ service: { id, spec }, task }: Move): string {
  return localVolumesOf(spec, id, task.slot).find((volume) => needsHome(spec, volume))?.name ?? "";
}

/**
 * False if the other services of the task's volumes would make the target as full as the source is.
 * The next rebalance would then move them all back.
 */
export function isWorthVolumeMove(tx: ReadTx, move: Move): boolean {
  const home = hasFollowingVolumes(move.service) ? tx.get("volumeHome", volumeOf(move)) : undefined;
  if (home === undefined) return true;
  const together = groupOf(VolumeView.of(tx), home).sharers.filter((one) => one.isActive).length;
  const load = (id: NodeId): number => tx.by("task", "node", id).filter(isActive).length;
  return together <= 1 || load(move.task.nodeId) - load(move.to.id) > together;
}

/** Returns why the move can't begin. */
export function beginVolumeMove(
  tx: WriteTx,
  move: Move,
  { now, rng }: { readonly now: Instant; readonly rng: Rng },
): string | undefined {
  const name = volumeOf(move);
  // Another service of the volume has begun its move in the same round.
  if (tx.by("volumeMove", "volume", name).some(isUnderWay)) return undefined;
  const request = { name, target: move.to, cause: "rebalance", causers: [[move.service]] } as const;
  const context = { now, newId: () => newId(rng) };
  const planned = planMove(tx, SchedulerView.of(tx, now), request, context);
  if (typeof planned === "string") return `cannot move volume ${name}: ${planned}`;
  tx.create("volumeMove", planned);
  return undefined;
}
