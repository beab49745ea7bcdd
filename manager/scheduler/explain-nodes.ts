/** Says of each node why a task could run there or not, and in which order they are taken. */

import type { NodeAnswer } from "../../shared/domain/api/plan-report.ts";
import { SICKNESSES, sicknessOf } from "../../shared/domain/nodes/node-sickness.ts";
import type { Task } from "../../shared/domain/objects.ts";
import { titleOf } from "../../shared/domain/volumes/folders.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { specRevisionId } from "../../shared/util/ids.ts";
import { formatTrimmedBytes } from "../../shared/util/size.ts";
import { needsOf } from "../volumes/claim.ts";
import { isAt } from "../volumes/home.ts";
import { mustStart } from "./memory-choice.ts";
import { missingOn } from "./refusals.ts";
import { comesBefore, type SchedulerNode } from "./scheduler-node.ts";
import type { SchedulerView } from "./scheduler-view.ts";
import { branchOf } from "./spread-tree.ts";
import { bondsOf, refusalOf, writerReason } from "./volume-choice.ts";

interface Candidate {
  readonly node: SchedulerNode;
  readonly answer: NodeAnswer;
  /** Lower comes first. */
  readonly order: readonly number[];
}

/** @param view without the task */
export function explainNodes(view: SchedulerView, task: Task, now: Instant): readonly NodeAnswer[] {
  return view.withoutPredecessor(task, () => answersFor(view, task, now));
}

function answersFor(view: SchedulerView, task: Task, now: Instant): readonly NodeAnswer[] {
  const requirements = view.requirementsOf(task);
  if (requirements === undefined) return [];
  const nodes = view.rankedNodes;
  const ours = ({ slot }: SchedulerNode): number => view.tasksOn(task.serviceId, slot);
  const faulty = view.failures.faulty(specRevisionId(task.serviceId, task.specVersion), now);
  const branches = countBranches(requirements.spreads, nodes, ours);
  const needs = needsOf(view.volumes, task);
  const input = { view, task, requirements, needs };
  const { homes, waits } = bondsOf(input);
  const writer = task.nodeId === "" ? writerReason(input) : undefined;
  const ownId = task.nodeId || view.memory.ownNodeOf(task);
  const mayWait = homes.length === 0 && !mustStart(view, task);
  const candidates = nodes.map((node): Candidate => {
    const away = homes.find((home) => !isAt(home, node.node.id, view.volumes.nodeOf));
    const refusal =
      waits && away !== undefined
        ? `${titleOf(away.id)} is on ${away.hostname}`
        : (refusalOf(input, node) ??
          (writer && "an earlier task may still write its volume") ??
          (mayWait && node.node.id !== ownId ? shortageOn(view, task, node) : undefined));
    const failures = faulty?.get(node.slot) ?? 0;
    const spread = branches(node);
    const sickness = sicknessOf(node.node);
    return {
      node,
      order: [
        Number(away !== undefined),
        Number(node.isSick),
        missingOn(view, task, node),
        ...spread.map(({ tasks }) => tasks),
        failures,
        ours(node),
        node.activeTasks,
      ],
      answer: {
        ID: node.node.id,
        Node: node.node.description?.hostname ?? node.node.id,
        ...(refusal !== undefined && { Refusal: refusal }),
        ServiceTasks: ours(node),
        Tasks: node.activeTasks,
        ...(failures > 0 && { Failures: failures }),
        ...(sickness !== undefined && { Sickness: SICKNESSES[sickness] }),
        ...(spread.length > 0 && { Spread: spread.map(({ text }) => text) }),
      },
    };
  });
  const answers = candidates.sort(byOrder).map(({ answer }) => answer);
  const refused = answers.filter(({ Refusal }) => Refusal !== undefined);
  const fitting = answers.filter(({ Refusal }) => Refusal === undefined);
  return [...fitting, ...refused.sort((a, b) => (a.Node < b.Node ? -1 : 1))];
}

function shortageOn(view: SchedulerView, task: Task, node: SchedulerNode): string | undefined {
  const missingBytes = missingOn(view, task, node);
  if (missingBytes === 0) return undefined;
  const needed = formatTrimmedBytes(view.memory.sizeOf(task).startBytes);
  return `it lacks ${formatTrimmedBytes(missingBytes)} of memory for a task that uses ${needed}`;
}

/** The service's tasks in each branch of the spread preferences, level by level. */
export function countBranches(
  spreads: readonly string[],
  nodes: readonly SchedulerNode[],
  ours: (node: SchedulerNode) => number,
): (node: SchedulerNode) => readonly { readonly tasks: number; readonly text: string }[] {
  const counts = new Map<string, number>();
  const keyOf = (branch: readonly string[], level: number): string =>
    JSON.stringify(branch.slice(0, level + 1));
  for (const node of nodes) {
    const branch = branchOf(spreads, node);
    branch.forEach((_value, level) => {
      const key = keyOf(branch, level);
      counts.set(key, (counts.get(key) ?? 0) + ours(node));
    });
  }
  return (node) => {
    const branch = branchOf(spreads, node);
    return branch.map((value, level) => {
      const tasks = counts.get(keyOf(branch, level)) ?? 0;
      return { tasks, text: `${spreads[level]}=${value}: ${tasks} tasks of the service` };
    });
  };
}

function byOrder(a: Candidate, b: Candidate): number {
  for (const [at, value] of a.order.entries()) {
    const difference = value - (b.order[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return comesBefore(a.node, b.node) ? -1 : 1;
}
