/**
 * Gives a client's change of single objects its place in the order of a stack's commands, so that a
 * deploy that began earlier does not undo it. Skep's own writes, like the autoscaler's, take none.
 */

import { isSameSpec } from "../../../shared/domain/specs/same-spec.ts";
import { withForceUpdateOf, withReplicasOf } from "../../../shared/domain/specs/spec-parts.ts";
import { isStopped } from "../../../shared/domain/specs/stopped.ts";
import type { ClientWrite } from "../../api/feature.ts";
import type { Change, WriteTx } from "../../store/types.ts";
import { nameOf, stackOf } from "./members.ts";
import { CHANGE, isRemoved, noteCommand, PAUSE, SCALE, STOP } from "./order.ts";
import { STACK_NAME } from "./parse-deploy.ts";

/** Other actions, such as a restart, ask for nothing that a deploy would undo. */
const ORDERED_ACTIONS: readonly string[] = [
  "rollback",
  "abort-update",
  "pause-update",
  "stop-services",
];

interface Changed {
  readonly stack: string;
  readonly kind: string;
  readonly name: string;
}

export function noteChanges<R>(tx: WriteTx, asked: ClientWrite, write: (tx: WriteTx) => R): R {
  const result = write(tx);
  const isOrdered = !asked.call.endsWith("action") || ORDERED_ACTIONS.includes(asked.name);
  if (asked.caller.kind === "skep" || !isOrdered) return result;
  const { client = "", newId } = asked;
  const changed = tx.changes().flatMap((change) => changedBy(asked, change) ?? []);
  for (const [stack, objects] of Map.groupBy(changed, (one) => one.stack)) {
    // `skep down` has announced the removal, which stands for all of its calls.
    if (asked.call === "remove" && isRemoved(tx, stack)) continue;
    noteCommand({ tx, stack, client, newId }, { kind: CHANGE, objects, prunes: false });
  }
  return result;
}

function changedBy(asked: ClientWrite, change: Change): Changed | undefined {
  if (change.table !== "service" && change.table !== "secret" && change.table !== "config")
    return undefined;
  const object = change.after ?? change.before;
  const stack = stackOf(object);
  // The docker CLI makes stacks with names that no deploy can have.
  if (stack === undefined || !STACK_NAME.test(stack)) return undefined;
  const changed = { stack, kind: change.table, name: nameOf(object) };
  // New data are a new version of the file, so its update changes only labels.
  if (change.kind !== "update") return changed;
  if (change.table !== "service") return undefined;
  const { before, after } = change;
  if (asked.call === "cluster-action")
    return isStopped(after) && !isStopped(before) ? { ...changed, kind: STOP } : undefined;
  if (asked.name === "pause-update") return { ...changed, kind: PAUSE };
  const spec = withForceUpdateOf(before.spec, after.spec);
  if (isSameSpec(before.spec, spec)) return undefined;
  const isScaled = isSameSpec(before.spec, withReplicasOf(before.spec, spec));
  return isScaled ? { ...changed, kind: SCALE } : changed;
}
