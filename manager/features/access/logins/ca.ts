/**
 * Stores the logins' CA with the first login or port. An action can't wait for a signature, so its
 * route makes the CA and sends it along with the client's document.
 */

import { jsonBytes } from "../../../../shared/domain/api/json-bytes.ts";
import type { Cluster } from "../../../../shared/domain/objects.ts";
import { DEFAULT_AUDIT_KEEP_MS } from "../../../../shared/features/audit/api.ts";
import { createAccessCa } from "../../../../shared/node/access-ca.ts";
import type { KeyPair } from "../../../../shared/node/tls-keys.ts";
import { refuse } from "../../../../shared/util/document.ts";
import type { ApiRequest } from "../../../api/route.ts";
import { onlyCluster } from "../../../store/the-cluster.ts";
import type { WriteTx } from "../../../store/types.ts";

export interface WithCa {
  readonly given: unknown;
  /** A new CA, for a cluster that has none. */
  readonly ca: KeyPair;
}

export async function withCa(given: unknown, { now }: ApiRequest): Promise<Uint8Array> {
  return jsonBytes({ given, ca: await createAccessCa(now) } satisfies WithCa);
}

/** Gives the cluster its CA and turns its audit on, unless it has them. */
export function beginTeams(tx: WriteTx, ca: KeyPair, change: Partial<Cluster> = {}): void {
  const cluster = onlyCluster(tx);
  const { accessCa = ca, auditKeepMs = DEFAULT_AUDIT_KEEP_MS } = cluster;
  const isBegun = accessCa !== ca && cluster.auditKeepMs !== undefined;
  if (isBegun && Object.keys(change).length === 0) return;
  tx.update("cluster", { ...cluster, accessCa, auditKeepMs, ...change });
}

export function caOf({ accessCa }: Cluster): KeyPair {
  return accessCa ?? refuse("", "the cluster has no logins", "FAILED_PRECONDITION");
}
