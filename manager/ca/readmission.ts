/**
 * Decides on the two ways back for a node whose certificate TLS no longer accepts. Neither changes
 * a role or adds a node: both give what a renewal would.
 */
import { certifiedRole } from "../../shared/domain/nodes/certified-role.ts";
import type { Cluster, Node } from "../../shared/domain/objects.ts";
import {
  DEFAULT_CERT_LIFE_MS,
  isIssuedBy,
  issueCertificate,
  lifeOf,
  publicKeyOf,
  readCertificate,
  requestedKey,
  SINCE_EVER,
} from "../../shared/node/pki.ts";
import { splitPem } from "../../shared/node/split-pem.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { refuse } from "../../shared/util/document.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { RaftMember } from "../raft/consensus.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { ReadTx } from "../store/types.ts";
import { certificateLifeMs, INVALID_TOKEN, isRemoved, roleOfToken } from "./issuance.ts";
import { signingRoot, trustedRoots } from "./root-rotation.ts";

export interface ReadmissionRequest {
  readonly token: string;
  /** The node's old certificate. */
  readonly certPem: string;
  readonly csrPem: string;
}

/**
 * Returns the node that asks, or throws. The token shows that the operator wants it back, and the
 * signature of the signing request shows which node it is. The new certificate is for the same key,
 * so a copy of the request is of no use to others.
 */
export function nodeToReadmit(tx: ReadTx, request: ReadmissionRequest): Node {
  const cluster = theCluster(tx);
  if (cluster === undefined || roleOfToken(request.token, cluster) === undefined) {
    throw new ClusterError("INVALID_ARGUMENT", INVALID_TOKEN);
  }
  const key = Buffer.from(requestedKey(request.csrPem));
  const { subject, notAfterMs } = readOwn(cluster, request.certPem);
  if (subject.kind !== "node" || !key.equals(publicKeyOf(request.certPem))) {
    throw denied("the request is not signed with the key of the node's certificate");
  }
  const node = tx.get("node", subject.nodeId);
  if (node === undefined || isRemoved(cluster, node.id)) {
    throw denied(`node ${subject.nodeId} was removed from the swarm`);
  }
  // The answer to a renewal may be lost, so the certificate before the last one counts too.
  const last = lifeOf(node.certificatePem);
  const isReplaced = last !== undefined && notAfterMs <= last.issuedMs;
  if (isReplaced && !key.equals(publicKeyOf(node.certificatePem ?? ""))) {
    throw denied(`node ${node.id} has had a newer key since this certificate`);
  }
  return node;
}

/**
 * A node that returns sets its manager's state aside. Two clusters may have one id and one token, so
 * only the leader can tell that this state is its own cluster's, and perhaps the only copy.
 */
export function refuseOwnManager(members: readonly RaftMember[], id: NodeId): void {
  if (members.some(({ nodeId, leader, reachable }) => nodeId === id && (leader || reachable)))
    throw new ClusterError(
      "ALREADY_EXISTS",
      "This node is already part of the swarm that it asked to join, as a manager.",
    );
}

/** Refuses a certificate that none of the cluster's roots has signed, whatever its dates. */
function readOwn(cluster: Cluster, certPem: string): ReturnType<typeof readCertificate> {
  try {
    const roots = splitPem(trustedRoots(cluster.rootCa));
    const facts = roots.some((root) => isIssuedBy(certPem, root)) && readCertificate(certPem);
    if (facts && facts.subject.kind === "node" && facts.subject.clusterId === cluster.id) {
      return facts;
    }
  } catch (error) {
    return refuse("cert_pem", `expected a certificate in PEM: ${messageOf(error)}`);
  }
  throw denied("this node's certificate is of another swarm, or of a root that was replaced");
}

/**
 * When the life of a node's next certificate begins. A clock that is behind must not end that life
 * early, so it begins no earlier than that of the node's last certificate, or for a new node that
 * of the managers' oldest.
 */
export function issueTime(tx: ReadTx, nodeId: NodeId, now: Instant): Instant {
  const node = tx.get("node", nodeId);
  const witnesses = node === undefined ? tx.by("node", "role", "manager") : [node];
  const times = witnesses.flatMap(({ certificatePem }) => lifeOf(certificatePem)?.issuedMs ?? []);
  return times.length === 0 ? now : Math.max(now, Math.min(...times));
}

/**
 * Signs a certificate for this manager from its own copy of the state, which needs no quorum. The
 * other managers still judge the node by their state. The certificate is due for renewal at once,
 * so that the leader replaces it by one that the store knows.
 */
export async function certifySelf(
  tx: ReadTx,
  { nodeId, csrPem, now }: { nodeId: NodeId; csrPem: string; now: Instant },
): Promise<string> {
  const [cluster, node] = [theCluster(tx), tx.get("node", nodeId)];
  if (cluster === undefined || node === undefined || certifiedRole(node) !== "manager") {
    throw new ClusterError("FAILED_PRECONDITION", `node ${nodeId} is no manager in its own state`);
  }
  return await issueCertificate({
    root: signingRoot(cluster.rootCa),
    csrPem,
    nodeId,
    role: "manager",
    clusterId: cluster.id,
    now: issueTime(tx, nodeId, now),
    issuedMs: SINCE_EVER,
    lifeMs: certificateLifeMs(cluster, DEFAULT_CERT_LIFE_MS),
  });
}

function denied(message: string): ClusterError {
  return new ClusterError("PERMISSION_DENIED", message);
}
