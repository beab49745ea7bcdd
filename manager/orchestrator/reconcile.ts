/** Plans what one service needs, from the view alone. Repeating a plan is harmless. */
import type { Service } from "../../shared/domain/objects.ts";
import { Plan, type PlanContext } from "./context.ts";
import { participation, planGlobalNode } from "./global.ts";
import { unneededRevisions } from "./history.ts";
import { planJob } from "./jobs.ts";
import { removals } from "./orchestrator-actions.ts";
import { planScale } from "./replicated.ts";
import type { ServiceView, Touched } from "./service-view.ts";
import { planReaping, planSlot } from "./slot-plan.ts";
import { planUpdate } from "./update.ts";

/** Clears the view's marks, so a plan that is not executed must be requested again. */
export function reconcileService(view: ServiceView, context: PlanContext): Plan {
  const plan = new Plan(view, context);
  const { service } = view;
  const touched = view.takeTouched(context.nodes);
  if (service !== undefined) planMode(plan, service, touched);
  // Network attachments have no service; their clients remove them.
  else if (view.id !== "") for (const { tasks } of touched.slots) plan.act(...removals(tasks));
  for (const slot of touched.slots) planReaping(plan, slot);
  for (const revision of unneededRevisions(view)) {
    plan.act({ table: "specRevision", kind: "remove", before: revision });
  }
  return plan;
}

function planMode(plan: Plan, service: Service, touched: Touched): void {
  const { nodes } = plan.context;
  switch (plan.view.mode) {
    case "replicated":
      for (const slot of touched.slots) planSlot(plan, service, slot, "running");
      planScale(plan, service);
      for (const { occupied, tasks } of touched.slots) if (!occupied) plan.act(...removals(tasks));
      planUpdate(plan, service, touched.keys, () => true);
      return;
    case "global": {
      const keys = new Set([...(touched.whole ? nodes.keys() : []), ...touched.keys]);
      for (const key of keys) planGlobalNode(plan, service, key);
      const takesPart = (key: string): boolean => participation(nodes.get(key), service) === "full";
      planUpdate(plan, service, touched.keys, takesPart);
      return;
    }
    case "replicated-job":
    case "global-job":
      planJob(plan, service, touched);
  }
}
