/**
 * A move of a running replica: a new task of the same slot starts on another node, and the old one
 * stops once the new one runs. `replaces` ties them, so that a new leader goes on.
 */

import type { Service, Task } from "../../shared/domain/objects.ts";
import { isTerminal, isWanted } from "../../shared/domain/task-state.ts";
import { succeeds } from "../../shared/domain/tasks/successor.ts";
import { slotName } from "../../shared/domain/tasks/task-name.ts";
import type { Plan } from "./context.ts";
import { desire } from "./orchestrator-actions.ts";
import { isLost, shouldRestart } from "./policy.ts";
import type { Slot } from "./service-view.ts";
import { runsUntilReplaced } from "./slot-drain.ts";
import { waitsOnSickNode } from "./slot-sick.ts";
import { hasArrived, takeTurn } from "./turns.ts";

/** Time for a large image. */
const MOVE_TIMEOUT_MS = 600_000;

export interface SlotMove {
  readonly old: Task;
  readonly next: Task;
}

export function moveOf(tasks: readonly Task[]): SlotMove | undefined {
  for (const next of tasks) {
    if (next.replaces === undefined || !isWanted(next)) continue;
    const old = tasks.find(({ id }) => id === next.replaces);
    if (old !== undefined && isWanted(old) && !succeeds(next, old)) return { old, next };
  }
  return undefined;
}

/** Returns false for a slot without a move. */
export function planMove(plan: Plan, service: Service, slot: Slot): boolean {
  const move = moveOf(slot.tasks);
  if (move === undefined) return false;
  const { old, next } = move;
  const { nodes, now } = plan.context;
  const endsAt = plan.waitingSince(next.meta.createdMs) + MOVE_TIMEOUT_MS;
  const failure = failureOf(next, now >= endsAt);
  // The next plan moves the task elsewhere, if that is still worth it.
  if (isLost(nodes.get(next.nodeId)) || waitsOnSickNode(plan, next))
    plan.act(desire(next, "remove"));
  else if (hasArrived(service, next)) {
    if (takeTurn(plan, [old])) plan.act(desire(old, "shutdown"));
  } else if (failure !== undefined) giveUp(plan, service, next, failure);
  else if (
    isTerminal(old.status.state) ||
    (isLost(nodes.get(old.nodeId)) &&
      !plan.isOutOfTouch(old) &&
      !runsUntilReplaced(plan, service, old))
  ) {
    if (!takeTurn(plan, [old])) return true;
    const rules = plan.view.restartRules(service, old);
    const isNeeded = shouldRestart(old, slot.tasks, rules);
    plan.act(desire(old, "shutdown"), ...(isNeeded ? [] : [desire(next, "remove")]));
  } else plan.wake(endsAt, slot.key);
  return true;
}

function failureOf({ status }: Task, isLate: boolean): string | undefined {
  if (isTerminal(status.state)) return status.err ?? status.message;
  // The scheduler found no room, because the node has filled up since.
  if (status.state === "pending" && status.err) return status.err;
  return isLate ? "it took more than 10 minutes" : undefined;
}

/** REMOVE, because the failed start must not count as one of the replica's restarts. */
function giveUp(plan: Plan, service: Service, next: Task, why: string): void {
  const node = plan.context.nodes.get(next.nodeId)?.description?.hostname ?? next.nodeId;
  const message = `${slotName(next)} did not start on ${node}: ${why}`;
  const { rebalance } = service;
  if (rebalance === undefined) plan.act(desire(next, "remove"));
  else {
    const after: Service = { ...service, rebalance: { ...rebalance, state: "failed", message } };
    plan.act(desire(next, "remove"), { table: "service", kind: "update", before: service, after });
  }
}
