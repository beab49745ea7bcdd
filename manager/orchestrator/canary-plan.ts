/** Plans an update's canary: which slots have it, and when the others may follow. */

import type { Service, Task } from "../../shared/domain/objects.ts";
import { isHeld } from "../../shared/domain/specs/served-spec.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { canarySize, canaryWaitMs, isHeldBack, promoted } from "./canary.ts";
import type { Plan } from "./context.ts";
import { fallbackFor } from "./fallback.ts";
import { servedTo } from "./hold.ts";
import { CANARY_WAIT_LABEL } from "./labels.ts";
import { endedByItself, updateRulesOf } from "./policy.ts";
import { isSuspected } from "./request-verdict.ts";
import { hasArrived } from "./turns.ts";
import { hasNode } from "./unplaced.ts";
import { becauseOf, failUpdate, putService, withStatus } from "./update-status.ts";

/** Scaling and placement give tasks of either version, so the version alone does not tell. */
export function hasNewSpec({ view, context }: Plan, service: Service, task: Task): boolean {
  const previous = service.previousSpecVersion ?? 0;
  return task.specVersion > previous && !view.isDirty(task, context.nodes);
}

/**
 * The service as a new task sees it. Outside the canary's slots that is the previous spec, because
 * a lost node or a scaling must not spread a canary. Nor may they end a hold.
 * @param replaced the task before it in its slot
 */
export function serviceForTask(plan: Plan, service: Service, replaced?: Task): Service {
  if (isHeld(service)) return servedTo(plan.view, service, replaced);
  const old = replaced && fallbackFor(plan, service, replaced);
  const own = old && plan.view.specOf(old.specVersion);
  if (old && own) return { ...service, spec: own, specVersion: old.specVersion };
  const { previousSpec: spec, previousSpecVersion: specVersion } = service;
  if (!isHeldBack(service) || spec === undefined || specVersion === undefined) return service;
  if (!plan.view.revisions.has(specVersion)) return service;
  if (replaced !== undefined && hasNewSpec(plan, service, replaced)) return service;
  return { ...service, spec, specVersion };
}

/** Looks at all slots, so call it only when an update starts, waits or has nothing to do. */
function canaryTasks(plan: Plan, service: Service): ReadonlyMap<string, Task> {
  const found = new Map<string, Task>();
  for (const slot of plan.view.slots.values()) {
    const tasks = plan.view.updatable(slot).filter((one) => hasNewSpec(plan, service, one));
    const task = tasks.find((one) => !plan.isOutOfTouch(one)) ?? tasks[0];
    if (task !== undefined) found.set(slot.key, task);
  }
  return found;
}

/** The outdated slots that the canary may have, from those in their order. */
export function chooseCanary(
  plan: Plan,
  service: Service,
  stale: readonly string[],
): readonly string[] {
  const begun = canaryTasks(plan, service);
  const previous = service.previousSpecVersion ?? 0;
  const hadCanary = (key: string): boolean =>
    plan.view.slots
      .get(key)
      ?.tasks.some((task) => isWanted(task) && task.specVersion > previous) === true;
  const others = stale.filter((key) => !begun.has(key));
  const missing = canarySize(service.spec, plan.view.occupied) - begun.size;
  // A canary without a node holds up the whole update. That is right only to spare the last task.
  if (others.filter((key) => hasNode(plan, key)).length > missing)
    others.sort((a, b) => Number(hasNode(plan, b)) - Number(hasNode(plan, a)));
  // An earlier canary's slots first, so that the others keep what ran before.
  others.sort((a, b) => Number(hadCanary(b)) - Number(hadCanary(a)));
  return [...stale.filter((key) => begun.has(key)), ...others.slice(0, Math.max(0, missing))];
}

/**
 * Pauses the update, goes on after the time of health, or fails.
 * @param staleKeys the outdated slots that the canary may have
 */
export function planWaitingCanary(
  plan: Plan,
  service: Service,
  touched: readonly string[],
  staleKeys: () => readonly string[],
): void {
  const { view, context } = plan;
  const { now } = context;
  const failed = touched
    .flatMap((key) => view.slots.get(key)?.tasks ?? [])
    .find((task) => isWanted(task) && endedByItself(task) && hasNewSpec(plan, service, task));
  if (failed !== undefined && updateRulesOf(service).failureAction !== "continue") {
    failUpdate(plan, service, becauseOf(failed));
    return;
  }
  const tasks = [...canaryTasks(plan, service).values()];
  const isTooSmall = tasks.length < canarySize(service.spec, view.occupied);
  if (isTooSmall && service.canary?.phase === "waiting" && staleKeys().length > 0) {
    const updating = withStatus(service, "updating", "update in progress", now);
    putService(plan, service, { ...updating, canary: { phase: "replacing" } });
    return;
  }
  const isHealthy = tasks.every((task) => hasArrived(service, task) && !plan.isOutOfTouch(task));
  const known = service.canary?.healthySinceMs;
  const since = isHealthy ? plan.waitingSince(known ?? now) : undefined;
  const waitMs = canaryWaitMs(service.spec);
  if (since !== undefined && waitMs !== undefined) {
    if (now < since + waitMs) plan.wake(since + waitMs);
    else if (!isSuspected(plan, service)) {
      putService(plan, service, promoted(service, now));
      return;
    }
  }
  if (service.updateStatus?.state === "paused" && since === known) return;
  const canary = {
    phase: "waiting",
    ...(since !== undefined && { healthySinceMs: since }),
  } as const;
  const message = messageOf(service, tasks.length, view.occupied);
  const paused = withStatus(service, "paused", message, now, { kind: "canary-waits" });
  putService(plan, service, { ...paused, canary });
}

function messageOf({ spec }: Service, tasks: number, all: number): string {
  const wait = spec.Labels?.[CANARY_WAIT_LABEL.name];
  const waitsForUser = canaryWaitMs(spec) === undefined;
  const alone = waitsForUser ? "" : `; it continues automatically after ${wait} of health`;
  const has = tasks === 1 ? "has" : "have";
  return (
    `the canary waits: ${tasks} of ${all} tasks ${has} the new spec${alone}. ` +
    `Go on: skep update promote ${spec.Name}. Go back: skep update abort ${spec.Name}`
  );
}
