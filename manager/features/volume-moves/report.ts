/** Describes a move for clients. */

import type { VolumeMove } from "../../../shared/domain/objects.ts";
import { isOwnFailure } from "../../../shared/domain/tasks/interrupted.ts";
import { slotName } from "../../../shared/domain/tasks/task-name.ts";
import type { MoveReport } from "../../../shared/features/volume-moves/move-report.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { timestamp } from "../../api/json.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";
import { lateTaskOf, startDeadline } from "./aftermath.ts";
import { sharersOf, tasksOf } from "./group.ts";
import type { Progress } from "./moves-loop.ts";
import { canGiveUp } from "./steps.ts";
import { namesOf } from "./transfers.ts";
import { waitText } from "./wait-text.ts";

export function reportMove(view: VolumeView, move: VolumeMove, progress?: Progress): MoveReport {
  const { error, stoppedMs, startedMs } = move;
  const services = sharersOf(view, namesOf(move)).map(({ service }) => service.spec.Name ?? "");
  const TaskError =
    move.step === "starting" || move.step === "keeping" ? taskErrorOf(view, move) : undefined;
  const bytes = move.volumes.reduce((sum, volume) => sum + volume.bytes, 0);
  const BytesDone = progress?.bytesDone ?? 0;
  return {
    ID: move.id,
    Volumes: namesOf(move),
    Services: [...new Set(services)].sort(compareNames),
    From: move.sourceHostname,
    To: move.targetHostname,
    ToID: move.targetId,
    Cause: move.cause,
    Step: move.step,
    Pass: move.pass,
    // The volume may have grown since the probe.
    Bytes: Math.max(bytes, BytesDone),
    BytesDone,
    ...(progress?.waitsFor !== undefined && {
      Waits: waitText(progress.waitsFor),
      WaitsFor: progress.waitsFor,
    }),
    ...(error !== undefined && { Error: error }),
    ...(TaskError !== undefined && { TaskError }),
    CanCancel: canGiveUp(move),
    ...(stoppedMs !== undefined &&
      startedMs !== undefined && { DowntimeMs: Math.max(0, startedMs - stoppedMs) }),
    CreatedAt: timestamp(move.meta.createdMs),
  };
}

function taskErrorOf(view: VolumeView, move: VolumeMove): string | undefined {
  if (move.step === "keeping" && move.startedMs !== undefined) return undefined;
  const failed = tasksOf(view, namesOf(move)).find(
    ({ nodeId, status, meta }) =>
      nodeId === move.targetId && isOwnFailure(status) && meta.updatedMs >= (move.releasedMs ?? 0),
  );
  const hasTimedOut = move.step === "keeping" && move.stepSinceMs >= startDeadline(move);
  const task = failed ?? (hasTimedOut ? lateTaskOf(view, move) : undefined);
  return task && `${slotName(task)}: ${task.status.err ?? task.status.message}`;
}
