/**
 * Identifies a peer by its certificate, as Swarm does: CN is the node, OU its role, O the cluster.
 * Machines without a certificate are anonymous.
 */

import type { ClusterId, NodeId } from "../../util/ids.ts";
import type { NodeRole } from "../objects.ts";

export type Caller =
  | {
      readonly kind: "node";
      readonly nodeId: NodeId;
      readonly role: NodeRole;
      readonly clusterId: ClusterId;
    }
  | { readonly kind: "anonymous" };

export const ANONYMOUS: Caller = { kind: "anonymous" };

export const ROLE_UNITS: { readonly [Role in NodeRole]: string } = {
  manager: "swarm-manager",
  worker: "swarm-worker",
};

export function roleFromUnit(unit: string): NodeRole | undefined {
  if (unit === ROLE_UNITS.manager) return "manager";
  if (unit === ROLE_UNITS.worker) return "worker";
  return undefined;
}

/** Only managers' certificates have these names, so no worker can pose as one. */
export const SERVER_NAMES = { manager: "manager.skep", raft: "raft.skep" } as const;
export type ServerName = (typeof SERVER_NAMES)[keyof typeof SERVER_NAMES];

export function certificateNames(nodeId: NodeId, role: NodeRole): readonly string[] {
  const managers = role === "manager" ? [SERVER_NAMES.manager, SERVER_NAMES.raft] : [];
  return [ROLE_UNITS[role], nodeId, ...managers];
}

export function callerFromSubject(subject: {
  readonly CN?: unknown;
  readonly OU?: unknown;
  readonly O?: unknown;
}): Caller {
  const { CN, OU, O } = subject;
  if (typeof CN !== "string" || typeof OU !== "string" || typeof O !== "string") return ANONYMOUS;
  const role = roleFromUnit(OU);
  if (role === undefined || CN === "" || O === "") return ANONYMOUS;
  return { kind: "node", nodeId: CN as NodeId, role, clusterId: O as ClusterId };
}
