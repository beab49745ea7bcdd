/**
 * Finds the nodes that the cluster can't lose. A plan for each node would cost too much, so this
 * asks the scheduler's placer alone, and only about nodes that run all tasks of some service.
 */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import type { Indispensable, SoleImage } from "../../../shared/features/plan/loss.ts";
import type { NodeId, TaskId } from "../../../shared/util/ids.ts";
import { namesOf } from "../../checks/wording.ts";
import { failoverMsOf } from "../../orchestrator/failover.ts";
import type { RaftMember } from "../../raft/consensus.ts";
import { Placer } from "../../scheduler/placer.ts";
import { SchedulerView } from "../../scheduler/scheduler-view.ts";
import type { ReadTx } from "../../store/types.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { countOf } from "../problems/nodes/quorum.ts";
import { forecastRestores } from "./restores.ts";
import { missingBytesOf, type Shortage } from "./shortage.ts";
import { lossesText, runsOut, seenPart } from "./shortage-text.ts";
import * as stakes from "./stakes.ts";

export function tiesIn(tx: ReadTx, now: number): readonly stakes.Tie[] {
  const view = VolumeView.of(tx);
  const restores = forecastRestores(tx, view, now);
  const running = tiedTasks(tx, now)
    .filter((task) => !stakes.takeoverOf(view, task, restores))
    .map(({ id, nodeId, serviceId }) => ({
      nodeId,
      serviceId,
      taskId: id,
    }));
  return [...running, ...stakes.idleTies(tx, view, restores)];
}

/** Returns the tasks without whose node their service would run nowhere, or without its data. */
function tiedTasks(tx: ReadTx, now: number): readonly Task[] {
  const replicas = [...tx.all("service")].flatMap((service) => {
    const tasks = stakes.runningTasks(tx, service);
    const isAlone = tasks.every(({ nodeId }) => nodeId === tasks[0]?.nodeId);
    return tasks.map((task) => ({ service, task, isAlone }));
  });
  if (!replicas.some(({ isAlone }) => isAlone)) return [];
  const view = SchedulerView.of(tx, now);
  // A task that waits today finds no room with one node less either.
  for (const id of [...view.pending].flatMap(({ tasks }) => [...tasks.keys()])) view.removeTask(id);
  const placer = new Placer(view);
  const tied: Task[] = [];
  for (const [node, own] of Map.groupBy(replicas, ({ task }) => tx.get("node", task.nodeId))) {
    if (node === undefined || !own.some(({ isAlone }) => isAlone)) continue;
    const down = stakes.silenced(node, now);
    view.apply({ table: "node", kind: "update", before: node, after: down }, now);
    // Those that fail over first take the free room.
    const waitOf = ({ spec }: Service): number => failoverMsOf(spec, down);
    const inTurn = own.toSorted((a, b) => waitOf(a.service) - waitOf(b.service));
    const replaced = new Set<Service>();
    for (const { service, task, isAlone } of inTurn) {
      if ((!isAlone || replaced.has(service)) && !takesRoom(view, task)) continue;
      if (stakes.dataOf(view.volumes, task).some(({ waits }) => waits)) continue;
      if (!stakes.whyUnreplaced(service) && placeStandIn(view, placer, task, now))
        replaced.add(service);
    }
    for (const { task } of own) view.removeTask(standInId(task));
    view.apply({ table: "node", kind: "update", before: down, after: node }, now);
    for (const service of replaced) if (stakes.hasFailing(tx, service)) replaced.delete(service);
    for (const { service, task } of own.filter(({ isAlone }) => isAlone))
      if (!replaced.has(service) || stakes.missesData(view.volumes, service, task)) tied.push(task);
  }
  return tied;
}

function takesRoom(view: SchedulerView, task: Task): boolean {
  const checks = view.requirementsOf(task)?.class.checks ?? [];
  return checks.some(({ name }) => name === "resources" || name === "hostPort");
}

const standInId = ({ id }: Task): TaskId => `${id}+` as TaskId;

/** A stand-in that finds a node stays in the view, and keeps its room. */
function placeStandIn(view: SchedulerView, placer: Placer, task: Task, now: number): boolean {
  const status = { state: "pending", timestampMs: now, message: "" } as const;
  const { replaces, ...rest } = task;
  view.putTask({ ...rest, id: standInId(task), nodeId: "" as NodeId, status }, now);
  const [group] = view.pending;
  if (group && placer.place(group, 1, now).placements.length > 0) return true;
  view.removeTask(standInId(task));
  return false;
}

export function indispensableIn(
  [tx, who, isPartial]: stakes.Sight,
  ties: readonly stakes.Tie[],
  members: readonly RaftMember[],
  soleImages: readonly SoleImage[] = [],
  allShortages: readonly Shortage[] = [],
): Indispensable {
  const named = new Map<NodeId, string>();
  const clauses: string[] = [];
  /** The line names each node once, for its gravest reason. */
  const add = (ids: readonly NodeId[], why: string): void => {
    const nodes = [...new Set(ids)].flatMap((id) => (!named.has(id) && tx.get("node", id)) || []);
    for (const node of nodes) named.set(node.id, hostnameOf(node));
    if (nodes.length > 0) clauses.push(`${namesOf(nodes.map(hostnameOf), "or")} (${why})`);
  };
  const { all, up, needed } = countOf(members);
  const voters = members.flatMap((one) => (one.reachable && !one.learner ? one.nodeId : []));
  if (up <= needed) add(voters, all === 1 ? "the only manager" : "one more loss ends the quorum");
  const [edge, second] = stakes.liveEdges(tx);
  if (edge !== undefined && second === undefined) add([edge.id], "the only edge");
  const needs = ties.flatMap(({ nodeId, serviceId, taskId }) => {
    const name = tx.get("service", serviceId)?.spec.Name;
    const isPast = taskId !== undefined && tx.get("task", taskId) === undefined;
    return name === undefined || isPast || named.has(nodeId) ? [] : { nodeId, name };
  });
  const hosts = needs.map(({ nodeId }) => nodeId);
  add(hosts, `needed by ${namesOf([...new Set(needs.map(({ name }) => name))])}`);
  const shortages = allShortages.flatMap((one) => seenPart(tx, !isPartial, one) ?? []);
  const fatal = shortages.filter(runsOut).map(({ nodeId }) => nodeId);
  add(fatal, "another node would run out of memory");
  const lack = shortages.length > 0 && `would lack memory without ${lossesText(tx, shortages)}`;
  const verdict =
    named.size > 0
      ? `can't lose ${clauses.join(", nor ")}${lack ? `, and ${lack}` : ""}`
      : lack || "can lose any one node";
  const pulling = namesOf([...new Set(soleImages.map(({ name }) => name))]);
  const registry = pulling && `; a failover of ${pulling} needs the registry`;
  return {
    nodes: [...named.values()].sort(),
    text: `${who} ${verdict}${registry}`,
    ...(soleImages.length > 0 && { soleImages }),
    ...(lack && {
      shortages: shortages.map((one) => ({
        nodeId: one.nodeId,
        missingBytes: missingBytesOf(one),
      })),
    }),
  };
}
