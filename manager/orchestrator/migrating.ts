/** Plans a service that a Docker Swarm still runs: no tasks, or tasks that are ready to start. */

import type { Service } from "../../shared/domain/objects.ts";
import { wantedReplicas } from "../../shared/domain/specs/replica-range.ts";
import { CHANGES_A_WRITE } from "../store/types.ts";
import type { Plan } from "./context.ts";
import { participation } from "./global.ts";
import { removals } from "./orchestrator-actions.ts";
import type { Touched } from "./service-view.ts";

export function planMigrating(plan: Plan, service: Service, { slots }: Touched): void {
  if (service.migration?.stage === "held") {
    for (const { tasks } of slots) plan.act(...removals(tasks));
    return;
  }
  // A task that is rejected gets no successor, so that `skep migrate` sees the reason.
  const empty = slotKeysOf(plan, service).filter((key) => !plan.view.slots.get(key)?.occupied);
  for (const key of empty.slice(0, CHANGES_A_WRITE)) {
    const after = plan.newTask(service, key, "running", plan.context.now);
    plan.act({ table: "task", kind: "create", after });
  }
}

function slotKeysOf({ view, context }: Plan, service: Service): readonly string[] {
  if (view.mode === "replicated") {
    const length = Math.min(wantedReplicas(service), context.maxSlots ?? Number.POSITIVE_INFINITY);
    return Array.from({ length }, (_, index) => String(index + 1));
  }
  if (view.mode !== "global") return [];
  return [...context.nodes.values()]
    .filter((node) => participation(node, service) === "full")
    .map(({ id }) => id);
}
