/** Plans what one service needs, from the view alone. Repeating a plan is harmless. */

import { runOf } from "../../shared/domain/labels/run-label.ts";
import type { Service } from "../../shared/domain/objects.ts";
import { isHeldForMigration } from "../../shared/domain/specs/migration-stage.ts";
import { isStopped } from "../../shared/domain/specs/stopped.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { isFinishing, planFinishing } from "./attempts.ts";
import { Plan, type PlanContext } from "./context.ts";
import { planGlobal } from "./global.ts";
import { unneededRevisions } from "./history.ts";
import { planJob } from "./jobs.ts";
import { planMigrating } from "./migrating.ts";
import { isSkipped, skipped } from "./one-shot.ts";
import { desire, removals } from "./orchestrator-actions.ts";
import { planScale } from "./replicated.ts";
import type { ServiceView, Touched } from "./service-view.ts";
import { planReaping, planSlot } from "./slot-plan.ts";
import { planStopped } from "./stopped.ts";
import { planUpdate } from "./update.ts";
import { putService } from "./update-status.ts";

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
  // A one-off run is stored with its task, which nothing may replace (../features/run).
  if (runOf(service.spec) !== undefined) return;
  if (isHeldForMigration(service)) {
    planMigrating(plan, service, touched);
    return;
  }
  if (isStopped(service)) {
    planStopped(plan, service, touched);
    return;
  }
  if (isFinishing(service)) {
    planFinishing(plan, touched);
    return;
  }
  if (isSkipped(service)) {
    planSkipped(plan, service, touched);
    return;
  }
  switch (plan.view.mode) {
    case "replicated":
      for (const slot of touched.slots) planSlot(plan, service, slot, "running");
      planScale(plan, service);
      for (const { occupied, tasks } of touched.slots) if (!occupied) plan.act(...removals(tasks));
      planUpdate(plan, service, touched.keys, () => true);
      return;
    case "global":
      planGlobal(plan, service, touched);
      return;
    case "replicated-job":
    case "global-job":
      planJob(plan, service, touched);
  }
}

/** The spec has completed before, so the run that the rollback abandons ends without a successor. */
function planSkipped(plan: Plan, service: Service, { slots }: Touched): void {
  for (const { tasks } of slots) {
    plan.act(...tasks.filter(isWanted).map((task) => desire(task, "shutdown")));
  }
  // A user has resumed the rollback.
  if (service.updateStatus?.state === "rollback_started" || service.updateStatus === undefined) {
    putService(plan, service, skipped(service, plan.context.now));
  }
}
