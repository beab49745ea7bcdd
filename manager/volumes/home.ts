/** The record of a volume's home, and the ways in which it changes. */

import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import type {
  Node,
  Task,
  VolumeCheck,
  VolumeHome,
  VolumePlace,
} from "../../shared/domain/objects.ts";
import { isTerminal } from "../../shared/domain/task-state.ts";
import {
  AS_AT_HOME,
  EXTERNAL,
  isSameVolume,
  SHARED,
} from "../../shared/domain/volumes/volume-identity.ts";
import { isBoundSeries } from "../../shared/features/volume-backups/repository.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { newMeta } from "../store/new-meta.ts";
import type { WriteTx } from "../store/types.ts";

export type NodeOf = (id: NodeId) => Node | undefined;

/** The brand tells the compiler that a home which does not bind is still a home. */
type BindingHome = VolumeHome & { readonly __brand: "binds" };

const NO_NODE = "" as NodeId;
/** The length of `Task.milestonesMs` from ASSIGNED on, and from STARTING on. */
const ASSIGNED_MILESTONES = 2;
const STARTED_MILESTONES = 5;

/** The task's container was started, so its volumes may have data. */
export function hasRun({ status: { state, container }, milestonesMs = [] }: Task): boolean {
  if (["starting", "running", "complete", "failed"].includes(state)) return true;
  if (!isTerminal(state) || container === undefined) return false;
  // A task without milestones may have run.
  return milestonesMs.length < ASSIGNED_MILESTONES || milestonesMs.length >= STARTED_MILESTONES;
}

/** The task's container was started, and has passed its health check if it has one. */
export function wasReady(task: Task): boolean {
  const { status, milestonesMs = [] } = task;
  if (!isTerminal(status.state)) return status.state === "running";
  // An exit with 0 passes through the state running, also before the first health check.
  if (status.state === "complete") return false;
  if (milestonesMs.length < ASSIGNED_MILESTONES) return hasRun(task);
  return milestonesMs.length > STARTED_MILESTONES;
}

export function isReachable(node: Node | undefined): node is Node {
  return node !== undefined && node.status.state !== "down";
}

/** False for a forgotten home, and for a volume that turned out not to be local. */
export function binds(home: VolumeHome | undefined): home is BindingHome {
  return home !== undefined && home.nodeId !== NO_NODE && home.identity !== EXTERNAL;
}

/**
 * True for a volume that somebody has made with `o=bind`, once its node has found data in the folder.
 * No spec names that folder, so the volume's own record ties its task. The series is the mark.
 */
export function isTiedVolume(home: VolumeHome | undefined): boolean {
  return home?.identity === EXTERNAL && home.isBound === true && isBoundSeries(home.series ?? "");
}

/** True for a folder on a network's file system. Its tasks prefer the home, but need not wait. */
export function isOnEveryNode(home: VolumeHome | undefined): boolean {
  return (home?.used === false ? home.former : home)?.identity === SHARED;
}

/**
 * Any node can claim an engine's id, but only agents of one machine can prove its network host.
 * Process tasks keep their volumes in the node's own folder.
 */
export function engineOf({ description }: Node): string {
  if (description?.runtime !== "docker" || !description.engineId) return "";
  return description.networkHost ? `${description.networkHost} ${description.engineId}` : "";
}

/** Whether the node has the volumes of this place. */
export function isAt(place: VolumePlace, nodeId: NodeId, nodeOf: NodeOf): boolean {
  if (place.nodeId === NO_NODE) return false;
  if (place.nodeId === nodeId) return true;
  const [own, other] = [nodeOf(place.nodeId), nodeOf(nodeId)];
  const engine = own === undefined ? place.engine : engineOf(own);
  return engine !== "" && other !== undefined && engineOf(other) === engine;
}

function placeOf({ nodeId, hostname, engine, identity, isBound }: VolumePlace): VolumePlace {
  return { nodeId, hostname, engine, identity, ...(isBound && { isBound }) };
}

/** A home where no task has run yet. */
export function homeAt(
  name: string,
  nodeId: NodeId,
  nodeOf: NodeOf,
  before: VolumeHome | undefined,
): VolumeHome {
  const node = nodeOf(nodeId);
  const former = before?.used ? placeOf(before) : before?.former;
  return {
    id: name,
    meta: before?.meta ?? newMeta(),
    nodeId,
    hostname: node === undefined ? nodeId : hostnameOf(node),
    engine: node === undefined ? "" : engineOf(node),
    used: false,
    identity: "",
    ...(former !== undefined && { former }),
  };
}

/** The home before this one; undefined if there was none. */
export function formerHome({ id, meta, former }: VolumeHome): VolumeHome | undefined {
  return former && { id, meta, ...former, used: true };
}

/** The record stays, so that the history of tasks does not bring the home back. */
export function forgotten({ id, meta, hostname }: VolumeHome): VolumeHome {
  return { id, meta, nodeId: NO_NODE, hostname, engine: "", used: true, identity: "" };
}

/** The warning that this change of a home brings, if any. */
export function newWarning(before: VolumeHome | undefined, after: VolumeHome): string | undefined {
  // A volume that is replaced twice has the same warning twice.
  const isReplaced = after.identity !== "" && !isSameVolume(before?.identity ?? "", after.identity);
  return isReplaced || after.warning !== before?.warning ? after.warning : undefined;
}

export interface Rules {
  readonly waits: boolean;
  readonly oneWriter: boolean;
  /** The task may leave its home, but only for a node that has the folder too. */
  readonly seeks: boolean;
}

/** @param home undefined unless the task is there */
export function checkOf(name: string, home: VolumeHome | undefined, rules: Rules): VolumeCheck {
  const { waits, seeks, oneWriter } = rules;
  // `skep volume forget` leaves a former place without a node.
  if (seeks && binds(home) && !home.used && home.former?.nodeId) {
    return { name, mustExist: true, identity: AS_AT_HOME, oneWriter };
  }
  const expected = (waits || seeks) && (binds(home) || isTiedVolume(home)) && home?.used && home;
  return { name, mustExist: !!expected, identity: expected ? expected.identity : "", oneWriter };
}

export function writeHome(
  tx: WriteTx,
  before: VolumeHome | undefined,
  after: VolumeHome | undefined,
): void {
  if (after === before) return;
  if (after === undefined) tx.remove("volumeHome", (before as VolumeHome).id);
  else if (before === undefined) tx.create("volumeHome", after);
  else {
    const { meta, hostnames } = before;
    tx.update("volumeHome", { ...(hostnames && { hostnames }), ...after, meta });
  }
}
