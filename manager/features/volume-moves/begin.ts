/** Checks a request for a move or a restore, and makes its record. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import { isAnswering } from "../../../shared/domain/nodes/node-absence.ts";
import type {
  MoveCause,
  MovedVolume,
  Node,
  Service,
  VolumeHome,
  VolumeMove,
} from "../../../shared/domain/objects.ts";
import { faultText } from "../../../shared/domain/task-reasons/volumes.ts";
import { isOnNode } from "../../../shared/domain/task-state.ts";
import { isVolumeName } from "../../../shared/domain/volumes/copy-names.ts";
import { meansFolder } from "../../../shared/domain/volumes/folders.ts";
import { localVolumesOf } from "../../../shared/domain/volumes/local-volumes.ts";
import { EXTERNAL } from "../../../shared/domain/volumes/volume-identity.ts";
import {
  awaitsNewHome,
  migrationObstacle,
} from "../../../shared/features/migration/swarm-volumes.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { refuse, show } from "../../../shared/util/document.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { Review } from "../../judge/review.ts";
import { SchedulerView } from "../../scheduler/scheduler-view.ts";
import { newMeta } from "../../store/new-meta.ts";
import { shown } from "../../store/shown.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { disputeAdvice } from "../../volumes/advice.ts";
import { returnObstacle } from "../../volumes/awaited.ts";
import { hasNamesake, hasOtherData, isDisputed } from "../../volumes/copies.ts";
import { currentHome, isLive } from "../../volumes/current-home.ts";
import { binds, isAt, isReachable } from "../../volumes/home.ts";
import { mayTouch } from "../../volumes/owner.ts";
import { answeringText, GIVEN_UP_NODES } from "../../volumes/sole-writers.ts";
import { isUnderWay, underWayText } from "../../volumes/under-way.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";
import {
  firstTaskOf,
  folderObstacle,
  groupOf,
  sharersOf,
  sharingObstacle,
  swarmObstacle,
  tasksOf,
} from "./group.ts";
import { agentObstacle, arrivalsOf, chooseTarget, targetObstacle } from "./target.ts";
import { namesOf } from "./transfers.ts";

export interface MoveRequest {
  readonly name: string;
  /**
   * Without a target, a restore stays on a home that is up. Otherwise the best node for the
   * volume's services is taken.
   */
  readonly target?: Node | undefined;
  readonly cause: MoveCause;
  /**
   * Set for a restore and for `skep volume use`: the data that each volume gets. Beside `name` it
   * may have other volumes of the same home.
   */
  readonly given?: ReadonlyMap<string, Partial<Pick<MovedVolume, "snapshot" | "copy" | "bytes">>>;
  readonly isDryRun?: boolean;
  /** For a move that nobody has asked for. In each list, one service must be entitled to it. */
  readonly causers?: readonly (readonly Service[])[];
}

export interface MoveContext {
  readonly now: Instant;
  readonly newId: () => string;
  /** Absent for a move that nobody has asked for, and so nobody can answer for. */
  readonly review?: Review;
}

/** Stores the move. It throws a ClusterError to refuse the request. */
export function beginMove(tx: WriteTx, request: MoveRequest, context: MoveContext): VolumeMove {
  const view = SchedulerView.of(tx, context.now);
  for (const name of request.given?.keys() ?? [request.name])
    checkName(view.volumes, { ...request, name });
  const move = planMove(tx, view, request, context);
  if (typeof move === "string") {
    const verb = request.given === undefined ? "move" : request.cause;
    refuse("", `cannot ${verb} volume ${request.name}: ${move}`, "FAILED_PRECONDITION");
  }
  const hasTask = ({ name }: MovedVolume): boolean =>
    view.volumes.usesOf(name).some(({ task }) => task.nodeId === move.sourceId && isOnNode(task));
  const source = move.volumes.some(hasTask) ? tx.get("node", move.sourceId) : undefined;
  if (source !== undefined && isAnswering(source)) {
    if (context.review === undefined) refuse("", answeringText(source), "FAILED_PRECONDITION");
    context.review.note(GIVEN_UP_NODES, source.id);
  }
  tx.create("volumeMove", move);
  return move;
}

/** Like `beginMove`, but follows a move that does the same already, as after a lost connection. */
export function ensureMove(tx: WriteTx, request: MoveRequest, context: MoveContext): VolumeMove {
  const { name, target, given, isDryRun } = request;
  const doesTheSame = ({ targetId, volumes }: VolumeMove): boolean => {
    if (given === undefined) return targetId === target?.id && !volumes.some(hasOtherData);
    const isRestored = (asked: string, id: string | undefined): boolean =>
      id !== undefined && volumes.some((one) => one.name === asked && one.snapshot?.id === id);
    const isOnTarget = target === undefined || target.id === targetId;
    return isOnTarget && [...given].every(([one, { snapshot }]) => isRestored(one, snapshot?.id));
  };
  const begun = tx.by("volumeMove", "volume", name).find(isUnderWay);
  return begun && !isDryRun && doesTheSame(begun) ? begun : beginMove(tx, request, context);
}

function checkName(view: VolumeView, { name, given }: MoveRequest): void {
  if (meansFolder(name)) {
    const use = "`skep volume use PATH NODE`";
    const remedy = `stop its services, copy it yourself, and run ${use}`;
    refuse("", `${show(name)} is a folder, and Skep moves only volumes; ${remedy}`);
  }
  if (given === undefined && !binds(currentHome(view, name))) {
    const remedy = "`skep volume ls` lists them";
    refuse("", `volume ${show(name)} has no home; ${remedy}`, "NOT_FOUND");
  }
  if (!isVolumeName(name)) refuse("", `${show(name)}: expected the name of a volume`);
}

/** Returns the move's record, or why there can be none. */
export function planMove(
  tx: ReadTx,
  view: SchedulerView,
  request: MoveRequest,
  { now, newId }: MoveContext,
): VolumeMove | string {
  const { name, given, cause, isDryRun = false } = request;
  const { volumes } = view;
  const found = currentHome(volumes, name);
  if (found?.identity === EXTERNAL) return "it is not a local volume";
  const home = binds(found) ? found : undefined;
  const source = home && volumes.nodeOf(home.nodeId);
  const isSourceLost = !isReachable(source);
  if (isSourceLost && given === undefined) {
    return `its home ${home?.hostname} ${source === undefined ? "was removed" : "is down"}`;
  }
  const target = targetOf(tx, view, request, home);
  if (typeof target === "string") return target;
  const isInPlace = home !== undefined && isAt(home, target.id, volumes.nodeOf);
  if (isInPlace && given === undefined) return `${hostnameOf(target)} has it already`;
  const asked = given === undefined ? [name] : [...given.keys()];
  const groups = asked.flatMap((one) => {
    const own = currentHome(volumes, one);
    return binds(own) && !isSourceLost && !isInPlace ? groupOf(volumes, own).homes : [];
  });
  const along = groups.filter((one) => given === undefined || hasItsData(volumes, one));
  const moved = [...new Set([...asked, ...along.map(({ id }) => id)])].map((one): MovedVolume => {
    const own = currentHome(volumes, one);
    const identity = binds(own) ? own.identity : "";
    return { name: one, identity, bytes: 0, ...given?.get(one) };
  });
  const move: VolumeMove = {
    id: newId(),
    meta: newMeta(),
    volumes: moved,
    sourceId: isInPlace ? target.id : (home?.nodeId ?? ("" as NodeId)),
    sourceHostname: source === undefined ? (home?.hostname ?? "") : hostnameOf(source),
    targetId: target.id,
    targetHostname: hostnameOf(target),
    cause,
    step: "probing",
    stepSinceMs: now,
    pass: 0,
    isDryRun,
    isSourceLost: isSourceLost && !isInPlace,
    isCancelled: false,
  };
  return (
    teamObstacle(tx, volumes, move, request) ??
    busyObstacle(volumes, move) ??
    (isSourceLost ? undefined : agentObstacle(source)) ??
    agentObstacle(target) ??
    volumeObstacle(volumes, move) ??
    roomObstacle(tx, view, move) ??
    move
  );
}

function targetOf(
  tx: ReadTx,
  view: SchedulerView,
  { name, target, given }: MoveRequest,
  home: VolumeHome | undefined,
): Node | string {
  if (target !== undefined) return target;
  const { volumes } = view;
  const source = home && volumes.nodeOf(home.nodeId);
  if (given !== undefined && isReachable(source)) return source;
  const group = home && groupOf(volumes, home);
  // A volume of the same tasks that was restored earlier has chosen the node for all of them.
  const restored = sharersOf(volumes, [name])
    .flatMap(({ service, slot }) => localVolumesOf(service.spec, service.id, slot))
    .map((volume) => currentHome(volumes, volume.name))
    .map((other) => (binds(other) ? volumes.nodeOf(other.nodeId) : undefined))
    .find(isReachable);
  if (given !== undefined && restored !== undefined) return restored;
  const isOther = ({ id }: Node): boolean => home === undefined || !isAt(home, id, volumes.nodeOf);
  const sharers = group?.sharers ?? sharersOf(volumes, [name]);
  const isFree = (node: Node): boolean => isOther(node) && !hasNamesake(volumes, name, node.id);
  const free = chooseTarget(tx, view, sharers, isFree);
  const choice = free.node === undefined ? chooseTarget(tx, view, sharers, isOther) : free;
  return choice.node ?? `no node can take it (${choice.refusal})`;
}

/** A volume that is lost too stays behind, until it gets a restore or a copy of its own. */
function hasItsData(view: VolumeView, { id, fault }: VolumeHome): boolean {
  return fault === undefined && !isDisputed(view, id);
}

function teamObstacle(
  tx: ReadTx,
  view: VolumeView,
  move: VolumeMove,
  { causers = [] }: MoveRequest,
): string | undefined {
  const names = namesOf(move);
  const isEntitled = (causer: Service): boolean => {
    const sharers = sharersOf(view, names).map(({ service }) => service);
    return mayTouch(tx, [causer, ...sharers.filter(({ owner }) => owner === causer.owner)], names);
  };
  if (causers.every((some) => some.some(isEntitled))) return undefined;
  return "a team's service would move another stack's volume. An admin moves it with `skep volume move`";
}

function busyObstacle(view: VolumeView, { volumes }: VolumeMove): string | undefined {
  for (const { name } of volumes) {
    const doomed = view.recordedCopiesOf(name).find(({ role, fate, nodeId }) => {
      return role === "other" && fate !== undefined && isReachable(view.nodeOf(nodeId));
    });
    if (doomed !== undefined)
      return `${doomed.hostname} is putting its copy of ${name} away; try again`;
    const other = view.movesOf(name).find(isUnderWay);
    if (other !== undefined) return underWayText(name, other, true);
  }
  return undefined;
}

/** Says what is wrong with the move's volumes or their services. It holds until the homes change. */
export function volumeObstacle(view: VolumeView, move: VolumeMove): string | undefined {
  const homes = move.volumes.map(({ name }) => currentHome(view, name));
  for (const [at, volume] of move.volumes.entries()) {
    const { name, identity } = volume;
    const home = homes[at];
    const isThere = binds(home) ? isAt(home, move.sourceId, view.nodeOf) : move.sourceId === "";
    if (!isThere) return `the home of ${name} has changed`;
    const inSwarm = migrationObstacle(view.services(), name, (one) => shown(view, "service", one));
    if (inSwarm !== undefined && !awaitsNewHome(view.services(), name, view.nodeOf)) return inSwarm;
    // No task runs with a volume that a recovered cluster awaits, unless its node has come back.
    const isIdle = view.awaited.has(name) && !tasksOf(view, [name]).some(isLive);
    const obstacle =
      returnObstacle(view, move, name) ??
      swarmObstacle(view, name, move.targetId) ??
      (isIdle ? undefined : sharingObstacle(view, name));
    if (obstacle !== undefined) return obstacle;
    if (home === undefined || hasOtherData(volume)) continue;
    const dispute = disputeAdvice(view, [name]);
    // The advice has commands for each service of the volume.
    if (
      dispute !== undefined &&
      view.servicesOf(name).some(({ spec }) => view.hides("service", spec.Name ?? ""))
    )
      return `${name} has copies that differ, and another stack uses it. Ask an admin`;
    if (dispute !== undefined) return dispute.text.replace(/\.$/, "");
    if (!home.used && !firstTaskOf(view, name)) return `no task has run with ${name} yet`;
    if (home.fault !== undefined) return faultText(name, home.fault, home.hostname);
    if (identity !== "" && home.identity !== identity) return `${name} was replaced`;
  }
  const [first] = homes;
  if (!binds(first) || move.isSourceLost || move.sourceId === move.targetId) return undefined;
  const group = groupOf(view, first);
  const added = group.homes
    .filter((home) => !move.volumes.some(hasOtherData) || hasItsData(view, home))
    .find(({ id }) => !move.volumes.some(({ name }) => name === id));
  if (added !== undefined) return `its services have begun to use volume ${added.id} too`;
  return folderObstacle(group);
}

/** Says why the services can't run on the target. A restore in place takes no further room. */
export function roomObstacle(
  tx: ReadTx,
  view: SchedulerView,
  move: VolumeMove,
): string | undefined {
  const target = tx.get("node", move.targetId);
  if (target === undefined || move.sourceId === move.targetId) return undefined;
  const sharers = sharersOf(view.volumes, namesOf(move));
  return targetObstacle(view, target, sharers, arrivalsOf(tx, view, move.id)(target));
}
