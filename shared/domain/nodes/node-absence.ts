/** Tells from a node's status what the managers know about the tasks of a node that is down. */

import type { Node, Task } from "../objects.ts";
import { isOnNode } from "../task-state.ts";
import type { Explanation, NodeReason } from "./node-reason.ts";

/** The status messages of nodes that said, or of which the managers know, why they are down. */
export const DOWN_BECAUSE = {
  shutdown: "the machine or its container engine shuts down",
  left: "node has left the swarm",
  restored: "was a manager until the swarm was restored from a backup: it must join again",
  lost: "was declared off for good with `skep recover`",
} as const;

/** Ends the message of a node that is down, before the hostname of a node that reaches its machine. */
const STILL_ANSWERS = "; its machine still answers ";

export function downBecause(kind: keyof typeof DOWN_BECAUSE): Explanation {
  return { message: DOWN_BECAUSE[kind], reason: { kind } };
}

export type Absence =
  /** The managers hear nothing of the node. Its containers may run on. */
  | "silent"
  /** The node said that its containers end. It may come back. */
  | "stopping"
  /** The node will not come back under this id. */
  | "gone";

/** Undefined for a node that is not down. */
export function absenceOf(node: Pick<Node, "status"> | undefined): Absence | undefined {
  if (node === undefined) return "gone";
  const { state, reason } = node.status;
  return state === "down" ? absenceFor(reason) : undefined;
}

/** @param reason of a node that is down */
export function absenceFor(reason: NodeReason | undefined): Absence {
  const kind = reason?.kind;
  if (kind === "left" || kind === "restored" || kind === "lost") return "gone";
  return kind === "shutdown" ? "stopping" : "silent";
}

/** Returns the hostname of a node that reaches the machine of this one, which is down. */
export function witnessOf({ status }: Pick<Node, "status">): string | undefined {
  return status.state === "down" ? status.witness : undefined;
}

/** True if the node is down, but its machine still answers. Its containers probably run on. */
export function isAnswering(node: Pick<Node, "status"> | undefined): boolean {
  return node !== undefined && witnessOf(node) !== undefined;
}

/** Replaces the witness, also at the end of the message. */
export function withWitness(
  { witness: before, ...rest }: Explanation,
  witness: string | undefined,
): Explanation {
  const message = before ? rest.message.slice(0, -(STILL_ANSWERS + before).length) : rest.message;
  return witness
    ? { ...rest, message: message + STILL_ANSWERS + witness, witness }
    : { ...rest, message };
}

/** True if no agent will stop a task on this node. */
export function isUnreachable(node: Node | undefined): boolean {
  return node === undefined || node.status.state === "down";
}

/** True if the task's node has the task and can still stop it. */
export function mustStop(task: Task, nodes: ReadonlyMap<string, Node>): boolean {
  return isOnNode(task) && !isUnreachable(nodes.get(task.nodeId));
}
