/** Adds up a service's requests on all edges. */

import type { LoadReport } from "../../../shared/features/sites/sites-topic.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { Reading } from "./rule.ts";

export class RequestMeter {
  #before: ReadonlyMap<NodeId, LoadReport> | undefined;

  /** @param problem names an edge that may have requests which nobody knows of */
  read(
    target: number,
    loads: ReadonlyMap<NodeId, LoadReport>,
    replicas: number,
    problem: string | undefined,
  ): Reading {
    let [total, isActive] = [0, false];
    for (const [edge, { open, held, total: count }] of loads) {
      // Held requests have piled up while no task was ready, so they ask for one task only.
      total += Math.max(0, open - held);
      // At zero, a request that is already over has nothing to gain from a task.
      const wasUsed = replicas > 0 && count !== (this.#before?.get(edge)?.total ?? 0);
      isActive ||= open > 0 || held > 0 || wasUsed;
    }
    this.#before = new Map(loads);
    const known = problem === undefined || loads.size > 0;
    return {
      signal: "requests",
      target,
      isActive,
      ...(known && { total }),
      ...(problem && { problem }),
    };
  }
}
