/** What a node's status says beside its state. */
import type { Node } from "../objects.ts";

type NodeStatus = Node["status"];

/** A sick node answers the managers, but may be unable to start a task. */
export type Sickness = "shutdown" | "engine" | "disk" | "processes" | "engine-disk" | "skepd-disk";

export type NodeReason =
  | { readonly kind: "no-heartbeat" }
  /** The node said that its machine or its engine shuts down. */
  | { readonly kind: "shutdown" }
  | { readonly kind: "left" }
  /** The node was a manager until the cluster was restored from a backup. */
  | { readonly kind: "restored" }
  /** A person has declared the node off for good. */
  | { readonly kind: "lost" }
  /** The node can't find its only manager, whose address has changed. */
  | { readonly kind: "manager-moved" }
  /** None of the node's devices has its advertised address any more. */
  | { readonly kind: "address-gone"; readonly address: string }
  /** Another node or one of the cluster's networks has the node's advertised address. */
  | { readonly kind: "address-taken" };

/** INVARIANT: the message and its values are replaced together. */
export type Explanation = Pick<NodeStatus, "message" | "reason" | "sickness" | "witness">;

/** Keeps only the addresses of the status. */
export function withState(
  { addr, dataAddr }: Pick<NodeStatus, "addr" | "dataAddr">,
  state: NodeStatus["state"],
  { message, reason, sickness, witness }: Explanation,
): NodeStatus {
  return {
    state,
    message,
    addr,
    ...(dataAddr !== undefined && { dataAddr }),
    ...(reason && { reason }),
    ...(sickness && { sickness }),
    ...(witness && { witness }),
  };
}
