/** Decides a move's next step from the store and the nodes' reports. writes.ts carries it out. */

import { serveOf } from "../../../shared/domain/labels/check-labels.ts";
import type { MovedVolume, MoveStep, Task, VolumeMove } from "../../../shared/domain/objects.ts";
import { isOnNode } from "../../../shared/domain/task-state.ts";
import { slotName } from "../../../shared/domain/tasks/task-name.ts";
import type { MoveWait } from "../../../shared/features/volume-moves/move-report.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import { MINUTE_MS } from "../../../shared/util/time-units.ts";
import { isJob, modeOf, restartRulesOf } from "../../orchestrator/policy.ts";
import { awaitedBefore } from "../../orchestrator/turns.ts";
import { SchedulerView } from "../../scheduler/scheduler-view.ts";
import type { ReadTx } from "../../store/types.ts";
import { copiesOf, hasOtherData } from "../../volumes/copies.ts";
import { isLive } from "../../volumes/current-home.ts";
import { isReachable } from "../../volumes/home.ts";
import { hasOutdatedCopy, holdsTasks } from "../../volumes/moving.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";
import { AFTERMATH } from "./aftermath.ts";
import { automaticRestoreObstacle } from "./automatic-restore.ts";
import { roomObstacle, volumeObstacle } from "./begin.ts";
import type { MoveFacts } from "./facts.ts";
import { firstTaskOf, tasksOf } from "./group.ts";
import { become, givenUp, STALL_MS, type Verdict, write } from "./steps.ts";
import { namesOf } from "./transfers.ts";
import { waitText } from "./wait-text.ts";

/** While the tasks run, a node may be down for so long, which is enough for a restart of skepd. */
const PATIENCE_MS = 30_000;
/** After a longer pass, so much may have changed that another one shortens the stop. */
const SHORT_PASS_MS = 10_000;
const MAX_LIVE_PASSES = 3;
/** While the tasks run, a step may make no progress for this long, as in the pull of an image. */
const LIVE_STALL_MS = 60 * MINUTE_MS;
/** A backup or a job that the move waits for may take this long. */
const OTHER_WORK_MS = 24 * 60 * MINUTE_MS;
/** A move that waits for its task's turn looks this often at the service's other tasks. */
const TURN_MS = 1_000;

export function advance(facts: MoveFacts): Verdict {
  const { move, now } = facts;
  if (!isUnderWay(move) && move.step !== "probing") return STEPS[move.step](facts);
  const trouble = nodeTrouble(facts);
  if (trouble !== undefined) return trouble;
  const failure =
    automaticRestoreObstacle(facts.view, move) ?? facts.failure ?? volumeObstacle(facts.view, move);
  return failure === undefined ? STEPS[move.step](facts) : write(givenUp(move, failure, now));
}

function nodeTrouble({ tx, move, now }: MoveFacts): Verdict | undefined {
  // After the last pass the target has all data, perhaps the only copy that is left.
  const needsSource = !move.isSourceLost && move.step !== "adopting";
  for (const role of needsSource ? (["target", "source"] as const) : (["target"] as const)) {
    const node = tx.get("node", move[`${role}Id`]);
    const hostname = move[`${role}Hostname`];
    if (node === undefined) return write(givenUp(move, `${hostname} was removed`, now));
    if (node.status.state !== "down") continue;
    const reason = { kind: "node-down", node: hostname } as const;
    const until = Math.min(node.downSinceMs ?? 0, now) + PATIENCE_MS;
    const isPatient = (move.step === "probing" || move.step === "copying") && now < until;
    return isPatient
      ? { kind: "wait", reason, until }
      : write(givenUp(move, waitText(reason), now));
  }
  return undefined;
}

/** Goes on only if the services can still run on the target. It reads the whole store. */
function ifRoom({ tx, move, now }: MoveFacts, next: VolumeMove): Verdict {
  const obstacle = roomObstacle(tx, SchedulerView.of(tx, now), move);
  return write(obstacle === undefined ? next : givenUp(move, obstacle, now));
}

function probing(facts: MoveFacts): Verdict {
  const { move, view, now } = facts;
  const { targetId, targetHostname } = move;
  const probes = move.volumes.map((_, at) => facts.done(at, "target"));
  const outdated = namesOf(move).find((name) => hasOutdatedCopy(view, name, targetId));
  if (outdated !== undefined)
    return waitAtMost(facts, { kind: "outdated-copy", node: targetHostname, volume: outdated });
  const [first] = move.volumes.flatMap(
    (volume) => (!hasOtherData(volume) && firstTaskOf(view, volume.name)) || [],
  );
  if (first !== undefined) {
    const detail = first.status.err ?? first.status.state;
    return waitAtMost(facts, { kind: "task-start", slot: slotName(first), detail });
  }
  if (!facts.isDone || probes.includes(undefined)) return waitAtMost(facts, facts.waitsFor);
  const volumes = move.volumes.map((volume, at): MovedVolume => {
    if (volume.copy !== undefined) return volume;
    const measured = facts.done(at, volume.snapshot ? "target" : "source");
    const bytes = measured?.bytes ?? volume.snapshot?.bytes ?? 0;
    if (hasOtherData(volume)) return { ...volume, bytes };
    // A volume that its first task has made meanwhile had no identity when the move began.
    const identity = volume.identity || (view.homeOf(volume.name)?.identity ?? "");
    return { ...volume, bytes, identity };
  });
  const bytes = volumes.reduce((sum, volume) => sum + (volume.copy ? 0 : volume.bytes), 0);
  const free = Math.min(...probes.map((one) => one?.freeBytes ?? Number.POSITIVE_INFINITY));
  const sized = { ...move, volumes };
  if (bytes > free) {
    const sizes = `${formatBytes(bytes)} are needed, and ${formatBytes(free)} are free`;
    const kept = namesOf(move).find((name) =>
      copiesOf(view, name).some(({ role, nodeId }) => role === "old" && nodeId === targetId),
    );
    const remedy = kept ? `; \`skep volume discard ${kept}\` deletes its old copy` : "";
    return write(
      givenUp(sized, `${targetHostname} has too little disk space: ${sizes}${remedy}`, now),
    );
  }
  if (move.isDryRun) return write(become(sized, "probed", now));
  // No other backup begins while the move is under way.
  const busy = namesOf(move).find((name) => view.backups.get(name)?.run !== undefined);
  if (busy === undefined) return write(nextPass(sized, "copying", now));
  return waitAtMost(facts, { kind: "backup", volume: busy }, OTHER_WORK_MS);
}

function nextPass(move: VolumeMove, step: "copying" | "finishing", now: Instant): VolumeMove {
  return { ...become(move, step, now), pass: move.pass + 1 };
}

function copying(facts: MoveFacts): Verdict {
  const { move, view, now } = facts;
  if (!facts.isDone) return waitAtMost(facts, facts.waitsFor);
  const run = tasksOf(view, namesOf(move)).find((task) => runsOnlyOnce(facts, task));
  if (run !== undefined)
    return waitAtMost(
      facts,
      { kind: "task-end", slot: slotName(run), runsOnce: true },
      OTHER_WORK_MS,
    );
  const awaited = awaitedTurn(facts.tx, view, move);
  if (awaited !== undefined) {
    const verdict = waitAtMost(facts, { kind: "turn", slot: slotName(awaited) }, OTHER_WORK_MS);
    return verdict.kind === "wait" ? { ...verdict, until: now + TURN_MS } : verdict;
  }
  const isLong = now - move.stepSinceMs > SHORT_PASS_MS;
  const mayChange = !move.volumes.every(hasOtherData) && tasksOf(view, namesOf(move)).some(isLive);
  if (isLong && mayChange && move.pass < MAX_LIVE_PASSES)
    return write(nextPass(move, "copying", now));
  return ifRoom(facts, { ...become(move, "stopping", now), stoppedMs: now });
}

/** Counts the moves that hold a place. One that waits for its turn may wait for a move without one. */
export function countBusy(tx: ReadTx, view: VolumeView, moves: readonly VolumeMove[]): number {
  return moves.filter((move) => move.step !== "copying" || !awaitedTurn(tx, view, move)).length;
}

/** Returns the task that holds up a move which Skep has chosen: see ../../orchestrator/turns.ts. */
function awaitedTurn(tx: ReadTx, view: VolumeView, move: VolumeMove): Task | undefined {
  if (!["drain", "constraint", "rebalance"].includes(move.cause)) return undefined;
  const isDue = ({ id }: Task): boolean =>
    [...tx.all("volumeMove")]
      .filter((other) => other.id !== move.id && isUnderWay(other))
      .some((other) => tasksOf(view, namesOf(other)).some((task) => task.id === id));
  return tasksOf(view, namesOf(move))
    .filter(({ serviceId }) => serveOf(view.service(serviceId)?.spec) === "one")
    .flatMap(
      (task) =>
        awaitedBefore(task, tx.by("task", "service", task.serviceId), view.nodeOf, isDue) ?? [],
    )[0];
}

/** True for a job's task that has started, and that nothing would start again after a stop. */
function runsOnlyOnce({ view }: MoveFacts, task: Task): boolean {
  const service = view.service(task.serviceId);
  if (service === undefined || !isJob(modeOf(service.spec))) return false;
  if (!isLive(task) || task.desiredState === "ready") return false;
  if (!isReachable(view.nodeOf(task.nodeId))) return false;
  return service.schedule !== undefined || restartRulesOf(service.spec).condition === "none";
}

function stopping(facts: MoveFacts): Verdict {
  const { move, view, now } = facts;
  // A task on another node has another volume. Only a lost source's task is taken for ended.
  const left = tasksOf(view, namesOf(move)).find(
    (task) => isOnNode(task) && isReachable(view.nodeOf(task.nodeId)),
  );
  if (left !== undefined) {
    const container = view.service(left.serviceId)?.spec.TaskTemplate?.ContainerSpec;
    const graceMs = (container?.StopGracePeriod ?? 0) / 1e6;
    return waitAtMost(
      facts,
      { kind: "task-end", slot: slotName(left), runsOnce: false },
      STALL_MS + graceMs,
    );
  }
  const used = namesOf(move)
    .flatMap((name) => view.recordedCopiesOf(name))
    .find(({ isInUse, nodeId }) => isInUse && isReachable(view.nodeOf(nodeId)));
  if (used === undefined) return write(nextPass(move, "finishing", now));
  return waitAtMost(facts, { kind: "container-end", node: used.hostname });
}

/** Gives the move up when it has made no progress for too long. */
function waitAtMost(
  { move, now, progressMs }: MoveFacts,
  reason: MoveWait | undefined,
  limitMs: number = holdsTasks(move) ? STALL_MS : LIVE_STALL_MS,
): Verdict {
  const until = progressMs + limitMs;
  if (now < until) return { kind: "wait", reason, until };
  const stalled = `it made no progress for ${Math.round(limitMs / MINUTE_MS)} minutes`;
  return write(
    givenUp(move, reason === undefined ? stalled : `${stalled} (${waitText(reason)})`, now),
  );
}

function finishing(facts: MoveFacts): Verdict {
  if (!facts.isDone) return waitAtMost(facts, facts.waitsFor);
  return ifRoom(facts, become(facts.move, "adopting", facts.now));
}

function adopting(facts: MoveFacts): Verdict {
  const { move, now } = facts;
  if (!facts.isDone) return waitAtMost(facts, facts.waitsFor);
  const hasOldHome = move.sourceId !== "" && move.sourceId !== move.targetId;
  const volumes = move.volumes.map((volume, at): MovedVolume => {
    const { identity = "", oldCopy = "" } = facts.done(at, "target") ?? {};
    if (!hasOldHome) return { ...volume, oldCopy: move.sourceId === "" ? "" : oldCopy };
    return identity !== "" ? { ...volume, newIdentity: identity } : volume;
  });
  return write({ ...become(move, "starting", now), volumes, releasedMs: now });
}

const STEPS: Readonly<Record<MoveStep, (facts: MoveFacts) => Verdict>> = {
  probing,
  copying,
  stopping,
  finishing,
  adopting,
  ...AFTERMATH,
};
