/**
 * Records that `--force-new-cluster` or a restore has replaced the cluster's managers, and which of
 * the former ones may still exist. ../features/succession acts on the record.
 */

import type { Cluster, Node, Succession } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { RaftMember } from "../raft/consensus.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";

/** @param nodes as they were before the managers were replaced */
export function nextSuccession(
  { succession: last }: Cluster,
  nodes: Iterable<Node>,
  { founderId, atMs, isRestore }: Omit<Succession, "former">,
): Succession {
  const addrs = new Map(last?.former.map(({ nodeId, addr }) => [nodeId, addr]));
  for (const { id, manager } of nodes) if (manager !== undefined) addrs.set(id, manager.addr);
  addrs.delete(founderId);
  const former = [...addrs].map(([nodeId, addr]) => ({ nodeId, addr }));
  return { founderId, atMs: Math.max(atMs, (last?.atMs ?? 0) + 1), isRestore, former };
}

/**
 * The managers that `--force-new-cluster` has dropped from Raft, until the role loop has noted that.
 * The state shows them also after a crash in between.
 */
function droppedManagers(tx: ReadTx, members: readonly RaftMember[]): readonly Node[] {
  const [only, second] = members;
  if (only === undefined || second !== undefined) return [];
  const isDropped = ({ id, spec, manager }: Node): boolean =>
    id !== only.nodeId && spec.Role === "manager" && manager !== undefined;
  return tx.by("node", "role", "manager").filter(isDropped);
}

/** Each new leader asks before its role loop starts, which erases the former managers' addresses. */
export function isForceUnrecorded(tx: ReadTx, members: readonly RaftMember[]): boolean {
  const isNew = ({ id }: Node): boolean => !isFormerManager(theCluster(tx), id);
  return droppedManagers(tx, members).some(isNew);
}

export function recordForcedCluster(tx: WriteTx, founderId: NodeId, atMs: Instant): void {
  const cluster = theCluster(tx);
  if (cluster === undefined) return;
  const succession = nextSuccession(cluster, tx.all("node"), { founderId, atMs, isRestore: false });
  // This manager may have missed a removal.
  tx.update("cluster", { ...withWaitingTokens(cluster, atMs), succession });
  for (const login of [...tx.all("access")]) tx.update("access", { ...login, waits: true });
}

export function withWaitingTokens(cluster: Cluster, now: Instant): Cluster {
  const valid = cluster.uiTokens?.filter(({ expiresMs }) => expiresMs > now);
  return valid ? { ...cluster, uiTokens: valid.map((one) => ({ ...one, waits: true })) } : cluster;
}

export function isFormerManager(cluster: Cluster | undefined, nodeId: NodeId): boolean {
  return cluster?.succession?.former.some((one) => one.nodeId === nodeId) ?? false;
}

/** For a node that has joined this cluster, and so has given up the old one's state. */
export function forgetFormerManager(tx: WriteTx, nodeId: NodeId): void {
  const cluster = theCluster(tx);
  if (cluster?.succession === undefined || !isFormerManager(cluster, nodeId)) return;
  const former = cluster.succession.former.filter((one) => one.nodeId !== nodeId);
  tx.update("cluster", { ...cluster, succession: { ...cluster.succession, former } });
}
