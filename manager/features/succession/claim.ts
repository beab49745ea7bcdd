/** A new cluster's statement that it has replaced the managers, signed with the root key. */
import { createPrivateKey, sign, verify, X509Certificate } from "node:crypto";
import { certifiedRole } from "../../../shared/domain/nodes/certified-role.ts";
import type { Successor } from "../../../shared/domain/nodes/manager-ipc.ts";
import { splitPem } from "../../../shared/node/split-pem.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { ClusterId, NodeId } from "../../../shared/util/ids.ts";
import { isRemoved } from "../../ca/issuance.ts";
import { trustedRoots } from "../../ca/root-rotation.ts";
import { theCluster } from "../../store/the-cluster.ts";
import type { ReadTx } from "../../store/types.ts";

export interface Claim extends Successor {
  readonly clusterId: ClusterId;
  readonly founderId: NodeId;
  /** Tells a claim that the new cluster has just made from one that old managers pass around. */
  readonly signedMs: Instant;
}

export interface SignedClaim {
  readonly claimJson?: Uint8Array | null;
  readonly signature?: Uint8Array | null;
}

/** No certificate begins like this, so neither signature can stand for the other. */
const PURPOSE = Buffer.from("skep succession\n");
const HASH = "sha256";
const ADDR = /^[\w.:[\]%-]{1,300}$/;

/** Returns this cluster's claim, or an empty one if it has replaced no managers. */
export function ownClaim(tx: ReadTx, addr: string, signedMs: Instant): SignedClaim {
  const cluster = theCluster(tx);
  if (cluster?.succession === undefined) return {};
  const { founderId, atMs, isRestore } = cluster.succession;
  const claim: Claim = { clusterId: cluster.id, founderId, atMs, isRestore, addr, signedMs };
  const claimJson = Buffer.from(JSON.stringify(claim));
  // During a rotation this is the old root, which all former managers know.
  const key = createPrivateKey(cluster.rootCa.keyPem);
  return { claimJson, signature: sign(HASH, Buffer.concat([PURPOSE, claimJson]), key) };
}

/** Undefined unless one of this cluster's roots has signed the claim. */
export function readClaim(tx: ReadTx, { claimJson, signature }: SignedClaim): Claim | undefined {
  const cluster = theCluster(tx);
  if (cluster === undefined || !claimJson?.length || !signature?.length) return undefined;
  const signed = Buffer.concat([PURPOSE, claimJson]);
  const isSigned = splitPem(trustedRoots(cluster.rootCa)).some((root) =>
    verify(HASH, signed, new X509Certificate(root).publicKey, signature),
  );
  const claim = isSigned ? parseClaim(claimJson) : undefined;
  return claim?.clusterId === cluster.id ? claim : undefined;
}

function parseClaim(json: Uint8Array): Claim | undefined {
  try {
    const claim = (JSON.parse(Buffer.from(json).toString()) ?? {}) as Claim;
    const { founderId, atMs, isRestore, addr, signedMs } = claim;
    const hasTimes = [atMs, signedMs].every((ms) => Number.isInteger(ms) && Math.abs(ms) < 8e15);
    const hasNames = typeof founderId === "string" && typeof addr === "string" && ADDR.test(addr);
    return hasTimes && hasNames && typeof isRestore === "boolean" ? claim : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** A removed or demoted manager still knows the root key, so its word must count for nothing. */
export function hasLostRights(tx: ReadTx, nodeId: NodeId): boolean {
  const node = tx.get("node", nodeId);
  return node === undefined ? isRemoved(theCluster(tx), nodeId) : certifiedRole(node) !== "manager";
}

/** True if the claim is of a cluster that has come after this one, and that may replace it. */
export function isOfSuccessor(tx: ReadTx, { founderId, atMs, isRestore }: Claim): boolean {
  if (atMs <= (theCluster(tx)?.succession?.atMs ?? 0) || hasLostRights(tx, founderId)) return false;
  // A restore makes a new node. The store forgets removed nodes, so any other founder must be known.
  return isRestore || tx.get("node", founderId) !== undefined;
}
