/**
 * Lets the running attempt of a step end by itself. A step is a job of `pre_start`, or a command
 * whose completion another service waits for, such as a migration. attempt-writes.ts holds a new
 * version back for its attempts, and ../features/start-order releases that version.
 *
 * INVARIANT: an attempt is under way until the orchestrator has taken note of its failure. So no
 * restart of the old spec can follow the release.
 */

import { isUnreachable } from "../../shared/domain/nodes/node-absence.ts";
import { sicknessOf } from "../../shared/domain/nodes/node-sickness.ts";
import type { Service, Task } from "../../shared/domain/objects.ts";
import { isHeld } from "../../shared/domain/specs/served-spec.ts";
import { isOnNode, isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import type { ReadTx } from "../store/types.ts";
import type { Plan } from "./context.ts";
import { type Wait, waitFor } from "./hold.ts";
import { changeTask, desire } from "./orchestrator-actions.ts";
import type { Touched } from "./service-view.ts";
import { isAtWork } from "./slot-successor.ts";

export const IF_IT_HANGS = "If it hangs, deploy or roll back with --end-steps";
/** After this time a step may hang, and whatever waits for it says how to end it. */
export const LONG_ATTEMPT_MS = 60_000;

/** A node may start any task that it has got before it hears of a stop, unless it names an obstacle. */
export function hasBegun(task: Task): boolean {
  const { desiredState, status } = task;
  const isToRun = isWanted(task) && desiredState !== "ready";
  return isAtWork(task) || (isToRun && isOnNode(task) && !status.err);
}

/** A task that was told to stop counts for as long as its node can confirm its end. */
export function isUnderWay(tx: ReadTx, task: Task): boolean {
  if (isWanted(task)) return task.status.state !== "complete";
  const node = tx.get("node", task.nodeId);
  return isOnNode(task) && !isUnreachable(node) && sicknessOf(node) === undefined;
}

/** Returns those of the attempts that the service still waits for. */
export function awaitedAttempts(tx: ReadTx, { hold }: Service): readonly Task[] {
  const tasks = (hold?.attempts ?? []).flatMap((id) => tx.get("task", id) ?? []);
  return tasks.filter((task) => isUnderWay(tx, task));
}

export function waitForAttempts(attempts: readonly Task[]): Wait {
  const names = [...new Set(attempts.map(({ serviceName }) => serviceName))];
  const unmet = names.map((service) => ({ service, condition: "completed" }) as const);
  const running = attempts.find(hasBegun)?.serviceName;
  return running === undefined
    ? waitFor(unmet, `an earlier attempt of ${names[0]} is stopping`)
    : waitFor(
        unmet,
        `an earlier attempt of ${running} still runs, and may finish first. ${IF_IT_HANGS}`,
      );
}

/** The slot gets another task after the hold, whatever the restart policy says. */
export const CUT_SHORT: Partial<Task> = { desiredState: "shutdown", runsAgain: true };

export function isFinishing(service: Service): boolean {
  return isHeld(service) && service.hold?.isIdle === true && service.hold.attempts !== undefined;
}

/** Starts nothing, and stops no task that has begun before its node is given up. */
export function planFinishing(plan: Plan, { slots }: Touched): void {
  for (const { key, tasks } of slots) {
    for (const task of tasks.filter(isWanted)) {
      const { state } = task.status;
      if (state === "complete") continue;
      if (isTerminal(state)) plan.act(desire(task, "shutdown"));
      else if (!hasBegun(task) || plan.isGivenUp(task)) {
        plan.act(changeTask(task, CUT_SHORT));
      } else if (plan.isOutOfTouch(task)) {
        plan.wake(plan.givesUpAt(task), key);
      }
    }
  }
}
