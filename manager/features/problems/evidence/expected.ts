/** Tells which tasks and nodes are expected to answer, and what already explains their silence. */

import { failsCheck } from "../../../../shared/domain/labels/check-labels.ts";
import type { Node, Service, Task } from "../../../../shared/domain/objects.ts";
import { isWanted } from "../../../../shared/domain/task-state.ts";
import type { ProblemKind } from "../../../../shared/domain/verdict/problem.ts";
import { PROBLEMS_OF_TASKS } from "../../../../shared/domain/verdict/verdict.ts";
import type { Scene } from "../../../checks/finding.ts";
import { areRebooting } from "../nodes/reboots.ts";

const OF_THE_SERVICE: readonly ProblemKind[] = [
  "frozen-tasks",
  ...PROBLEMS_OF_TASKS,
  "failing-loop",
];

export function serves(task: Task): boolean {
  return (
    isWanted(task) && task.status.state === "running" && !failsCheck(task) && !task.status.withdrawn
  );
}

export function isPresent({ tx, now }: Scene, node: Node | undefined): boolean {
  return node !== undefined && node.status.state !== "down" && !areRebooting(tx, [node], now);
}

/** Another service's problem may share a node with the site, and yet explains nothing. */
export function ownProblemsOf({ hasLasted }: Scene, { id }: Service): readonly ProblemKind[] {
  return OF_THE_SERVICE.filter((kind) => hasLasted(kind, id, Number.POSITIVE_INFINITY));
}
