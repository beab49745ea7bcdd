/** Decides who gets which certificate. Pure: the server signs and writes. */

import type { Caller } from "../../shared/domain/api/caller.ts";
import { certifiedRole } from "../../shared/domain/nodes/certified-role.ts";
import type { Cluster, Node, NodeRole } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { show } from "../../shared/util/document.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { ClusterId, NodeId } from "../../shared/util/ids.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { ReadTx } from "../store/types.ts";
import type { NodeAddresses } from "./node-address.ts";
import { isFormerManager } from "./succession.ts";

export interface IssuanceRequest {
  readonly caller: Caller;
  /** Empty when the caller renews with its certificate. */
  readonly token: string;
  readonly availability: string;
  readonly addresses: NodeAddresses;
  /** The id for a new node, passed in to keep this pure. */
  readonly freshId: NodeId;
  /** The caller's certificate is a worker's, so it has given up any manager's state already. */
  readonly hasSteppedDown?: boolean;
}

interface Granted {
  readonly nodeId: NodeId;
  readonly role: NodeRole;
  readonly clusterId: ClusterId;
  readonly lifeMs: number;
}

export type Issuance =
  | (Granted & { readonly kind: "new"; readonly node: Node })
  | (Granted & { readonly kind: "renewal" })
  | { readonly kind: "refused"; readonly error: ClusterError };

export const INVALID_TOKEN = "A valid join token is necessary to join this cluster";
const AVAILABILITIES = ["active", "pause", "drain"] as const;
type Availability = (typeof AVAILABILITIES)[number];

export function decideIssuance(
  request: IssuanceRequest,
  tx: Pick<ReadTx, "get" | "all">,
  defaultLifeMs: number,
): Issuance {
  const cluster = theCluster(tx);
  if (cluster === undefined) {
    return refused("UNAVAILABLE", "this manager does not know its cluster yet");
  }
  const lifeMs = certificateLifeMs(cluster, defaultLifeMs);
  if (request.token !== "") return admit(request, cluster, lifeMs);
  if (request.caller.kind === "anonymous") {
    return refused("UNAUTHENTICATED", "neither a join token nor a certificate was given");
  }
  const { nodeId } = request.caller;
  const node = tx.get("node", nodeId);
  if (node === undefined || isRemoved(cluster, nodeId)) {
    return refused("PERMISSION_DENIED", `node ${nodeId} was removed from the swarm`);
  }
  const role = certifiedRole(node);
  // With a worker's certificate, the node would delete the old cluster's state without being asked.
  const keepsState = request.hasSteppedDown !== true;
  if (role === "worker" && keepsState && isFormerManager(cluster, nodeId)) {
    const message = `node ${nodeId} was a manager of the cluster that this one has replaced: it needs a join token`;
    return refused("FAILED_PRECONDITION", message);
  }
  return { kind: "renewal", nodeId, role, clusterId: cluster.id, lifeMs };
}

function admit(request: IssuanceRequest, cluster: Cluster, lifeMs: number): Issuance {
  const role = roleOfToken(request.token, cluster);
  if (role === undefined) {
    return refused("INVALID_ARGUMENT", INVALID_TOKEN);
  }
  const availability = parseAvailability(request.availability);
  if (availability === undefined) {
    return refused(
      "INVALID_ARGUMENT",
      `invalid availability: ${show(request.availability)}, expected ${AVAILABILITIES.join(", ")}`,
    );
  }
  const node = newNode(request.freshId, role, availability, request.addresses);
  return { kind: "new", nodeId: node.id, role, clusterId: cluster.id, lifeMs, node };
}

export function newNode(
  id: NodeId,
  role: NodeRole,
  availability: Availability,
  addresses: NodeAddresses,
): Node {
  return {
    id,
    meta: { versionIndex: 0, createdMs: 0, updatedMs: 0 },
    spec: { Labels: {}, Role: role, Availability: availability },
    status: { state: "unknown", message: "", ...addresses },
    role,
    membership: "accepted",
  };
}

/** Always compares both tokens, for constant time. */
export function roleOfToken(token: string, cluster: Cluster): NodeRole | undefined {
  // Unauthenticated callers choose this length.
  if (token.length > 256) return undefined;
  const worker = constantTimeEqual(token, cluster.rootCa.joinTokenWorker);
  const manager = constantTimeEqual(token, cluster.rootCa.joinTokenManager);
  if (manager) return "manager";
  return worker ? "worker" : undefined;
}

/** Takes the same time wherever the strings differ. */
export function constantTimeEqual(a: string, b: string): boolean {
  let difference = a.length ^ b.length;
  for (let i = 0; i < a.length; i++) {
    difference |= a.charCodeAt(i) ^ (b.charCodeAt(i % Math.max(1, b.length)) || 0);
  }
  return difference === 0 && b.length > 0;
}

export function parseAvailability(text: string): Availability | undefined {
  return text === "" ? "active" : AVAILABILITIES.find((value) => value === text);
}

export function certificateLifeMs(cluster: Cluster, defaultLifeMs: number): number {
  const expiryNs = cluster.spec.CAConfig?.NodeCertExpiry;
  return expiryNs === undefined || expiryNs <= 0 ? defaultLifeMs : Math.floor(expiryNs / 1e6);
}

export function isRemoved(cluster: Cluster | undefined, nodeId: NodeId): boolean {
  return cluster?.removedNodes.some((removed) => removed.nodeId === nodeId) ?? false;
}

/** Returns the same list when nothing has expired. */
export function dropExpired(
  removed: Cluster["removedNodes"],
  now: Instant,
): Cluster["removedNodes"] {
  return removed.some((entry) => entry.expiresMs <= now)
    ? removed.filter((entry) => entry.expiresMs > now)
    : removed;
}

/** Undefined before this manager has applied it. */
function refused(code: ClusterError["code"], message: string): Issuance {
  return { kind: "refused", error: new ClusterError(code, message) };
}
