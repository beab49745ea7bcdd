/**
 * Decides how many successors of a service start at once, by the memory that the nodes have
 * measured.
 */

import type { Service } from "../../shared/domain/objects.ts";
import { nodeMeets } from "../../shared/domain/specs/constraint.ts";
import { maxJointStarts } from "../../shared/domain/specs/joint-start.ts";
import { isHeldBack } from "./canary.ts";
import type { Plan } from "./context.ts";
import { isLost } from "./policy.ts";

/** A starting program may need more than one that has run for a while, and so may a new version. */
const HEADROOM = 2;

/**
 * The scheduler may put all successors on one node, so they must fit on each. The services that are
 * being updated share a node's free memory equally. Without a measurement, the answer is 1.
 *
 * @param tasks that the update replaces
 */
export function jointStartsOf({ context }: Plan, service: Service, tasks: number): number {
  const { usage, countUpdates, nodes, now } = context;
  const samples = usage?.ofService(service.id, now) ?? [];
  const usedBytes = samples.reduce((most, { memoryBytes }) => Math.max(most, memoryBytes), 0);
  if (usedBytes === 0 || isHeldBack(service)) return 1;
  const constraints = service.spec.TaskTemplate?.Placement?.Constraints;
  const neededBytes = HEADROOM * usedBytes * Math.max(1, countUpdates?.() ?? 1);
  let count = maxJointStarts(tasks);
  for (const node of nodes.values()) {
    if (isLost(node) || !nodeMeets(constraints, node)) continue;
    count = Math.min(count, Math.floor((usage?.freeBytesOn(node.id, now) ?? 0) / neededBytes));
  }
  return Math.max(1, count);
}
