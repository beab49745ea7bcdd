/**
 * Brings the old version back to all replicas, once requests have failed a site's update. That
 * needs an old task that still runs, so nothing comes back that is older than what serves already.
 * The service keeps its spec, and its update stays paused.
 */

import type { Service, Task } from "../../shared/domain/objects.ts";
import { mayLackRoom } from "../../shared/domain/specs/joint-start.ts";
import { mayRunTwice, writesLastingData } from "../../shared/domain/specs/update-order.ts";
import { isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import { hasRun } from "../volumes/home.ts";
import type { Plan } from "./context.ts";
import { compareSpecs } from "./dirty.ts";
import { desire } from "./orchestrator-actions.ts";
import { hasFailedByRequests, isLost, restartRulesOf, updateRulesOf } from "./policy.ts";
import type { Slot } from "./service-view.ts";
import { hasArrived } from "./turns.ts";

interface Replica {
  readonly slot: Slot;
  readonly old: readonly Task[];
  readonly fresh: readonly Task[];
}

/** Returns the service with the spec that its replicas go back to, if they do. */
export function retreatOf(plan: Plan, service: Service): Service | undefined {
  const { view } = plan;
  // Where one task serves, each stop is a switchover of its own.
  if (!hasFailedByRequests(service) || view.stale.size === 0 || view.serve === "one")
    return undefined;
  const serving = [...view.slots.values()]
    .flatMap((slot) => replicaOf(plan, slot).old)
    .filter((task) => serves(plan, service, task));
  // An update that had failed before this one may have left tasks too.
  const specVersion = serving.reduce((least, one) => Math.min(least, one.specVersion), Infinity);
  const spec = view.specOf(specVersion);
  // A task that is only on the wrong node has the new version.
  if (spec === undefined || compareSpecs(spec, service.spec) !== "task") return undefined;
  return { ...service, spec, specVersion };
}

/** @param mayUpdate false for slots to ignore, on paused nodes */
export function planRetreat(
  plan: Plan,
  service: Service,
  mayUpdate: (key: string) => boolean,
): void {
  const { view, context } = plan;
  const before = retreatOf(plan, service);
  if (before === undefined) return;
  const { spec } = before;
  const replicas = [...view.slots.values()].map((slot) => replicaOf(plan, slot));
  const startsFirst =
    updateRulesOf(service, context).startFirst && mayRunTwice(spec) && !mayLackRoom(spec);
  const hasData = writesLastingData(spec) || writesLastingData(service.spec);
  let isOneAway = replicas.some(({ old }) => old.some((task) => task.status.state !== "running"));
  for (const { slot, old, fresh } of replicas) {
    if (fresh.length === 0 || plan.changed.has(slot.key) || !mayUpdate(slot.key)) continue;
    const stops = fresh.map((task) => desire(task, "shutdown"));
    if (old.some((task) => serves(plan, service, task))) plan.act(...stops);
    if (old.length > 0) continue;
    // The new version has had this replica's data to itself, and may have changed them.
    if (hasData && slot.tasks.some((task) => hasRun(task) && !isOld(plan, task))) continue;
    if (startsFirst) {
      const after = plan.newTask(before, slot.key, "running", retryAt(plan, before, slot));
      plan.act({ table: "task", kind: "create", after });
    } else if (!isOneAway) {
      isOneAway = true;
      const after = plan.newTask(before, slot.key, "running", context.now);
      plan.act(...stops, { table: "task", kind: "create", after });
    }
  }
}

function serves({ context }: Plan, service: Service, task: Task): boolean {
  return hasArrived(service, task) && !isLost(context.nodes.get(task.nodeId));
}

function isOld({ view, context }: Plan, task: Task): boolean {
  return view.isDirty(task, context.nodes);
}

function replicaOf(plan: Plan, slot: Slot): Replica {
  const live = slot.tasks.filter((task) => isWanted(task) && !isTerminal(task.status.state));
  const old = live.filter((task) => isOld(plan, task));
  return { slot, old, fresh: live.filter((task) => !old.includes(task)) };
}

/** An old task that can't start any more must not be replaced in a tight loop. */
function retryAt(plan: Plan, before: Service, { tasks }: Slot): number | undefined {
  const last = tasks.at(-1);
  if (last === undefined || !isOld(plan, last)) return undefined;
  return plan.context.now + restartRulesOf(before.spec).delayMs;
}
