/**
 * Orders the tasks that come back after a boot or a restart of an engine. A replacement is held
 * until its node has prepared it, because by then that node has reported all tasks that it lost.
 *
 * | the dependency (`skep.after`) | a replacement | a failure |
 * |---|---|---|
 * | has a task that meets the condition | starts | counts |
 * | returning: was interrupted, and starts again | waits | uses up no attempt |
 * | starting, for another reason than a crash | waits, unless it follows a crash | counts |
 * | away: was interrupted and has no node yet, or needs one that is away | starts | uses up no attempt |
 * | down: all else | starts | counts |
 */

import { dependenciesOf } from "../../shared/domain/labels/after-labels.ts";
import { failsCheck } from "../../shared/domain/labels/check-labels.ts";
import type { Dependency, StartCondition } from "../../shared/domain/labels/start-condition.ts";
import { isUnreachable } from "../../shared/domain/nodes/node-absence.ts";
import { rebootOf } from "../../shared/domain/nodes/node-reboot.ts";
import { sicknessOf } from "../../shared/domain/nodes/node-sickness.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import { isHandover } from "../../shared/domain/task-reasons/reason.ts";
import { reasonOf } from "../../shared/domain/task-reasons/reason-of.ts";
import { taskError, withError } from "../../shared/domain/task-reasons/words.ts";
import { isOnNode, isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import { INTERRUPTED, isOwnFailure, KILLED } from "../../shared/domain/tasks/interrupted.ts";
import { cached } from "../../shared/util/cached.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { hasRun } from "../volumes/home.ts";
import type { Goal, Plan, PlanContext } from "./context.ts";
import { changeTask, desire } from "./orchestrator-actions.ts";
import { endedByItself, type RestartRules } from "./policy.ts";
import type { Slot } from "./service-view.ts";

const MAX_WAIT_MS = 300_000;
/** A node that reboots is back by then. */
const MAX_AWAY_MS = 900_000;
/** No change of the slot tells that a dependency has started. */
const LOOK_AGAIN_MS = 500;

/** A service stands as the first of these that one of its tasks has. */
const STANDINGS = ["met", "returning", "starting", "away", "down"] as const;

type Standing = (typeof STANDINGS)[number];

const standings: WeakMap<Plan, Map<string, Standing>> = new WeakMap();

/** Returns the start time that holds a replacement, if its service has dependencies. */
export function heldForOrder({ context }: Plan, { spec }: Service): Instant | undefined {
  return dependenciesOf(spec).length > 0 ? context.now : undefined;
}

/**
 * A successor waits for no dependency, unless a drain has made it.
 * @param oldNode of the task that it replaces
 */
export function startsInOrder({ replaces }: Task, oldNode: Node | undefined): boolean {
  return replaces === undefined || oldNode?.spec.Availability === "drain";
}

/** For a held task that waits for no other task of its slot. */
export function releaseInOrder(
  plan: Plan,
  service: Service,
  slot: Slot,
  task: Task,
  goal: Goal,
): void {
  const { status } = task;
  const old = slot.tasks.find(({ id }) => id === task.replaces);
  const isInOrder = startsInOrder(task, old && plan.context.nodes.get(old.nodeId));
  // Managers that were restored from a backup may hold a task that has started.
  const all = isInOrder && !hasRun(task) ? dependenciesOf(service.spec) : [];
  if (all.length > 0 && status.state !== "ready") return;
  const { now } = plan.context;
  const followsCrash = all.length > 0 && lastEndOf(slot, plan.context)?.cause === "crash";
  const dependencies = all.filter((one) => {
    const standing = standingOf(plan, one);
    return standing === "returning" || (standing === "starting" && !followsCrash);
  });
  const isWaiting = status.state === "ready" && reasonOf(status)?.kind === "services";
  const timestampMs = isWaiting ? status.timestampMs : now;
  if (dependencies.length > 0 && now < plan.waitingSince(timestampMs) + MAX_WAIT_MS) {
    const error = taskError({ kind: "services", dependencies });
    if (status.err !== error.err)
      plan.act(changeTask(task, { status: { ...withError(status, error), timestampMs } }));
    // All slots of the service wake together, and share one look at the dependencies.
    plan.wake(now - (now % LOOK_AGAIN_MS) + LOOK_AGAIN_MS, slot.key);
  } else if (isWaiting) {
    plan.act(changeTask(task, { desiredState: goal, status: withError(status, undefined) }));
  } else plan.act(desire(task, goal));
}

/** Counts a task that has failed for want of a dependency as interrupted, and returns whether it did. */
export function maybeExcuse(
  plan: Plan,
  service: Service,
  task: Task,
  rules: RestartRules,
): boolean {
  const { status } = task;
  // A scheduled run that is interrupted gets no second attempt.
  if (rules.maxAttempts === 0 || rules.condition === "none" || service.schedule) return false;
  if (status.state !== "failed" || !isOwnFailure(status)) return false;
  const isLacking = (one: Dependency): boolean =>
    ["returning", "away"].includes(standingOf(plan, one));
  if (!dependenciesOf(service.spec).some(isLacking)) return false;
  // With a later time, the status outlasts the node's own, which each new session sends again.
  const timestampMs = status.timestampMs + 1;
  plan.act(changeTask(task, { status: { ...status, message: INTERRUPTED, timestampMs } }));
  return true;
}

function standingOf(plan: Plan, { service: name, condition }: Dependency): Standing {
  const known = cached(standings, plan, () => new Map<string, Standing>());
  const key = `${name} ${condition}`;
  return cached(known, key, () => {
    // This ends a circle of dependencies.
    known.set(key, "down");
    const view = plan.context.viewOf?.(name);
    const found = new Set<Standing>();
    for (const slot of view?.slots.values() ?? []) {
      for (const task of slot.tasks) {
        if (isWanted(task) && task.jobIteration === view?.service?.jobIteration)
          found.add(standingOfTask(task, slot, condition, plan.context));
      }
      if (found.has("met")) break;
    }
    const own = STANDINGS.find((one) => found.has(one)) ?? "down";
    if (own !== "returning" && own !== "starting") return own;
    const needs = dependenciesOf(view?.service?.spec ?? {});
    return needs.some((one) => standingOf(plan, one) === "away") ? "away" : own;
  });
}

function standingOfTask(
  task: Task,
  slot: Slot,
  condition: StartCondition,
  context: PlanContext,
): Standing {
  const { nodes, now } = context;
  const { state, withdrawn } = task.status;
  const node = nodes.get(task.nodeId);
  const isLeft =
    withdrawn === true || ((isOnNode(task) || isTerminal(state)) && isUnreachable(node));
  const isStarted = condition === "started" && (state === "starting" || state === "running");
  const isHealthy = condition === "healthy" && state === "running" && !failsCheck(task);
  if (!isLeft && (isStarted || isHealthy)) return "met";
  const end = lastEndOf(slot, context);
  const hasServed = !isLeft && state === "running" && task.hasPassed === true;
  if (end?.cause === "crash" || state === "complete" || hasServed) return "down";
  const reason = reasonOf(task.status);
  const hasPlace = isOnNode(task)
    ? sicknessOf(node) !== "shutdown"
    : isTerminal(state) || reason === undefined || isHandover(reason);
  const isInterrupted = end?.cause === "interruption";
  if (!isLeft && hasPlace && now < task.meta.updatedMs + MAX_WAIT_MS)
    return isInterrupted ? "returning" : "starting";
  return isInterrupted && now < end.atMs + MAX_AWAY_MS ? "away" : "down";
}

interface End {
  readonly cause: "crash" | "interruption" | "request";
  readonly atMs: Instant;
}

/** Says how the slot last lost a task. */
function lastEndOf({ tasks }: Slot, { nodes }: PlanContext): End | undefined {
  for (const task of tasks.toReversed()) {
    const { state, message, withdrawn } = task.status;
    const atMs = task.meta.updatedMs;
    if (message === INTERRUPTED) return { cause: "interruption", atMs };
    if (endedByItself(task) || message === KILLED || withdrawn) return { cause: "crash", atMs };
    if (!hasRun(task)) continue;
    const node = nodes.get(task.nodeId);
    if (isTerminal(state))
      return { cause: rebootOf(node?.spec) ? "interruption" : "request", atMs };
    if (isUnreachable(node)) return { cause: "interruption", atMs: node?.downSinceMs ?? atMs };
  }
  return undefined;
}
