/** Plans global services: one task on each eligible node. */

import { nodeMeets } from "../../shared/domain/constraint.ts";
import { absenceOf } from "../../shared/domain/node-absence.ts";
import type { Node, Service } from "../../shared/domain/objects.ts";
import { servedSpec } from "../../shared/domain/served-spec.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { serviceForTask } from "./canary-plan.ts";
import type { Plan } from "./context.ts";
import { desire } from "./orchestrator-actions.ts";
import { planSlot } from "./slot-plan.ts";

export type Participation =
  | "full"
  /** Paused or down: it keeps its tasks, but gets no new ones, updates or restarts. */
  | "paused"
  | "none";

export function participation(node: Node | undefined, service: Service): Participation {
  const absence = absenceOf(node);
  if (node === undefined || absence === "gone" || node.spec.Availability === "drain") return "none";
  if (!nodeMeets(servedSpec(service).TaskTemplate?.Placement?.Constraints, node)) return "none";
  return node.spec.Availability === "pause" || absence !== undefined ? "paused" : "full";
}

export function planGlobalNode(plan: Plan, service: Service, nodeId: string): void {
  const node = plan.context.nodes.get(nodeId);
  const slot = plan.view.slots.get(nodeId);
  const part = participation(node, service);
  if (part === "none") {
    for (const task of slot?.tasks ?? []) {
      if (isWanted(task)) plan.act(desire(task, node === undefined ? "remove" : "shutdown"));
    }
  }
  if (part !== "full") return;
  if (slot !== undefined) planSlot(plan, service, slot, "running");
  if (!slot?.occupied) plan.fill(serviceForTask(plan, service), nodeId, "running");
}
