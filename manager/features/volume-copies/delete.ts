/** `skep volume discard` and `skep volume rm`. Each marks exactly the copies that it names. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Service, VolumeCopy } from "../../../shared/domain/objects.ts";
import { isOnNode } from "../../../shared/domain/task-state.ts";
import { slotName } from "../../../shared/domain/tasks/task-name.ts";
import { migrationObstacle } from "../../../shared/features/migration/swarm-volumes.ts";
import type { DeletionReport } from "../../../shared/features/volume-copies/copy-report.ts";
import { sh } from "../../../shared/util/command-line.ts";
import {
  boolean,
  conform,
  list,
  object,
  refuse,
  show,
  string,
} from "../../../shared/util/document.ts";
import type { ErrorReason } from "../../../shared/util/error-reason.ts";
import type { AnsweringAction, ClusterActionContext } from "../../api/action.ts";
import type { Review } from "../../judge/review.ts";
import { shown, shownTask } from "../../store/shown.ts";
import type { WriteTx } from "../../store/types.ts";
import { awaitsSetAside, copiesOf, newCopy, shortCopyId } from "../../volumes/copies.ts";
import { isAt, isReachable } from "../../volumes/home.ts";
import { isUnderWay, underWayText } from "../../volumes/under-way.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { COPIES_VIEW } from "./copies-loop.ts";
import { DOOMED_COPIES, ONLY_COPY } from "./only-copies.ts";
import { placesOf } from "./report.ts";
import { lookUpCopy, lookUpLiveNode, requireAnswering, requireVolumeName } from "./request.ts";

const DISCARD = object({ Copies: list(string) });
const REMOVE = object({ Node: string, DryRun: boolean });

function blocked(message: string, reason?: ErrorReason): never {
  return refuse("", message, "FAILED_PRECONDITION", reason);
}

function requireAtRest(view: VolumeView, copy: VolumeCopy): void {
  const { volume: name, role, nodeId } = copy;
  const move = view.movesOf(name).find((one) => isUnderWay(one) || one.step === "undoing");
  const chosen = move?.volumes.find((volume) => volume.name === name)?.copy?.name;
  const isNeeded = role === "other" || copy.name === chosen;
  if (move === undefined || !isNeeded || ![move.sourceId, move.targetId].includes(nodeId)) return;
  blocked(underWayText(name, move));
}

/** The engine would not refuse a task that has no container yet, or is between two of them. */
function requireNoTask(view: VolumeView, copy: VolumeCopy): void {
  const { volume, hostname } = copy;
  if (copy.role !== "other") return;
  const obstacle = migrationObstacle(view.services(), volume, (one) => shown(view, "service", one));
  if (obstacle !== undefined) blocked(obstacle);
  if (copy.isInUse) blocked(`a container on ${hostname} runs with volume ${volume}; stop it first`);
  const task = view
    .usesOf(volume)
    .find((use) => isOnNode(use.task) && isAt(copy, use.task.nodeId, view.nodeOf))?.task;
  if (task !== undefined)
    blocked(
      `volume ${volume} is in use by ${shownTask(view, task, slotName(task))} on ${hostname}`,
    );
}

function requireUnused(view: VolumeView, copy: VolumeCopy): void {
  requireAtRest(view, copy);
  requireNoTask(view, copy);
}

function doom(tx: WriteTx, copies: readonly VolumeCopy[], review: Review): DeletionReport {
  for (const copy of copies) {
    // With a yes, nobody waits for a look into the copy.
    if (!review.accepts(ONLY_COPY.id)) review.note(DOOMED_COPIES, copy);
    if (tx.get("volumeCopy", copy.id) === undefined)
      blocked(`the old copy of ${copy.volume} on ${copy.hostname} can't be deleted yet`);
    tx.update("volumeCopy", { ...copy, fate: "delete", isDisputed: false });
  }
  const Copies = copies.map(({ id, nodeId, hostname, name }) => ({
    ID: id,
    NodeID: nodeId,
    Node: hostname,
    Name: name,
  }));
  return { Copies };
}

export const discardOldCopies: AnsweringAction<DeletionReport> = () => {
  return (tx, _now, context) => {
    const { subject } = context;
    const view = VolumeView.of(tx);
    const old = copiesOf(view, subject).filter((one) => one.role === "old" && !awaitsSetAside(one));
    if (old.length === 0) {
      const message = `volume ${show(subject)} has no old copy that can be deleted yet`;
      refuse("", `${message}; \`skep volume ls\` lists them`, "NOT_FOUND");
    }
    for (const copy of old) requireUnused(view, copy);
    return { answer: doom(tx, old, context.review) };
  };
};

export const discardCopies: AnsweringAction<DeletionReport> = (document) => {
  const { Copies = [] } = conform(document, DISCARD, "");
  if (Copies.length === 0) refuse("Copies", "expected the id of a copy");
  return (tx, _now, context) => {
    const { subject } = context;
    const view = VolumeView.of(tx);
    const all = copiesOf(view, subject);
    const named = [...new Set(Copies.map((id) => lookUpCopy(all, id, `volume ${show(subject)}`)))];
    for (const copy of named) requireUnused(view, copy);
    return { answer: doom(tx, named, context.review) };
  };
};

export const removeVolume: AnsweringAction<DeletionReport> = (document) => {
  const { Node, DryRun = false } = conform(document, REMOVE, "");
  return (tx, _now, context) => {
    const { subject: name } = context;
    requireVolumeName(name, "");
    const view = VolumeView.of(tx);
    const user = view.mountersOf(name)[0]?.service ?? mounterWithOptions(tx, name);
    if (user !== undefined) {
      const service = shown(tx, "service", user.spec.Name);
      const reason = { kind: "in-use", object: "volume", name } as const;
      blocked(`volume ${name} is in use by service ${service}; remove that first`, reason);
    }
    if (view.backups.get(name)?.run !== undefined) {
      const cancel = sh`skep volume backup --cancel ${name}`;
      blocked(`a backup of ${name} is under way; \`${cancel}\` ends it`);
    }
    const copy = copyToRemove(tx, view, Node, context);
    requireUnused(view, copy);
    const write = (): DeletionReport => {
      if (tx.get("volumeCopy", copy.id) === undefined) tx.create("volumeCopy", copy);
      return doom(tx, [tx.get("volumeCopy", copy.id) as VolumeCopy], context.review);
    };
    return { answer: tx.rehearse(write, () => !DryRun) };
  };
};

/** An engine ignores a mount's options if it has the volume already, so the service may use this one. */
function mounterWithOptions(tx: WriteTx, name: string): Service | undefined {
  return [...tx.all("service")].find(({ spec }) =>
    spec.TaskTemplate?.ContainerSpec?.Mounts?.some(
      ({ Type, Source }) => Type === "volume" && Source === name,
    ),
  );
}

function copyToRemove(
  tx: WriteTx,
  view: VolumeView,
  typed: string | undefined,
  { subject: volume, views, newId }: ClusterActionContext,
): VolumeCopy {
  const asked = typed === undefined ? undefined : lookUpLiveNode(tx, typed);
  const all = placesOf(view, views.read(COPIES_VIEW), volume);
  const homes = all.filter(({ isHome }) => isHome);
  const among = homes.length > 0 ? homes : all;
  const [place, second] = asked ? all.filter((one) => isAt(one, asked.id, view.nodeOf)) : among;
  if (place === undefined) {
    const where = asked === undefined ? "no node that is ready has" : `${typed} does not have`;
    refuse("", `${where} a volume ${show(volume)}`, "NOT_FOUND");
  }
  if (second !== undefined) {
    const hostnames = among.map(({ hostname }) => hostname).join(", ");
    refuse("Node", `several nodes have a volume ${volume}: expected one of ${hostnames}`);
  }
  const node = view.nodeOf(place.nodeId);
  if (!isReachable(node)) {
    const state = node === undefined ? "was removed" : "is down";
    const forget = sh`skep volume forget ${volume}`;
    blocked(`${place.hostname} ${state}; \`${forget}\` drops only the record`);
  }
  requireAnswering(node);
  const { nodeId, identity } = place;
  const known = view
    .recordedCopiesOf(volume)
    .find((one) => one.role === "other" && one.nodeId === nodeId && one.identity === identity);
  const fields = { volume, name: volume, role: "other", nodeId, identity } as const;
  return (
    known ??
    newCopy({ ...fields, id: shortCopyId(newId()), hostname: hostnameOf(node) }, view.nodeOf)
  );
}
