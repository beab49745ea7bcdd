/**
 * Stores the claims: the protected routes and the limited ports that services have left.
 *
 * They are one label of the cluster's spec, because every release keeps such a label, and so the
 * removal of a service raises no feature level. The API neither shows nor takes that label.
 */

import { type BindAddress, parseBindAddress } from "../../shared/domain/network/bind-address.ts";
import type { Cluster } from "../../shared/domain/objects.ts";
import type { SwarmSpec } from "../../shared/domain/spec.ts";
import { withLabels } from "../../shared/domain/specs/spec-labels.ts";
import { CLAIMS_LABEL } from "../../shared/domain/swarm-spec.ts";
import { cached } from "../../shared/util/cached.ts";
import { conform, list, object, string } from "../../shared/util/document.ts";
import { isSame } from "../../shared/util/is-same.ts";
import { onlyCluster, theCluster } from "../store/the-cluster.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";

export interface RouteClaim {
  /** A host, or a host and a path. */
  readonly place: string;
  /** The names of the labels that protected it. */
  readonly rules: readonly string[];
  readonly service: string;
  /** Empty unless the service was a team's. */
  readonly owner: string;
}

export interface PortClaim {
  /** Like `8081:8080/tcp`. */
  readonly mapping: string;
  readonly addresses: readonly BindAddress[];
  readonly service: string;
  /** Empty for a service of no stack. */
  readonly stack: string;
}

/** The oldest come first. */
export interface Claims {
  readonly routes: readonly RouteClaim[];
  readonly ports: readonly PortClaim[];
}

const NONE: Claims = { routes: [], ports: [] };
const STORED = object({
  routes: list(object({ place: string, rules: list(string), service: string, owner: string })),
  ports: list(object({ mapping: string, addresses: list(string), service: string, stack: string })),
});
const claimsBySpec: WeakMap<SwarmSpec, Claims> = new WeakMap();

export function claimsIn(tx: Pick<ReadTx, "all">): Claims {
  const spec = theCluster(tx)?.spec;
  const text = spec?.Labels?.[CLAIMS_LABEL];
  return spec && text ? cached(claimsBySpec, spec, () => parseClaims(text)) : NONE;
}

function parseClaims(text: string): Claims {
  try {
    const { routes = [], ports = [] } = conform(JSON.parse(text), STORED, CLAIMS_LABEL);
    return {
      routes: routes.map((one) => ({ place: "", rules: [], service: "", owner: "", ...one })),
      ports: ports.map(({ mapping = "", addresses = [], service = "", stack = "" }) => ({
        mapping,
        addresses: addresses.flatMap((one) => parseBindAddress(one) ?? []),
        service,
        stack,
      })),
    };
  } catch {
    // 0.6.0 lets a client give the label any value, which must not block every write of a service.
    return NONE;
  }
}

export function storeClaims(tx: WriteTx, claims: Claims): void {
  if (isSame(claims, claimsIn(tx))) return;
  const cluster = onlyCluster(tx);
  const text = isSame(claims, NONE) ? undefined : JSON.stringify(claims);
  tx.update("cluster", { ...cluster, spec: withLabels(cluster.spec, { [CLAIMS_LABEL]: text }) });
}

export function differsInClaimsOnly(cluster: Cluster, other: Cluster): boolean {
  const rest = (one: Cluster): Cluster => ({
    ...one,
    spec: withLabels(one.spec, { [CLAIMS_LABEL]: undefined }),
  });
  return isSame(rest(cluster), rest(other));
}
