/**
 * The steps of a move, and the edges between them.
 *
 * | step         | lasts until                                                          |
 * |--------------|----------------------------------------------------------------------|
 * | `probing`    | both nodes have their tools, and the target has room                 |
 * | `copying`    | a pass over the data is short, while the tasks run                   |
 * | `stopping`   | every task with one of the volumes has ended                         |
 * | `finishing`  | the last pass is on the target's disk                                |
 * | `adopting`   | the target has the volumes under their names; then the homes change  |
 * | `starting`   | the old copies are set aside, and the tasks run at the new home      |
 * | `keeping`    | a week after a task has run at the new home; then it is removed      |
 * | `undoing`    | the target has put away what it got; the tasks run where they were   |
 * | `failed`     | the move is removed, after a while                                   |
 * | `probed`     | the same, for a dry run                                              |
 */

import type { MoveStep, VolumeMove } from "../../../shared/domain/objects.ts";
import type { MoveWait } from "../../../shared/features/volume-moves/move-report.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { invariant } from "../../../shared/util/errors.ts";

export const EDGES: Readonly<Record<MoveStep, readonly MoveStep[]>> = {
  probing: ["copying", "probed", "failed"],
  copying: ["copying", "stopping", "undoing"],
  stopping: ["finishing", "undoing"],
  finishing: ["adopting", "undoing"],
  adopting: ["starting", "undoing"],
  starting: ["keeping"],
  keeping: [],
  undoing: ["failed"],
  failed: [],
  probed: [],
};

/** The tasks stay stopped for at most this long without any progress. */
export const STALL_MS: number = 15 * 60_000;

export type Verdict =
  | { readonly kind: "wait"; readonly reason?: MoveWait | undefined; readonly until?: Instant }
  | { readonly kind: "write"; readonly move: VolumeMove }
  | { readonly kind: "remove" };

export const write = (move: VolumeMove): Verdict => ({ kind: "write", move });
export const wait = (reason?: MoveWait): Verdict => ({ kind: "wait", reason });

/** The only function that changes a move's step. */
export function become(move: VolumeMove, step: MoveStep, now: Instant): VolumeMove {
  invariant(EDGES[move.step].includes(step), `a move can't go from ${move.step} to ${step}`);
  return { ...move, step, stepSinceMs: now };
}

/** False once the homes have changed. */
export function canGiveUp({ step }: VolumeMove): boolean {
  return step === "probing" || step === "adopting" || EDGES[step].includes("undoing");
}

export function givenUp(move: VolumeMove, why: string, now: Instant): VolumeMove {
  const step = move.step === "probing" ? "failed" : "undoing";
  return { ...become(move, step, now), error: why, releasedMs: now };
}
