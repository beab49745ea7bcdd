/** Says whether the sharers of a volume can run on a node, and chooses the best such node. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Node, VolumeMove } from "../../../shared/domain/objects.ts";
import { isHeld } from "../../../shared/domain/specs/served-spec.ts";
import { countBranches } from "../../scheduler/explain-nodes.ts";
import type { SchedulerNode } from "../../scheduler/scheduler-node.ts";
import type { SchedulerView } from "../../scheduler/scheduler-view.ts";
import { refusalOf } from "../../scheduler/volume-choice.ts";
import { shown } from "../../store/shown.ts";
import type { ReadTx } from "../../store/types.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import { isActive, type Sharer, sharersOf, standInFor } from "./group.ts";
import { namesOf } from "./transfers.ts";

/** Says why the node can't work on its volumes now. */
export function agentObstacle(node: Node): string | undefined {
  return node.status.state === "ready" ? undefined : `${hostnameOf(node)} is ${node.status.state}`;
}

/** The versions of the spec that the sharer's task may have after the move. */
export function versionsToRun({ service, keptVersion }: Sharer): readonly number[] {
  if (keptVersion !== undefined) return [keptVersion];
  const { specVersion, previousSpecVersion = specVersion, updateStatus } = service;
  if (isHeld(service)) return [previousSpecVersion];
  const isPaused = updateStatus?.state.endsWith("paused") === true;
  return isPaused ? [...new Set([previousSpecVersion, specVersion])] : [specVersion];
}

/** The sharers that moves under way will bring, by node. Their room is as good as taken. */
export function arrivalsOf(
  tx: ReadTx,
  view: SchedulerView,
  exceptId?: string,
): (node: Node) => readonly Sharer[] {
  const hasPlaced = (move: VolumeMove): boolean =>
    namesOf(move)
      .flatMap((name) => view.volumes.usesOf(name))
      .some(({ task }) => task.nodeId === move.targetId && isActive(task));
  const isArriving = (move: VolumeMove): boolean =>
    isUnderWay(move) || (move.step === "starting" && !hasPlaced(move));
  const moves = [...tx.all("volumeMove")].filter((one) => one.id !== exceptId && isArriving(one));
  return ({ id }) =>
    moves
      .filter(({ sourceId, targetId }) => targetId === id && sourceId !== id)
      .flatMap((move) => sharersOf(view.volumes, namesOf(move)));
}

function occupy(view: SchedulerView, node: SchedulerNode, sharer: Sharer): void {
  const task = standInFor(sharer, sharer.keptVersion);
  const room = sharer.isActive ? view.requirementsOf(task)?.class.room : undefined;
  if (room !== undefined) node.take(task.id, room);
}

/** Says why the sharers can't all run on the node. */
export function targetObstacle(
  view: SchedulerView,
  node: Node,
  sharers: readonly Sharer[],
  arrivals: readonly Sharer[],
): string | undefined {
  const copy = view.node(node.id)?.copy();
  const hostname = hostnameOf(node);
  if (copy === undefined) return `${hostname} was removed`;
  const { Availability = "active" } = node.spec;
  if (Availability !== "active") return `the availability of ${hostname} is ${Availability}`;
  for (const place of new Set(sharers.flatMap((one) => view.kept.placesFor(standInFor(one))))) {
    if (place.node.node.id === node.id) copy.giveBack(place.ended.id, place.room);
  }
  for (const sharer of arrivals) occupy(view, copy, sharer);
  // A sharer that is stopped needs room only when its turn comes, so those are tried first.
  for (const sharer of sharers.toSorted((a, b) => Number(a.isActive) - Number(b.isActive))) {
    if (view.volumes.isFinishedJob(sharer.service)) continue;
    for (const version of versionsToRun(sharer)) {
      const task = standInFor(sharer, version);
      const requirements = view.requirementsOf(task);
      const refusal = requirements && refusalOf({ view, task, requirements }, copy);
      const name = shown(view.volumes, "service", sharer.service.spec.Name);
      if (refusal) return `${name} can't run on ${hostname}: ${refusal}`;
    }
    occupy(view, copy, sharer);
  }
  return undefined;
}

export type TargetChoice =
  | { readonly node: Node }
  /** `refusal` is that of the node that would have been the best. */
  | { readonly node?: undefined; readonly refusal: string };

/** Ranks the nodes as the scheduler does for the first sharer. */
export function chooseTarget(
  tx: ReadTx,
  view: SchedulerView,
  sharers: readonly Sharer[],
  isAllowed: (node: Node) => boolean,
): TargetChoice {
  const first = sharers.find(({ isActive }) => isActive) ?? sharers[0];
  const spreads = (first && view.requirementsOf(standInFor(first))?.spreads) ?? [];
  const arrivals = arrivalsOf(tx, view);
  const ours = ({ slot, node }: SchedulerNode): number =>
    first === undefined
      ? 0
      : view.tasksOn(first.service.id, slot) +
        arrivals(node).filter(({ service }) => service.id === first.service.id).length;
  const branches = countBranches(spreads, view.rankedNodes, ours);
  const ranked = view.rankedNodes
    .filter(({ node }) => isAllowed(node))
    .map((one) => {
      const all = one.activeTasks + arrivals(one.node).length;
      const order = [...branches(one).map(({ tasks }) => tasks), ours(one), all];
      return { node: one.node, order: [Number(!one.ready), Number(one.isSick), ...order] };
    })
    .sort((a, b) => a.order.map((value, at) => value - (b.order[at] ?? 0)).find(Boolean) ?? 0);
  let refusal: string | undefined;
  for (const { node } of ranked) {
    const obstacle = agentObstacle(node) ?? targetObstacle(view, node, sharers, arrivals(node));
    if (obstacle === undefined) return { node };
    refusal ??= obstacle;
  }
  return { refusal: refusal ?? "there is no other node" };
}
