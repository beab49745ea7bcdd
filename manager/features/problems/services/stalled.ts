/** Finds every start that does not advance, whatever its cause. */

import { labelOf } from "../../../../shared/domain/labels/label-values.ts";
import { START_TIMEOUT_LABEL } from "../../../../shared/domain/labels/start-timeout.ts";
import type { Task } from "../../../../shared/domain/objects.ts";
import { DEFAULTS } from "../../../../shared/domain/spec.ts";
import { awaitsEnd, isPull } from "../../../../shared/domain/task-reasons/reason.ts";
import { reasonOf } from "../../../../shared/domain/task-reasons/reason-of.ts";
import { isOnNode } from "../../../../shared/domain/task-state.ts";
import { INTERRUPTED, KILLED } from "../../../../shared/domain/tasks/interrupted.ts";
import type { NextStep } from "../../../../shared/domain/verdict/problem.ts";
import {
  describeGap,
  type Gap,
  isHeldByCheck,
} from "../../../../shared/domain/verdict/replicas.ts";
import { isShort } from "../../../../shared/domain/verdict/verdict.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { TaskId } from "../../../../shared/util/ids.ts";
import { NS_PER_MS } from "../../../../shared/util/time-units.ts";
import { gistOf, sentence } from "../../../checks/wording.ts";
import { awaitedOf } from "../../../orchestrator/hold.ts";
import { restartRulesOf } from "../../../orchestrator/policy.ts";
import { nameKey } from "../../../store/schema.ts";
import { hasRun, wasReady } from "../../../volumes/home.ts";
import { canGiveUp } from "../../volume-moves/steps.ts";
import { nodesIn } from "../verdicts/verdicts.ts";
import { readLogs } from "./failure-cause.ts";
import { specOfTask } from "./service-tasks.ts";
import type { ServiceScene, Trouble } from "./trouble.ts";
import { awaitsStop, lostNodeOf, moveOf } from "./waiting-tasks.ts";

const STALL_MS = 120_000;
const NO_TASKS_MS = 60_000;
/** Some engines don't say how far they are with this. */
const UNPACKING_MS = 600_000;
const MAX_WATCHED = 100;

export function stalledTrouble(scene: ServiceScene): Trouble | undefined {
  const { tx, service, tasks, replicas } = scene;
  const gaps = isShort(replicas) ? replicas.gaps : [];
  // The update decides when a prepared task takes over from a ready one.
  const incoming = replicas.incoming.filter(
    ({ task }) => task.state !== "ready" || task.desired !== "ready",
  );
  const watched = [...gaps.slice(0, MAX_WATCHED), ...incoming.slice(0, MAX_WATCHED)];
  tasks.mostReady = isShort(replicas) ? Math.max(tasks.mostReady, replicas.ready) : 0;
  tasks.pulls.keepOnly(tasks.absent);
  if (awaitsProgress(scene)) return undefined;
  const [stalled] = watched.flatMap((gap) => {
    const task = tx.get("task", gap.task.id as TaskId);
    if (task === undefined || isHeldByCheck(gap) || isExplained(scene, task)) return [];
    // The slot is watched, and not its task: a task that is replaced again and again gets nowhere.
    const followsStop = follows(scene, gap, task);
    const isStarting = task.status.state === "starting" || repeatsStart(scene, gap);
    const progress = progressOf(scene, task, isStarting);
    const mark = `${gap.slot} ${service.specVersion} ${followsStop} ${progress}`;
    const limitMs = STALL_MS + declaredMs(scene, task, followsStop, isStarting);
    return scene.hasStalled(service.id, limitMs, mark) ? { gap, task } : [];
  });
  return stalled === undefined
    ? noTasksTrouble(scene)
    : troubleOf(scene, stalled.gap, stalled.task);
}

/** A service that is not as it should be gets there, or becomes a problem of its own. */
function awaitsProgress({ tx, service, verdicts }: ServiceScene): boolean {
  if (service.waitsFor === undefined && service.hold === undefined) return false;
  return awaitedOf(tx, service).some(({ service: name, condition }) => {
    const [other] = tx.by("service", "name", nameKey(name));
    if (other === undefined) return false;
    const { isOk, state } = verdicts.of(tx, other, []);
    const { role } = verdicts.standingOf(tx, other).facts;
    if (condition !== "completed") return !isOk;
    return (role === "command" || role === "scheduled") && (!isOk || state === "well");
  });
}

/** Other checks name the service in their problems. */
function isExplained(scene: ServiceScene, task: Task): boolean {
  return (
    scene.tally.backlogOf(scene.service.id).lostNodes.has(task.nodeId) ||
    lostNodeOf(scene, task) !== undefined ||
    reasonOf(task.status)?.kind === "disputed"
  );
}

/** A start that was cut short is no crash. The next task only repeats its steps. */
function repeatsStart({ tx }: ServiceScene, { kind, task, before = task }: Gap): boolean {
  const ended = kind === "failed" ? tx.get("task", before.id as TaskId) : undefined;
  if (ended === undefined || !hasRun(ended) || wasReady(ended)) return false;
  return ended.status.message === KILLED || ended.status.message === INTERRUPTED;
}

/** The text changes whenever something advances that the task waits for. */
function progressOf(scene: ServiceScene, task: Task, isStarting: boolean): string {
  const { err } = task.status;
  if (scene.tasks.pulls.startsOver(task)) return "starts over";
  if (err !== undefined && isPull(reasonOf(task.status))) return err;
  const progress = task.nodeId === "" ? moveOf(scene, task)?.progress : undefined;
  if (progress !== undefined) return `${progress.versionIndex} ${progress.bytesDone}`;
  // The tasks of a large service queue behind each other.
  const isQueued = err === undefined && !isStarting;
  return `${scene.service.waitsFor === undefined} ${isQueued ? scene.tasks.mostReady : ""}`;
}

/** True while the task waits for another one to stop. The end of that one is progress. */
function follows(scene: ServiceScene, { kind, before }: Gap, task: Task): boolean {
  if (task.status.state === "starting" && !awaitsEnd(reasonOf(task.status))) return false;
  return (kind === "starting" && before !== undefined) || awaitsStop(scene, task);
}

/** Returns how long the service, or its image, says that this step may take. */
function declaredMs(
  { tx }: ServiceScene,
  task: Task,
  followsStop: boolean,
  isStarting: boolean,
): number {
  const reason = reasonOf(task.status);
  if (reason?.kind === "unpacking") return UNPACKING_MS;
  const spec = specOfTask(tx, task);
  const { Healthcheck, StopGracePeriod = DEFAULTS.container.StopGracePeriod } =
    spec.TaskTemplate?.ContainerSpec ?? {};
  if (followsStop) return StopGracePeriod / NS_PER_MS;
  if (!isStarting) return 0;
  const { StartPeriod = 0, Interval = 0 } = Healthcheck ?? {};
  const timeoutMs = labelOf(spec, START_TIMEOUT_LABEL) ?? 0;
  const imageMs = reason?.kind === "start-period" ? reason.ms : 0;
  return Math.max((StartPeriod + Interval) / NS_PER_MS, imageMs, timeoutMs);
}

function troubleOf(scene: ServiceScene, gap: Gap, task: Task): Trouble {
  const { tx, service } = scene;
  const { state, err } = task.status;
  const nodeOf = nodesIn(tx);
  const own = scene.tasks.pulls.startsOver(task)
    ? `the pull of its image starts over again and again on ${nodeOf(task.nodeId)?.name}`
    : describeGap(gap, nodeOf);
  const reason = service.waitsFor === undefined ? own : `it ${service.waitsFor}`;
  const hasProcess =
    state === "starting" && (err === undefined || reasonOf(task.status)?.kind === "not-listening");
  return {
    kind: "missing-replicas",
    ...(!hasProcess && { sharedKey: `stalled ${gistOf(reason)}` }),
    says: ["makes no progress with its start", "make no progress with their start"],
    cause: sentence(reason),
    sinceMs: task.meta.createdMs,
    next: hasProcess ? readLogs(scene, "Read its log.") : nextForWait(scene, task),
    evidence: { task: task.id },
    ...(hasProcess && { witness: task.id }),
    ...(isOnNode(task) && { nodeId: task.nodeId }),
    specVersion: task.specVersion,
  };
}

function nextForWait(scene: ServiceScene, task: Task): NextStep {
  const move = task.nodeId === "" ? moveOf(scene, task)?.move : undefined;
  const [volume] = move?.volumes ?? [];
  // Without its source, a task that is let go has no data to start with.
  if (!move || !volume || move.isSourceLost || !canGiveUp(move))
    return { text: "See what it waits for.", command: sh`skep why ${scene.name}` };
  const what = volume.snapshot === undefined ? "move" : "restore";
  return {
    text: `Cancel the ${what}. The task then starts on ${move.sourceHostname}, with the data that it had.`,
    command: sh`skep volume move --cancel ${volume.name}`,
  };
}

/** The service has fewer tasks than replicas, whatever their state. */
function noTasksTrouble(scene: ServiceScene): Trouble | undefined {
  const { service, name, facts, replicas } = scene;
  const { ready, idle, gaps, wanted } = replicas;
  const slots = ready + idle.length + gaps.length;
  const isAtWork = facts.mode === "replicated-job" && ready + gaps.length > 0;
  if (slots >= wanted || isAtWork) return undefined;
  const mark = `no tasks ${service.specVersion} ${slots}`;
  if (!scene.hasStalled(service.id, NO_TASKS_MS, mark)) return undefined;
  // The verdict takes a global service's stopped task for history.
  const wasStopped =
    facts.mode === "global" &&
    restartRulesOf(service.spec).condition === "none" &&
    scene.tx.by("task", "service", service.id).some(({ status }) => status.state === "shutdown");
  return {
    kind: "missing-replicas",
    sharedKey: "no tasks",
    says: ["lacks replicas", "lack replicas"],
    cause: "The managers create no more tasks. The cluster may be at its limit on tasks.",
    sinceMs: service.meta.updatedMs,
    next: { text: "Ask the managers for the reason.", command: sh`skep why ${name}` },
    ...(wasStopped && {
      sharedKey: `stopped ${service.id}`,
      cause: "A task was stopped, as by a drain of its node. Its restart policy allows no restart.",
      next: { text: "Start it again.", command: sh`skep service restart ${name}` },
    }),
  };
}
