/** Decides the steps that follow when a move has changed the homes, or has been given up. */

import type { MoveStep, Task, VolumeMove } from "../../../shared/domain/objects.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import { slotName } from "../../../shared/domain/tasks/task-name.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { MINUTE_MS } from "../../../shared/util/time-units.ts";
import type { ReadTx } from "../../store/types.ts";
import { needsOf } from "../../volumes/claim.ts";
import { isDisputed } from "../../volumes/copies.ts";
import { isUnique } from "../../volumes/deletion.ts";
import { binds, isAt } from "../../volumes/home.ts";
import { KEEP_MS } from "../../volumes/moving.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";
import type { MoveFacts } from "./facts.ts";
import { awaitsSwarm, isActive, tasksOf } from "./group.ts";
import { become, STALL_MS, type Verdict, wait, write } from "./steps.ts";
import { copiesLeftBy, namesOf } from "./transfers.ts";

/** A record that has nothing left to do stays this long, for clients that follow it. */
const LINGER_MS = 10 * MINUTE_MS;
/** A failure stays longer, because it keeps `skep.volume=follow` from trying the same again. */
const FAILURE_MS = 24 * 60 * MINUTE_MS;

/** True if ../volume-copies can take over what a move leaves on this node. */
export function recordsCopiesOn(tx: ReadTx, nodeId: NodeId): boolean {
  return tx.get("node", nodeId) !== undefined;
}

/** Notes the old copies that the source has set aside, and the first run at the new home. */
function withNews(facts: MoveFacts): VolumeMove {
  const { tx, move, view, now } = facts;
  const isRemoved = tx.get("node", move.sourceId) === undefined;
  const volumes = move.volumes.map((volume, at) => {
    const report = facts.done(at, "source");
    const oldCopy = isRemoved ? "" : (volume.oldCopy ?? (report && (report.oldCopy ?? "")));
    return oldCopy === undefined || oldCopy === volume.oldCopy ? volume : { ...volume, oldCopy };
  });
  const hasRun = ({ status: { state }, meta, ...task }: Task): boolean =>
    isWanted(task)
      ? state === "running" || (state === "complete" && meta.updatedMs >= (move.releasedMs ?? 0))
      : false;
  const starts = move.startedMs === undefined && tasksOf(view, namesOf(move)).some(hasRun);
  const records =
    !move.hasRecordedCopies &&
    volumes.every(({ oldCopy }) => oldCopy !== undefined) &&
    volumes.some(({ oldCopy }) => oldCopy) &&
    recordsCopiesOn(tx, move.sourceId);
  if (!starts && !records && volumes.every((volume, at) => volume === move.volumes[at]))
    return move;
  return {
    ...move,
    volumes,
    ...(starts && { startedMs: now }),
    ...(records && { hasRecordedCopies: true }),
  };
}

export function startDeadline({ releasedMs = 0 }: VolumeMove): Instant {
  return releasedMs + STALL_MS;
}

/**
 * Leaves out a task that waits for another of its volumes, for a Swarm or for `skep migrate`. Each
 * needs a command of its own.
 */
export function lateTaskOf(view: VolumeView, move: VolumeMove): Task | undefined {
  const lacksAnother = (task: Task): boolean =>
    needsOf(view, task).some(({ name, home, waits }) => {
      if (namesOf(move).includes(name)) return false;
      if (isDisputed(view, name)) return true;
      if (!waits || !binds(home)) return false;
      return home.fault !== undefined || !isAt(home, move.targetId, view.nodeOf);
    });
  return tasksOf(view, namesOf(move))
    .filter((task) => isActive(task) && task.status.state !== "running")
    .filter(({ serviceId }) =>
      [undefined, "out"].includes(view.service(serviceId)?.migration?.heading),
    )
    .find((task) => !lacksAnother(task) && !awaitsSwarm(task));
}

function starting(facts: MoveFacts): Verdict {
  const { move, view, now } = facts;
  const noted = withNews(facts);
  const late = lateTaskOf(view, move);
  // A failed task is wanted until the orchestrator has decided on its restart.
  const isUndecided = tasksOf(view, namesOf(move)).some(
    (task) => isWanted(task) && ["failed", "rejected"].includes(task.status.state),
  );
  const until = startDeadline(move);
  if ((late === undefined && !isUndecided) || now >= until)
    return write(become(noted, "keeping", now));
  if (noted !== move) return write(noted);
  if (late === undefined) return { kind: "wait", until };
  const detail = late.status.err ?? late.status.state;
  return { kind: "wait", reason: { kind: "task-start", slot: slotName(late), detail }, until };
}

/** The move deletes nothing. It stays until its old copies have their records and their week. */
function keeping(facts: MoveFacts): Verdict {
  const { move, view, now } = facts;
  const noted = withNews(facts);
  if (noted !== move) return write(noted);
  if (!move.hasRecordedCopies && move.volumes.some(({ oldCopy }) => oldCopy !== ""))
    return wait(facts.waitsFor);
  const isEmpty = copiesLeftBy(view, move).length === 0;
  // The notice of an automatic restore lasts while there is an old copy, and at least a week.
  if (move.loss !== undefined) return isEmpty ? removeAfter(KEEP_MS)(facts) : wait();
  const since = isEmpty ? move.stepSinceMs : move.startedMs;
  if (since === undefined) return wait();
  const until = since + (isEmpty ? LINGER_MS : KEEP_MS);
  return now < until ? { kind: "wait", until } : { kind: "remove" };
}

function undoing({ tx, move, view, now, isDone, failure, waitsFor }: MoveFacts): Verdict {
  const ended = write(become(move, "failed", now));
  const records = recordsCopiesOn(tx, move.targetId);
  if (!isDone) {
    // The node's list of copies tells what it could not put away.
    if (!records || failure === undefined) return wait(waitsFor);
    const until = move.stepSinceMs + STALL_MS;
    return now < until ? { kind: "wait", reason: waitsFor, until } : ended;
  }
  if (records && !move.hasRecordedCopies) return write({ ...move, hasRecordedCopies: true });
  const isGoing = copiesLeftBy(view, move).some((copy) => !isUnique(view, copy));
  const until = move.stepSinceMs + MINUTE_MS;
  return isGoing && now < until ? { kind: "wait", until } : ended;
}

function removeAfter(lifeMs: number): (facts: MoveFacts) => Verdict {
  return ({ move, now }) => {
    const until = move.stepSinceMs + (move.isDryRun ? LINGER_MS : lifeMs);
    return now < until ? { kind: "wait", until } : { kind: "remove" };
  };
}

/** The record of a cancelled restore keeps the leader from beginning another for the same loss. */
function failed(facts: MoveFacts): Verdict {
  const { move, view } = facts;
  const source = view.nodeOf(move.sourceId);
  const isSameLoss =
    source === undefined
      ? namesOf(move).some((name) => view.homeOf(name)?.nodeId === move.sourceId)
      : source.downSinceMs === move.loss?.untilMs;
  return move.loss && move.isCancelled && isSameLoss ? wait() : removeAfter(FAILURE_MS)(facts);
}

type LateStep = Exclude<MoveStep, "probing" | "copying" | "stopping" | "finishing" | "adopting">;

export const AFTERMATH: Readonly<Record<LateStep, (facts: MoveFacts) => Verdict>> = {
  starting,
  keeping,
  undoing,
  failed,
  probed: removeAfter(LINGER_MS),
};
