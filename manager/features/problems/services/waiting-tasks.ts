/** Finds services whose tasks say that they wait for something that may not come. */

import { onSystem } from "../../../../shared/domain/advice.ts";
import { dependenciesOf } from "../../../../shared/domain/labels/after-labels.ts";
import type { Task, VolumeHome, VolumeMove } from "../../../../shared/domain/objects.ts";
import { servedSpec } from "../../../../shared/domain/specs/served-spec.ts";
import { imageOf } from "../../../../shared/domain/specs/spec-parts.ts";
import { causeOf } from "../../../../shared/domain/task-reasons/cause.ts";
import { withoutLastResorts } from "../../../../shared/domain/task-reasons/last-resorts.ts";
import {
  missingMemoryText,
  refusalsText,
} from "../../../../shared/domain/task-reasons/placement.ts";
import {
  awaitsEnd,
  isHandover,
  isKind,
  isPredicate,
  isRefusedBy,
  lacksRoom,
} from "../../../../shared/domain/task-reasons/reason.ts";
import { errorOf, reasonOf } from "../../../../shared/domain/task-reasons/reason-of.ts";
import { faultSentence } from "../../../../shared/domain/task-reasons/volumes.ts";
import type { TaskError } from "../../../../shared/domain/task-reasons/words.ts";
import { isOnNode, isTerminal } from "../../../../shared/domain/task-state.ts";
import type { NextStep } from "../../../../shared/domain/verdict/problem.ts";
import { meansFolder } from "../../../../shared/domain/volumes/folders.ts";
import { localVolumesOf } from "../../../../shared/domain/volumes/local-volumes.ts";
import type { MoveWait } from "../../../../shared/features/volume-moves/move-report.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";
import { subjectOfNode } from "../../../checks/finding.ts";
import { gistOf, reasonText, sentence } from "../../../checks/wording.ts";
import { startsInOrder } from "../../../orchestrator/restart-order.ts";
import { describeHolders } from "../../../scheduler/room-holders.ts";
import { recoveryAdvice, type VolumeAdvice } from "../../../volumes/advice.ts";
import { dataChoice } from "../../../volumes/alternatives.ts";
import { binds, isTiedVolume } from "../../../volumes/home.ts";
import { type Predecessor, predecessorOf } from "../../../volumes/mounts/awaiting.ts";
import { predecessorText, REPLACING } from "../../../volumes/mounts/words.ts";
import { isAwaiting } from "../../../volumes/mounts/writers.ts";
import { holdsTasks, isHeldByMove } from "../../../volumes/moving.ts";
import { clusterWaits, waitsFor } from "../../../volumes/policy.ts";
import { keepsImageInUpdates } from "../../../volumes/ran-images.ts";
import { emptyStartOf } from "../../../volumes/recovery.ts";
import { tieFactsOf, trackedVolumesOf } from "../../../volumes/ties.ts";
import { VolumeView } from "../../../volumes/volume-view.ts";
import { MOVES, type Progress } from "../../volume-moves/moves-loop.ts";
import { waitText } from "../../volume-moves/wait-text.ts";
import { checkTheMount, mountKeyOf } from "../tasks/silent-mounts.ts";
import { readLogs } from "./failure-cause.ts";
import type { ServiceScene, Trouble } from "./trouble.ts";

const NO_PLACE_MS = 10_000;
const UNHEALTHY_MS = 20_000;
/** A volume that is gone does not come back by itself. */
const GONE_MS = 2_000;
/** A node has this long to do what a move or a copy asks of it. */
const OBSTACLE_MS = 15_000;
const MAX_CONSTRAINTS = 200;

/** A move waits for these in its ordinary course, or the problem of a lost node tells them. */
const USUAL_IN_A_MOVE: readonly MoveWait["kind"][] = ["pull", "task-end", "node-down"];

/** Returns the homes of the task's volumes, if the task waits for them. */
export function awaitedHomes(scene: ServiceScene, task: Task): readonly VolumeHome[] {
  const { tx, service, tally } = scene;
  const isStranded = tally.down.has(task.nodeId);
  const reason = reasonOf(task.status);
  const isTold =
    task.nodeId === ""
      ? awaitsEnd(reason) ||
        isKind(reason, "home", "split-homes", "disputed", "dump-only", "not-recovered") ||
        isKind(reason, "services", "migration")
      : reason?.kind === "volume-fault";
  if (!isStranded && !isTold) return [];
  const spec = servedSpec(service);
  return trackedVolumesOf({ id: service.id, spec }, task.slot, tieFactsOf(tx))
    .filter((volume) => isTold || waitsFor(spec, volume, clusterWaits(tx)))
    .flatMap(({ name }) => tx.get("volumeHome", name) ?? [])
    .filter((home) => binds(home) || isTiedVolume(home));
}

/** Returns the node whose loss keeps a waiting task from running. */
export function lostNodeOf(scene: ServiceScene, task: Task): NodeId | undefined {
  const { service, tally } = scene;
  if (tally.down.size === 0) return undefined;
  const home = awaitedHomes(scene, task).find(({ nodeId }) => tally.down.has(nodeId));
  if (home !== undefined) return home.nodeId;
  if (!isRefusedBy(reasonOf(task.status), "ready")) return undefined;
  for (const [id, services] of tally.down) {
    if (!services.has(service.id)) continue;
    // A task that waited before the loss has a cause of its own.
    const downMs = scene.tx.get("node", id)?.downSinceMs ?? 0;
    if (task.meta.createdMs >= downMs - NO_PLACE_MS) return id;
  }
  return undefined;
}

/** Returns the move that holds the task's volumes. Only the leader knows its progress. */
export function moveOf(
  { service, volumes, views }: ServiceScene,
  task: Task,
): { readonly move: VolumeMove; readonly progress: Progress | undefined } | undefined {
  const names = localVolumesOf(servedSpec(service), service.id, task.slot).map(({ name }) => name);
  const move = names.flatMap((name) => volumes.movesOf(name)).find(holdsTasks);
  return move && { move, progress: views.read(MOVES)?.progressOf(move) };
}

/** True if the task may lack only what another one of its service holds while it stops. */
export function awaitsStop({ tasks }: ServiceScene, { desiredState, status }: Task): boolean {
  const isHeld = desiredState === "ready" && status.state === "ready";
  return tasks.stopping.size > 0 && (isHeld || lacksRoom(reasonOf(status)));
}

export function waitingTrouble(scene: ServiceScene, task: Task): Trouble | undefined {
  const error = errorOf(task.status);
  // A service that awaits others has pending tasks on purpose.
  if (isTerminal(task.status.state) || error === undefined || scene.service.waitsFor !== undefined)
    return undefined;
  const { reason } = error;
  if (reason.kind === "not-healthy-yet") return notHealthy(scene, task);
  if (isOnNode(task)) return heldOnNode(scene, task, error);
  if (isHeldByMove(scene.tx, task)) return heldByMove(scene, task, error);
  const predecessor = awaitedService(scene);
  if (predecessor !== undefined) return renamed(scene, task, predecessor);
  const homes = awaitedHomes(scene, task);
  const kind = homes.length > 0 ? "waiting-volume" : "waiting-tasks";
  const { returning } = scene.tally;
  const awaitsAgent =
    homes.some(({ nodeId }) => returning.has(nodeId)) ||
    (returning.size > 0 && isRefusedBy(reason, "ready"));
  // An agent's restart is not the cause of a wait that is a problem already.
  const isOpen = (): boolean => scene.hasLasted(kind, scene.service.id, Number.POSITIVE_INFINITY);
  // A replacement with dependencies is held for as long as it has no node.
  const old = task.replaces && scene.tx.get("task", task.replaces);
  const oldNode = old ? scene.tx.get("node", old.nodeId) : undefined;
  const isInOrder = startsInOrder(task, oldNode) && dependenciesOf(scene.service.spec).length > 0;
  const mayPass =
    (task.desiredState === "ready" && !isInOrder && lacksRoom(reason)) ||
    awaitsStop(scene, task) ||
    isHandover(reason) ||
    (awaitsAgent && !isOpen());
  // The check of stalled starts finds a handover that does not end.
  if (mayPass) return undefined;
  if (!scene.hasLasted(kind, scene.service.id, NO_PLACE_MS, task.id)) return undefined;
  const trouble: Trouble =
    homes.length > 0
      ? volumeTrouble(scene, task, homes)
      : { ...noPlace(scene, error), kind, sinceMs: task.meta.createdMs };
  return withHolders(scene, task, trouble);
}

/** For a task that lacks room on the only node that can run it. */
function withHolders({ tx, service, name }: ServiceScene, task: Task, trouble: Trouble): Trouble {
  const holders = describeHolders(tx, service, task);
  if (holders === undefined) return trouble;
  const text =
    "Make room on that node: scale those services down, move them, or let them reserve less.";
  const { sharedKey } = trouble;
  return {
    ...trouble,
    ...(sharedKey !== undefined && { sharedKey: `${sharedKey} ${holders}` }),
    cause: `${trouble.cause} ${holders}`,
    next: { text, command: sh`skep why ${name}` },
  };
}

/** Few services have the record, and a view of all volumes is costly. */
function awaitedService({ tx, service }: ServiceScene): Predecessor | undefined {
  return isAwaiting(tx, service) ? predecessorOf(VolumeView.of(tx), service) : undefined;
}

function renamed(scene: ServiceScene, task: Task, predecessor: Predecessor): Trouble | undefined {
  // The deploy that has created the service may still remove the other one's mount or replicas.
  if (!scene.hasLasted("waiting-volume", scene.service.id, NO_PLACE_MS, task.id)) return undefined;
  return {
    ...waitsForVolume(scene, task, `its task ${predecessorText(predecessor)}`),
    next: { text: `${REPLACING}.`, command: sh`skep service rm ${predecessor.name}` },
    needsAction: true,
  };
}

/** The task's node says why it does not go on. */
function heldOnNode(
  scene: ServiceScene,
  task: Task,
  { err, reason }: TaskError,
): Trouble | undefined {
  const { id } = scene.service;
  if (reason.kind === "volume-fault") {
    const isLasting = scene.hasLasted("waiting-volume", id, GONE_MS, task.id);
    if (!isLasting) return undefined;
    return reason.noteFile === undefined
      ? volumeTrouble(scene, task, awaitedHomes(scene, task))
      : absentStorage(scene, task, faultSentence(reason), reason.noteFile);
  }
  if (reason.kind === "silent-path") return deadMount(scene, task, reason.path);
  if (reason.kind === "no-image") return lacksEarlierImage(scene, task);
  if (
    reason.kind !== "leftover-writer" ||
    !scene.hasLasted("waiting-volume", id, OBSTACLE_MS, task.id)
  )
    return undefined;
  return { ...waitsForVolume(scene, task, `its task ${err}`), needsAction: true };
}

/** A task that lacks any other image is rejected, and does not wait. */
function lacksEarlierImage(scene: ServiceScene, task: Task): Trouble | undefined {
  if (!scene.hasLasted("missing-replicas", scene.service.id, GONE_MS, task.id)) return undefined;
  return {
    kind: "missing-replicas",
    says: ["waits for its earlier image", "wait for their earlier image"],
    cause:
      "Its tag names another image now, and its node can't get the one that last ran with its data.",
    sinceMs: task.meta.createdMs,
    next: {
      text: "If the tag's new image can read the data, start that. Otherwise, deploy the earlier version by its own tag.",
      command: keepsImageInUpdates(scene.service)
        ? sh`skep service update --image ${imageOf(scene.service.spec)} ${scene.name}`
        : sh`skep service restart ${scene.name}`,
    },
    evidence: { task: task.id },
    nodeId: task.nodeId,
    needsAction: true,
  };
}

function absentStorage(scene: ServiceScene, task: Task, fault: string, noteFile: string): Trouble {
  const text =
    "Mount the storage or put the folder back, and the task starts. " +
    `To start with what is there now, run \`${sh`rm ${noteFile}`}\` on that node.`;
  const next = { text, ...onSystem(subjectOfNode(scene.tx, task.nodeId), sh`cat /proc/mounts`) };
  return { ...waitsForVolume(scene, task, `the ${fault.replace(/\.$/, "")}`), next };
}

function deadMount(scene: ServiceScene, task: Task, path: string): Trouble | undefined {
  if (!scene.hasLasted("waiting-volume", scene.service.id, OBSTACLE_MS, task.id)) return undefined;
  const node = subjectOfNode(scene.tx, task.nodeId);
  const where = node?.name ?? "its node";
  return {
    ...waitsForVolume(scene, task, `the path ${path} on ${where} does not answer`),
    sharedKey: mountKeyOf(scene, task.nodeId, path),
    says: ["waits for a mount", "wait for a mount"],
    next: checkTheMount(node),
  };
}

/** A move that copies data is no trouble, but one that waits for something is. */
function heldByMove(
  scene: ServiceScene,
  task: Task,
  { err, reason }: TaskError,
): Trouble | undefined {
  if (reason.kind === "disputed") return undefined;
  const { move, progress } = moveOf(scene, task) ?? {};
  const wait = progress?.waitsFor;
  if (move !== undefined && (wait === undefined || USUAL_IN_A_MOVE.includes(wait.kind)))
    return undefined;
  if (move === undefined && reason.kind === "earlier-writer") return undefined;
  const obstacle = wait === undefined ? err : waitText(wait);
  const { id } = scene.service;
  if (!scene.hasLasted("waiting-volume", id, OBSTACLE_MS, obstacle)) return undefined;
  const cause =
    wait === undefined ? `its task ${err}` : `its task ${err}. That is blocked: ${obstacle}`;
  if (!(wait === undefined ? isKind(reason, "copy-in-use", "outdated-copy") : isForContainer(wait)))
    return waitsForVolume(scene, task, cause);
  const text = "Stop and remove the container that uses the volume.";
  const next = { text, command: sh`skep volume ls` };
  return { ...waitsForVolume(scene, task, cause), next, needsAction: true };
}

function isForContainer(wait: MoveWait): boolean {
  if (wait.kind === "order") return wait.isInUse === true;
  return wait.kind === "container-end" || wait.kind === "outdated-copy";
}

function waitsForVolume({ name }: ServiceScene, task: Task, cause: string): Trouble {
  return {
    kind: "waiting-volume",
    says: ["waits for its volume", "wait for their volume"],
    cause: sentence(cause),
    sinceMs: task.meta.createdMs,
    next: { text: "See what it waits for, and what you can do.", command: sh`skep why ${name}` },
    ...(task.nodeId !== "" && { nodeId: task.nodeId }),
  };
}

function volumeTrouble(scene: ServiceScene, task: Task, homes: readonly VolumeHome[]): Trouble {
  const reason = reasonOf(task.status);
  const isGone = reason?.kind === "volume-fault";
  const advice = recoveryAdvice(scene.volumes, homes);
  const choice = advice?.alternatives[0] && dataChoice(scene.volumes, homes, advice);
  // Without a choice, the error's own commands stay. An empty start is no first step.
  const cause = isGone || choice ? causeOf(reason) : undefined;
  const told = cause ?? withoutLastResorts(task.status.err ?? "");
  const base = waitsForVolume(scene, task, isPredicate(reason) ? `its task ${told}` : told);
  const faulty = homes.flatMap(({ id, fault }) => (fault === undefined ? [] : id));
  const orphans = homes.flatMap(({ id, nodeId }) => (scene.volumes.nodeOf(nodeId) ? [] : id));
  const isLostForGood = isGone || orphans.length > 0;
  return {
    ...base,
    ...(isGone && { cause: `The ${reasonText(told)}` }),
    ...(homes[0] && {
      sharedKey: `volume ${homes.map(({ id }) => id).join(" ")}`,
      nodeId: homes[0].nodeId,
    }),
    ...(isLostForGood && !advice?.isPending && { needsAction: true }),
    ...(!namesOthers(scene, homes) && {
      next: { ...nextForVolume(scene, advice, isGone ? faulty : undefined, orphans), ...choice },
    }),
  };
}

/** A team reads the whole of its problem, and the commands may change each service of a volume. */
function namesOthers({ service, volumes }: ServiceScene, homes: readonly VolumeHome[]): boolean {
  if (service.owner === undefined) return false;
  return homes.some(({ id }) =>
    volumes.servicesOf(id).some(({ owner }) => owner !== service.owner),
  );
}

/**
 * @param gone the volumes and folders that the task's node lacks
 * @param orphans those whose node was removed
 */
function nextForVolume(
  { name, volumes }: ServiceScene,
  advice: VolumeAdvice | undefined,
  gone: readonly string[] | undefined,
  orphans: readonly string[],
): NextStep {
  const { text = "", safeCommand, refillCommand, first, isPending } = advice ?? {};
  if (safeCommand !== undefined)
    return { text: "Use the volume on the node that has it now.", command: safeCommand };
  if (refillCommand !== undefined) return { text, command: refillCommand };
  const command = sh`skep why ${name}`;
  if (isPending) return { text, command };
  if (gone === undefined && orphans.length === 0) {
    return {
      text: "Let the volume's node take the task again, or move the volume.",
      command,
    };
  }
  if (first === undefined) {
    const lost = gone ?? orphans;
    const sentences = [
      gone === undefined
        ? "Skep can offer no copy or backup of it now. If the removed machine still has it, join that machine again."
        : "Bring it back: Skep can offer no copy or backup of it now.",
      ...(gone?.some(meansFolder)
        ? ["If you have moved its project, run `skep up` in the new folder."]
        : []),
      ...(lost.length > 0
        ? [`To start again without its data: \`${emptyStartOf(volumes, lost)}\`.`]
        : []),
    ];
    return { text: sentences.join(" "), command };
  }
  const loss =
    "If you can't bring the volume back, continue with that. It lacks what was written later.";
  return { text: `${first.text} ${loss}`, command: first.command };
}

function noPlace(
  { service, name }: ServiceScene,
  { err, reason }: TaskError,
): Omit<Trouble, "kind" | "sinceMs"> {
  const { Placement, Resources } = servedSpec(service).TaskTemplate ?? {};
  const constraints = isRefusedBy(reason, "constraints") ? (Placement?.Constraints ?? []) : [];
  const demands = plainLine(constraints.join(", "), MAX_CONSTRAINTS);
  if (reason.kind === "no-node" && reason.memory !== undefined) {
    const text = "It starts when a node has room. Scale a service down, or add memory or a node.";
    return {
      says: ["waits for memory", "wait for memory"],
      cause: `No node has room for another replica: ${missingMemoryText(reason.memory)}.`,
      next: { text, command: sh`skep why ${name}` },
    };
  }
  const cause =
    reason.kind === "no-node" && reason.refusals.length > 0
      ? `No node can take its task: ${reasonText(refusalsText(reason.refusals))}`
      : sentence(err);
  const asksTooMuch = isRefusedBy(reason, "resources") && Resources?.Reservations !== undefined;
  const advice = asksTooMuch
    ? "Lower its reservations, or add a node."
    : demands === ""
      ? "See each node's reason."
      : "Change its constraints, or give a node the label that they ask for.";
  return {
    sharedKey: `place ${gistOf(err)} ${demands}`,
    says: ["waits for a node", "wait for a node"],
    cause: demands === "" ? cause : `${cause} It asks for ${demands}.`,
    next: { text: advice, command: sh`skep why ${name}` },
  };
}

function notHealthy(scene: ServiceScene, task: Task): Trouble | undefined {
  if (!scene.hasLasted("crash-loop", scene.service.id, UNHEALTHY_MS, task.id)) return undefined;
  return {
    kind: "crash-loop",
    says: ["fails its health check"],
    cause: "Its health check has not passed yet. The task is stopped after skep.start.timeout.",
    sinceMs: task.meta.updatedMs,
    next: readLogs(scene, "Read the health check's output and the log."),
    evidence: { task: task.id },
    witness: task.id,
    nodeId: task.nodeId,
    specVersion: task.specVersion,
  };
}
