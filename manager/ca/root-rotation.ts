/**
 * Plans a rotation of the root CA. All state is in `rootCa.rotation`, so that any leader can
 * continue. The first table has one row per node:
 *
 * | row | reports     | told | node is | action                                               |
 * |-----|-------------|------|---------|------------------------------------------------------|
 * | A   | the next    |      |         | none: it has renewed                                 |
 * | B   | another, or | no   |         | tell it to renew, with the next batch                |
 * | C   | none        | yes  | up      | wait: it renews and reports                          |
 * | D   |             | yes  | down    | wait until it comes back or is removed               |
 *
 * | row | all nodes | action                              |
 * |-----|-----------|-------------------------------------|
 * | E   | in A      | end: the next root becomes the root |
 * | F   | else      | none                                |
 *
 * Nodes up to the id `askedUpTo` were told; a list would make each batch's write large. A node that
 * joins below that id already has a new certificate.
 */

import type { Node, RootCa, RootRotation } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId } from "../../shared/util/ids.ts";

/** As in Swarm. */
export const BATCH_SIZE = 30;
export const BATCH_MS = 3_000;

export type RotatingNode = Pick<Node, "id" | "status"> & {
  readonly description?: Pick<NonNullable<Node["description"]>, "tls">;
};

export interface RotationView {
  readonly rotation: RootRotation | undefined;
  readonly nodes: Iterable<RotatingNode>;
}

export type RotationAction =
  | { readonly kind: "ask"; readonly upTo: NodeId; readonly count: number }
  | { readonly kind: "end" };

interface RotationWait {
  readonly nodeId: NodeId;
  readonly why: "batch" | "renewal" | "down";
}

export interface RotationPlan {
  readonly action: RotationAction | undefined;
  /** Nodes without a certificate of the new root, sorted by id. */
  readonly waitingOn: readonly RotationWait[];
  readonly wakeAt: Instant | null;
}

export function planRotation({ rotation, nodes }: RotationView, now: Instant): RotationPlan {
  if (rotation === undefined) return { action: undefined, waitingOn: [], wakeAt: null };
  const waitingOn: RotationWait[] = [];
  const untold: NodeId[] = [];
  for (const node of [...nodes].sort((a, b) => (a.id < b.id ? -1 : 1))) {
    if (usesNewRoot(node, rotation)) continue;
    const told = isAskedToRenew(node.id, rotation);
    if (!told) untold.push(node.id);
    const why = !told ? "batch" : node.status.state === "down" ? "down" : "renewal";
    waitingOn.push({ nodeId: node.id, why });
  }
  if (waitingOn.length === 0) return { action: { kind: "end" }, waitingOn, wakeAt: null };
  const batch = untold.slice(0, BATCH_SIZE);
  const upTo = batch.at(-1);
  if (upTo === undefined) return { action: undefined, waitingOn, wakeAt: null };
  // At most one interval, because the previous leader's clock may differ.
  const dueAt = Math.min(rotation.askedMs + BATCH_MS, now + BATCH_MS);
  if (rotation.askedUpTo !== "" && now < dueAt) {
    return { action: undefined, waitingOn, wakeAt: dueAt };
  }
  const wakeAt = untold.length > batch.length ? now + BATCH_MS : null;
  return { action: { kind: "ask", upTo, count: batch.length }, waitingOn, wakeAt };
}

export function mustRenew(node: RotatingNode, { rotation }: RootCa): boolean {
  return (
    rotation !== undefined && isAskedToRenew(node.id, rotation) && !usesNewRoot(node, rotation)
  );
}

function isAskedToRenew(id: NodeId, rotation: RootRotation): boolean {
  return id <= rotation.askedUpTo;
}

/** What the node reports counts, not what was issued. */
function usesNewRoot({ description }: RotatingNode, rotation: RootRotation): boolean {
  if (description === undefined) return false;
  const { certIssuerSubject, certIssuerPublicKey } = description.tls;
  return (
    certIssuerPublicKey.toBase64() === rotation.issuerPublicKey &&
    certIssuerSubject.toBase64() === rotation.issuerSubject
  );
}

export function signingRoot({ certPem, keyPem, rotation }: RootCa): {
  readonly certPem: string;
  readonly keyPem: string;
  readonly chainPem: string;
} {
  if (rotation === undefined) return { certPem, keyPem, chainPem: "" };
  const { certPem: next, keyPem: nextKey, crossSignedPem } = rotation;
  return { certPem: next, keyPem: nextKey, chainPem: crossSignedPem };
}

/** The newest comes last: nodes recognize the end of a rotation by it. */
export function trustedRoots({ certPem, rotation }: RootCa): string {
  return rotation === undefined || rotation.certPem === certPem
    ? certPem
    : `${certPem}${rotation.certPem}`;
}

export interface NextTokens {
  readonly joinTokenWorker: string;
  readonly joinTokenManager: string;
  readonly certDigest: string;
}

export function endRotation(ca: RootCa, tokens: NextTokens): RootCa {
  const { rotation, ...rest } = ca;
  if (rotation === undefined) return ca;
  const { certPem, keyPem } = rotation;
  return { ...rest, ...tokens, certPem, keyPem };
}
