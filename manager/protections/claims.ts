/** Stores the claims: the protected routes and the limited ports that services have left. */

import type { Claims, Cluster } from "../../shared/domain/objects.ts";
import { isSame } from "../../shared/util/is-same.ts";
import { onlyCluster, theCluster } from "../store/the-cluster.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";

const NONE: Claims = { routes: [], ports: [] };

export function claimsIn(tx: Pick<ReadTx, "all">): Claims {
  return theCluster(tx)?.claims ?? NONE;
}

export function storeClaims(tx: WriteTx, claims: Claims): void {
  if (isSame(claims, claimsIn(tx))) return;
  const { claims: _, ...cluster } = onlyCluster(tx);
  tx.update("cluster", isSame(claims, NONE) ? cluster : { ...cluster, claims });
}

export function differsInClaimsOnly(cluster: Cluster, other: Cluster): boolean {
  return isSame({ ...cluster, claims: undefined }, { ...other, claims: undefined });
}
