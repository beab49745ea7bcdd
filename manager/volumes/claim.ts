/** What a placement does to the homes of the task's volumes. Both are written in one entry. */

import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { runOf } from "../../shared/domain/labels/run-label.ts";
import { ownerOfStep } from "../../shared/domain/labels/step-label.ts";
import { absenceOf } from "../../shared/domain/nodes/node-absence.ts";
import { rebootOf } from "../../shared/domain/nodes/node-reboot.ts";
import type { Task, VolumeHome } from "../../shared/domain/objects.ts";
import { isOnNode, isWanted } from "../../shared/domain/task-state.ts";
import { succeeds } from "../../shared/domain/tasks/successor.ts";
import { plainFoldersOf } from "../../shared/domain/volumes/plain-folders.ts";
import { type Storage, sharesData, writtenBy } from "../../shared/domain/volumes/storage.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { WriteTx } from "../store/types.ts";
import { canAnswer } from "./copies.ts";
import { currentHome, isLive } from "./current-home.ts";
import {
  binds,
  checkOf,
  homeAt,
  isAt,
  isReachable,
  isTiedVolume,
  type Rules,
  writeHome,
} from "./home.ts";
import { chooseHostname, HOSTNAMES_LEVEL, isHostnameInUse } from "./hostnames.ts";
import { VOLUME_LABEL } from "./labels.ts";
import { allowsSeveralWriters } from "./policy.ts";
import { keeperOf } from "./records.ts";
import type { Use, VolumeView } from "./volume-view.ts";

/** A volume that a task needs. */
export interface Need extends Rules {
  readonly name: string;
  readonly home: VolumeHome | undefined;
  /** True for a plain folder that was forgotten. The placement gives it no home. */
  readonly isReleased?: boolean;
}

export interface Claim extends Rules {
  /** The record that the decision is based on. */
  readonly before: VolumeHome | undefined;
  readonly after: VolumeHome;
  /** The task's host name, which is the same in all of its claims. */
  readonly hostname?: string;
}

export function needsOf(view: VolumeView, task: Task): readonly Need[] {
  const homed = view
    .volumesOf(task)
    .map((volume) => ({ task, volume }))
    .filter((use) => view.isHomed(use) || view.isKeeper(use))
    .map((use) => {
      const { name } = use.volume;
      const [home, rules] = [currentHome(view, name), view.rulesOf(asOwners(view, use))];
      return { name, home, ...rules, waits: rules.waits || awaitsReboot(view, task, home) };
    });
  return [...homed, ...releasedFoldersOf(view, task)];
}

/** The check of such a folder tells the agent to start with whatever is at the path. */
function releasedFoldersOf(view: VolumeView, { serviceId, specVersion, slot }: Task): Need[] {
  const spec = view.specOf(serviceId, specVersion) ?? {};
  return plainFoldersOf(spec, serviceId, slot).flatMap(({ name }) => {
    const home = view.homes.get(name);
    const rules = { waits: false, oneWriter: false, seeks: false };
    return home === undefined || binds(home) ? [] : { name, home, isReleased: true, ...rules };
  });
}

/** A home that reboots is awaited whatever the cluster says, unless the service can do without it. */
function awaitsReboot(view: VolumeView, task: Task, home: VolumeHome | undefined): boolean {
  if (!binds(home) || rebootOf(view.nodeOf(home.nodeId)?.spec) === undefined) return false;
  return labelOf(view.service(task.serviceId)?.spec ?? {}, VOLUME_LABEL) !== "anywhere";
}

/** True if the task is the one of several replicas that stays with a volume's data. */
export function isKeeper(view: VolumeView, task: Task): boolean {
  return view.volumesOf(task).some((volume) => view.isKeeper({ task, volume }));
}

/** A step of `pre_start` has its service's rules for a volume that both mount. */
function asOwners(view: VolumeView, use: Use): Use {
  const { task, volume } = use;
  const name = ownerOfStep(view.service(task.serviceId)?.spec ?? {});
  if (name === undefined) return use;
  const owner = view.mountersOf(volume.name).find(({ service }) => service.spec.Name === name);
  return owner === undefined ? use : { task: { ...task, serviceId: owner.service.id }, volume };
}

export function isSameSlot(a: Task, b: Task): boolean {
  return a.serviceId === b.serviceId && a.slot === b.slot;
}

/**
 * An earlier task that may still write the volume: one of the same service, or of a removed one, as
 * after `stack rm`. A task that waits for its home does not take a silent node for a stopped one.
 */
export function earlierWriter(view: VolumeView, task: Task, need: Need): Task | undefined {
  if (!need.oneWriter) return undefined;
  const { home } = need;
  return view.usesOf(need.name).find(({ task: other, volume }) => {
    if (other.id === task.id || !volume.writes || !isOnNode(other)) return false;
    const isRemoved = view.service(other.serviceId) === undefined;
    if (!isRemoved && writerNameOf(view, other) !== writerNameOf(view, task)) return false;
    // A service that allows several writers does not stop for its step.
    const isStepOf = ownerOfStep(view.service(task.serviceId)?.spec ?? {}) === other.serviceName;
    if (isStepOf && !isRemoved && !view.rulesOf({ task: other, volume }).oneWriter) return false;
    const canReport = isReachable(view.nodeOf(other.nodeId));
    // The task is only prepared. The orchestrator starts it when its predecessor has ended.
    if (canReport && succeeds(task, other)) return false;
    if (binds(home) && isAt(home, other.nodeId, view.nodeOf)) {
      if (canReport) return !(isStepOf && !isRemoved && need.waits && stopsLater(other));
      return need.waits && !isLeftToAgent(view, home, task, other);
    }
    return canReport && isSameSlot(task, other) && !isWanted(other);
  })?.task;
}

/**
 * A task of a removed service that still writes the same storage under another service's name, as
 * after a rename. That holds for every kind of storage and every policy.
 */
export function renamedWriter(
  view: VolumeView,
  task: Task,
): { readonly writer: Task; readonly name: string } | undefined {
  const writes = ({ serviceId: id, specVersion }: Task): readonly Storage[] => {
    const spec = view.specOf(id, specVersion) ?? {};
    return allowsSeveralWriters(spec) ? [] : writtenBy({ id, spec });
  };
  if (!view.follows(task.serviceId)) return undefined;
  for (const writer of view.tasksOfRemoved()) {
    if (writer.serviceName === task.serviceName || !isOnNode(writer)) continue;
    if (!isReachable(view.nodeOf(writer.nodeId))) continue;
    const shared = writes(task).find((own) => writes(writer).some((one) => sharesData(one, own)));
    if (shared !== undefined) return { writer, name: shared.name };
  }
  return undefined;
}

/** True if the task may run on until its service's step is prepared beside it. */
function stopsLater(task: Task): boolean {
  return isWanted(task) && task.status.state === "running";
}

/** A step of `pre_start` writes in its service's name, and so does a run in place of its tasks. */
function writerNameOf(view: VolumeView, { serviceId, serviceName }: Task): string {
  const spec = view.service(serviceId)?.spec ?? {};
  const run = runOf(spec);
  return run?.IsSoleWriter ? run.Service : (ownerOfStep(spec) ?? serviceName);
}

/**
 * True if the writer's machine has joined again as a new node, whose agent sees the writer's container
 * and waits for its end. A node that is only silent could still create that container.
 */
function isLeftToAgent(view: VolumeView, home: VolumeHome, task: Task, writer: Task): boolean {
  const isGone = absenceOf(view.nodeOf(writer.nodeId)) === "gone";
  if (writer.serviceName !== task.serviceName) return false;
  return (isGone || writer.status.state === "running") && canAnswer(keeperOf(view, home));
}

export function claimsOf(
  view: VolumeView,
  task: Task,
  needs: readonly Need[],
  nodeId: NodeId,
): readonly Claim[] {
  const claims = needs.map(({ name, home, isReleased, ...rules }) => {
    const stays = binds(home) && (isAt(home, nodeId, view.nodeOf) || isHeld(view, task, home));
    const isTiedHere = home && isTiedVolume(home) && isAt(home, nodeId, view.nodeOf);
    const after =
      home && (stays || isTiedHere || isReleased) ? home : homeAt(name, nodeId, view.nodeOf, home);
    return { before: view.homes.get(name), after, ...rules };
  });
  const hostname = chooseHostname(
    view,
    task,
    claims.map(({ after }) => after),
  );
  return hostname === undefined ? claims : claims.map((claim) => ({ ...claim, hostname }));
}

/** A task that fails over must not take the home away from another service. */
function isHeld(view: VolumeView, task: Task, home: VolumeHome): boolean {
  const others = view.usersOf(home.id).filter(({ service }) => service.id !== task.serviceId);
  if (others.some(({ service }) => view.waits(service.spec))) return true;
  return view.usesOf(home.id).some((use) => {
    const { serviceId, nodeId } = use.task;
    if (serviceId === task.serviceId || !isLive(use.task) || !view.isHomed(use)) return false;
    const node = view.nodeOf(nodeId);
    const staysThere = isReachable(node) && node.spec.Availability !== "drain";
    return staysThere && isAt(home, nodeId, view.nodeOf);
  });
}

/**
 * Writes the homes, and returns the placed task with the checks for its agent.
 * @returns undefined, without a write, if a home has changed since the decision
 */
export function commitClaims(tx: WriteTx, task: Task, claims: readonly Claim[]): Task | undefined {
  const isHere = (home: VolumeHome | undefined): home is VolumeHome =>
    home !== undefined && isAt(home, task.nodeId, (id) => tx.get("node", id));
  const homes = claims.map((claim) => {
    const stored = tx.get("volumeHome", claim.after.id);
    // A task that shares the volume may have brought its home here already.
    const next = stored === claim.before ? claim.after : isHere(stored) ? stored : undefined;
    return { claim, stored, next };
  });
  if (homes.some(({ next }) => next === undefined)) return undefined;
  for (const { stored, next } of homes) writeHome(tx, stored, next);
  const volumes = homes.map(({ claim, next }) =>
    checkOf(claim.after.id, isHere(next) ? next : undefined, claim),
  );
  const placed = { ...task, volumes };
  const hostname = tx.level >= HOSTNAMES_LEVEL && claims[0]?.hostname;
  return hostname && !isHostnameInUse(tx, placed, hostname) ? { ...placed, hostname } : placed;
}
