/** Counts the tasks that services ask for, and shares the limit when they ask for more. */

import type { Service } from "../../shared/domain/objects.ts";
import { nodeMeets } from "../../shared/domain/specs/constraint.ts";
import { rangeOf } from "../../shared/domain/specs/replica-range.ts";
import { cached } from "../../shared/util/cached.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import { isPerNode, modeOf, replicasOf } from "../orchestrator/policy.ts";
import type { ReadTx } from "../store/types.ts";
import { howToRaise, limitText, type TaskLimit } from "./limit.ts";

export interface Demand {
  readonly service: Service;
  readonly tasks: number;
}

/** A service that gets fewer tasks than it asks for. */
export interface Held extends Demand {
  readonly share: number;
}

/**
 * Returns a function that counts a service's tasks. A job counts with its completions, because its
 * completed tasks stay. A global service counts with the nodes that meet its constraints, also
 * those that are down or drained, because they may come back at any time.
 */
export function taskCounter(tx: ReadTx): (service: Service) => number {
  const nodesByConstraints = new Map<string, number>();
  return (service) => {
    const { spec } = service;
    const constraints = spec.TaskTemplate?.Placement?.Constraints ?? [];
    if (constraints.length === 0 || !isPerNode(modeOf(spec))) {
      return mostTasks(service, tx.count("node"));
    }
    return cached(nodesByConstraints, JSON.stringify(constraints), () => {
      let nodes = 0;
      tx.each("node", (node) => {
        if (nodeMeets(constraints, node)) nodes++;
      });
      return nodes;
    });
  };
}

/** A service with `skep.scale` counts with its maximum, so that the load never meets the limit. */
function mostTasks(service: Service, nodes: number): number {
  return Math.max(replicasOf(service, nodes), rangeOf(service.spec)?.max ?? 0);
}

/** Smallest first. */
export function demandsOf(tx: ReadTx): readonly Demand[] {
  const count = taskCounter(tx);
  const demands = [...tx.all("service")].map((service) => ({
    service,
    tasks: count(service),
  }));
  return demands.sort((a, b) => a.tasks - b.tasks);
}

export function sumOf(demands: readonly Demand[]): number {
  return demands.reduce((sum, { tasks }) => sum + tasks, 0);
}

/** A quick test for the usual case. It ignores constraints, so it may err towards false. */
export function isSurelyWithin(tx: ReadTx, max: number): boolean {
  const nodes = tx.count("node");
  let tasks = 0;
  tx.each("service", (service) => {
    tasks += mostTasks(service, nodes);
  });
  return tasks <= max;
}

/**
 * Small services get all their tasks, and the largest share the rest equally (max-min fairness).
 * So one mistyped number takes nothing from the other services. A share is at least one task.
 */
export function heldServices(tx: ReadTx, max: number): ReadonlyMap<ServiceId, Held> {
  if (isSurelyWithin(tx, max)) return new Map();
  const demands = demandsOf(tx);
  let left = max;
  for (const [at, { tasks }] of demands.entries()) {
    const share = Math.max(1, Math.floor(left / (demands.length - at)));
    if (tasks > share) {
      return new Map(demands.slice(at).map((one) => [one.service.id, { ...one, share }]));
    }
    left -= tasks;
  }
  return new Map();
}

export function heldText({ service, tasks, share }: Held, limit: TaskLimit): string {
  const fact = `service ${service.spec.Name} asks for ${tasks} tasks and gets no new ones beyond ${share}`;
  const next = `Scale it down or remove it, ${howToRaise(limit)}`;
  return `${fact}, because ${limitText(limit)}. ${next}`;
}

/** More would drown the rest of a command's output. */
const MAX_WARNINGS = 5;

/** One line for each of the largest held services. */
export function heldWarnings(tx: ReadTx, limit: TaskLimit): readonly string[] {
  const held = [...heldServices(tx, limit.max).values()].reverse();
  const lines = held.slice(0, MAX_WARNINGS).map((one) => heldText(one, limit));
  const more = held.length - lines.length;
  return more === 0 ? lines : [...lines, `${more} more services get fewer tasks than they ask for`];
}
