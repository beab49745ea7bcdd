import type { Node, NodeRole } from "../objects.ts";

/**
 * Returns the role that a node's certificate should have.
 *
 * A promotion counts at once, because the node needs the certificate to join Raft. A demotion
 * counts only after the node has left Raft, or the cluster could lose its quorum.
 */
export function certifiedRole(node: Pick<Node, "spec" | "role">): NodeRole {
  return node.spec.Role === "manager" || node.role === "manager" ? "manager" : "worker";
}
