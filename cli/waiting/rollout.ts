/** Says how far a service is with its present spec. A wait counts no task of an earlier spec. */

import type { ApiTask } from "../../shared/domain/api/api-types.ts";
import { isPull } from "../../shared/domain/task-reasons/reason.ts";
import { isTerminal } from "../../shared/domain/task-state.ts";
import type { ServiceFacts } from "../../shared/domain/verdict/facts.ts";
import {
  type Gap,
  type NodeOf,
  type Replicas,
  replicasOf,
} from "../../shared/domain/verdict/replicas.ts";
import { taskFacts } from "../api/api-verdict.ts";

export interface MarkedTask extends ApiTask {
  /** True if the task runs its service's present spec, or belongs to a job's present run. */
  readonly isUpToDate: boolean;
}

export interface Rollout {
  readonly facts: ServiceFacts;
  /** Of the slots that have a task of the present spec. `wanted` counts the others too. */
  readonly replicas: Replicas;
  /** The number of slots that the update has not reached. */
  readonly outdated: number;
  /** The ready tasks of the present spec. */
  readonly running: readonly MarkedTask[];
}

/** What keeps a service from going on. It may pass, or need a person. */
export interface Obstacle {
  /** The task that it holds. Absent while the service waits for another one. */
  readonly task?: string;
}

export function isWanted({ DesiredState }: { readonly DesiredState: string }): boolean {
  return DesiredState !== "shutdown" && DesiredState !== "remove";
}

/** @param tasks the service's own, oldest first */
export function rolloutOf(
  facts: ServiceFacts,
  tasks: readonly MarkedTask[],
  nodeOf: NodeOf,
): Rollout {
  const isPerNode = facts.mode.startsWith("global");
  const kept = tasks.filter(({ DesiredState }) => DesiredState !== "remove");
  const present: MarkedTask[] = [];
  let outdated = 0;
  for (const own of Map.groupBy(kept, (task) => (isPerNode ? task.NodeID : task.Slot)).values()) {
    const wanted = own.filter(isWanted);
    const last = wanted.findLast(({ isUpToDate }) => isUpToDate) ?? wanted.at(-1) ?? own.at(-1);
    if (last === undefined || (isPerNode && isLeftOut(last, nodeOf))) continue;
    if (last.isUpToDate) present.push(...own.filter((one) => one.isUpToDate || !isWanted(one)));
    else outdated += 1;
  }
  const told = present.map((task) => taskFacts(task, Number(task.isUpToDate)));
  // The one task that serves is updated last.
  const serve = facts.serve === "one" && outdated > 0 ? undefined : facts.serve;
  const counted = replicasOf({ ...facts, serve }, told, nodeOf);
  const wanted = counted.wanted + (isPerNode ? outdated : 0);
  const running = present.filter(
    (task) =>
      isWanted(task) &&
      task.Status.State === "running" &&
      (nodeOf(task.NodeID ?? "")?.state ?? "down") !== "down",
  );
  return { facts, replicas: { ...counted, wanted }, outdated, running };
}

/** A global service updates and restarts nothing on a node that is down, paused or drained. */
function isLeftOut(last: MarkedTask, nodeOf: NodeOf): boolean {
  if (!last.isUpToDate && !isWanted(last)) return true;
  if (last.isUpToDate && last.Status.State === "complete") return false;
  const node = nodeOf(last.NodeID ?? "");
  return node?.availability !== "active" || node.state === "down";
}

/** @param mustComplete a task that still runs does not count */
export function countArrived({ replicas }: Rollout, mustComplete: boolean): number {
  return Math.min(replicas.wanted, replicas.idle.length + (mustComplete ? 0 : replicas.ready));
}

export function obstacleOf({ facts, replicas }: Rollout): Obstacle | undefined {
  if ((facts.waitsFor ?? facts.heldBy) !== undefined) return {};
  const gap = replicas.gaps.find(standsStill);
  return gap && { task: gap.task.id };
}

function standsStill({ kind, task, before }: Gap): boolean {
  const { state, message } = task;
  if (kind === "abandoned" || kind === "ended") return true;
  const isAtWork = state === "starting" || isTerminal(state) || isPull(task.reason);
  // The task that still stops may hold what this one lacks.
  const isHandover = before !== undefined && !isTerminal(before.state);
  return message !== undefined && !isAtWork && !isHandover;
}
