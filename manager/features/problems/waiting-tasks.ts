/** Finds services whose tasks wait for longer than an ordinary start takes. */

import { localVolumesOf } from "../../../shared/domain/local-volumes.ts";
import type { Task, VolumeHome } from "../../../shared/domain/objects.ts";
import { wantedReplicas } from "../../../shared/domain/replica-range.ts";
import { servedSpec } from "../../../shared/domain/served-spec.ts";
import { NOT_HEALTHY_YET } from "../../../shared/domain/start-timeout.ts";
import { isTerminal } from "../../../shared/domain/task-state.ts";
import { isHeldForMigration } from "../../../shared/features/migration/stage.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import { modeOf } from "../../orchestrator/policy.ts";
import { recoveryAdvice } from "../../volumes/advice.ts";
import { binds } from "../../volumes/home.ts";
import { isHeldByMove } from "../../volumes/moving.ts";
import { clusterWaits, waitsFor } from "../../volumes/policy.ts";
import { readLogs } from "./failure-cause.ts";
import type { ServiceScene, Trouble } from "./trouble.ts";
import { gistOf, reasonText, sentence } from "./wording.ts";

const NO_PLACE_MS = 10_000;
/** For a task that waits for another one to stop, or for a node that restarts. */
const HANDOVER_MS = 150_000;
const UNHEALTHY_MS = 20_000;
const START_MS = 600_000;
/** This includes the pull of the image. */
const PREPARE_MS = 1_800_000;
const NO_TASKS_MS = 60_000;
const MAX_CONSTRAINTS = 200;
/** The task before it may hold what such a task lacks. */
const ENDS_WITH_A_STOP = /insufficient resources|port already in use|max replicas|no available IPs/;
/** The scheduler says this of nodes that are not ready, or not active. */
const UNAVAILABLE = "not available for new tasks";

/** Returns the homes of the task's volumes, if the task waits for them. */
export function awaitedHomes(scene: ServiceScene, task: Task): readonly VolumeHome[] {
  const { tx, service, tally } = scene;
  const isStranded = tally.down.has(task.nodeId);
  const isTold = task.nodeId === "" && /^(waits for|its volumes)/.test(task.status.err ?? "");
  if (!isStranded && !isTold) return [];
  const spec = servedSpec(service);
  return localVolumesOf(spec, service.id, task.slot)
    .filter((volume) => isTold || waitsFor(spec, volume, clusterWaits(tx)))
    .map(({ name }) => tx.get("volumeHome", name))
    .filter(binds);
}

/** Returns the node whose loss keeps a waiting task from running. */
export function lostNodeOf(scene: ServiceScene, task: Task): NodeId | undefined {
  const { service, tally } = scene;
  if (tally.down.size === 0) return undefined;
  const home = awaitedHomes(scene, task).find(({ nodeId }) => tally.down.has(nodeId));
  if (home !== undefined) return home.nodeId;
  if (!task.status.err?.includes(UNAVAILABLE)) return undefined;
  for (const [id, services] of tally.down) {
    if (!services.has(service.id)) continue;
    // A task that waited before the loss has a cause of its own.
    const downMs = scene.tx.get("node", id)?.downSinceMs ?? 0;
    if (task.meta.createdMs >= downMs - NO_PLACE_MS) return id;
  }
  return undefined;
}

export function waitingTrouble(scene: ServiceScene, task: Task): Trouble | undefined {
  const { state, err } = task.status;
  // A service that awaits others has pending tasks on purpose.
  if (isTerminal(state) || scene.service.waitsFor !== undefined) return undefined;
  if (err === NOT_HEALTHY_YET) return notHealthy(scene, task);
  const isUnplaced = state === "new" || state === "pending";
  if (!isUnplaced || err === undefined) return slowStart(scene, task);
  if (isHeldByMove(scene.tx, task)) return undefined;
  const homes = awaitedHomes(scene, task);
  const kind = homes.length > 0 ? "waiting-volume" : "waiting-tasks";
  const { returning } = scene.tally;
  const isHandover =
    (task.desiredState === "ready" && ENDS_WITH_A_STOP.test(err)) ||
    /^waits (a moment|for the end of)/.test(err) ||
    homes.some(({ nodeId }) => returning.has(nodeId)) ||
    (returning.size > 0 && err.includes(UNAVAILABLE));
  const graceMs = isHandover ? HANDOVER_MS : NO_PLACE_MS;
  if (!scene.hasLasted(kind, scene.service.id, graceMs, task.id)) return undefined;
  const sinceMs = task.meta.createdMs;
  if (homes.length === 0) return { ...noPlace(scene, err), kind, sinceMs };
  // The rest of the reason offers to start without the data, which is no first step.
  const [reason = err] = err.split(/(?<=\.) (?=To start without|The last backup)/);
  const safe = recoveryAdvice(scene.volumes, homes)?.safeCommand;
  return {
    kind,
    sharedKey: `volume ${homes.map(({ id }) => id).join(" ")}`,
    says: ["waits for its volume", "wait for their volume"],
    cause: sentence(reason.startsWith("waits") ? `its task ${reason}` : reason),
    sinceMs,
    ...(homes[0] && { nodeId: homes[0].nodeId }),
    next:
      safe === undefined
        ? {
            text: "Let the volume's node take the task again, or move or restore the volume.",
            command: `skep why ${scene.word}`,
          }
        : { text: "Use the volume on the node that has it now.", command: safe },
  };
}

function noPlace({ service, word }: ServiceScene, err: string): Omit<Trouble, "kind" | "sinceMs"> {
  const { Placement, Resources } = servedSpec(service).TaskTemplate ?? {};
  const constraints = err.includes("constraints") ? (Placement?.Constraints ?? []) : [];
  const demands = plainLine(constraints.join(", "), MAX_CONSTRAINTS);
  const reasons = /^no suitable node \((.*)\)$/s.exec(err)?.[1];
  const cause =
    reasons === undefined ? sentence(err) : `No node can take its task: ${reasonText(reasons)}`;
  const lacksRoom = err.includes("insufficient resources") && Resources?.Reservations !== undefined;
  const advice = lacksRoom
    ? "Lower its reservations, or add a node."
    : demands === ""
      ? "See each node's reason."
      : "Change its constraints, or give a node the label that they ask for.";
  return {
    sharedKey: `place ${gistOf(err)} ${demands}`,
    says: ["waits for a node", "wait for a node"],
    cause: demands === "" ? cause : `${cause} It asks for ${demands}.`,
    next: { text: advice, command: `skep why ${word}` },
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

function slowStart(scene: ServiceScene, task: Task): Trouble | undefined {
  const { state, err } = task.status;
  // The orchestrator holds such a task back on purpose.
  if (task.desiredState === "ready" && state === "ready") return undefined;
  const graceMs = state === "preparing" ? PREPARE_MS : START_MS;
  if (!scene.hasLasted("missing-replicas", scene.service.id, graceMs, task.id)) return undefined;
  return {
    kind: "missing-replicas",
    sharedKey: `slow ${task.nodeId} ${state}`,
    says: ["takes too long to start", "take too long to start"],
    cause: `Its task is still in the state ${state}${err ? `: ${reasonText(err)}` : "."}`,
    sinceMs: task.meta.createdMs,
    next: { text: "See where the time goes.", command: `skep trace ${scene.word}` },
    evidence: { task: task.id },
    nodeId: task.nodeId,
  };
}

/** True if a replicated service has fewer tasks than replicas, whatever their state. */
export function lacksTasks({ tx, service, tasks, tally }: ServiceScene): boolean {
  const isHeld =
    service.waitsFor !== undefined || service.hold !== undefined || isHeldForMigration(service);
  if (isHeld || modeOf(service.spec) !== "replicated") return false;
  const missing = wantedReplicas(service) - tasks.running - tasks.absent.size;
  // While tasks are on their way, more may follow. That spares a read of all tasks.
  if (missing <= 0 || tasks.absent.size > 0) return false;
  const isSkipped = (service.spentVersion ?? 0) >= service.specVersion;
  return !isSkipped && missing > tally.endedOf(tx, service.id).length;
}

export function noTasksTrouble(scene: ServiceScene): Trouble | undefined {
  const { service, word } = scene;
  if (!lacksTasks(scene) || !scene.hasLasted("missing-replicas", service.id, NO_TASKS_MS)) {
    return undefined;
  }
  return {
    kind: "missing-replicas",
    sharedKey: "no tasks",
    says: ["lacks replicas", "lack replicas"],
    cause: "The managers create no more tasks. The cluster may be at its limit on tasks.",
    sinceMs: service.meta.updatedMs,
    next: { text: "Ask the managers for the reason.", command: `skep why ${word}` },
  };
}
