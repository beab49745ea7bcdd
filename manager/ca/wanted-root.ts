/** Whether a change of the swarm's spec asks for another root CA. */

import type { Cluster, RootCa, RootRotation } from "../../shared/domain/objects.ts";
import type { SwarmSpec } from "../../shared/domain/spec.ts";
import { refuse } from "../../shared/util/document.ts";

export type WantedRoot =
  | { readonly kind: "new" }
  | { readonly kind: "given"; readonly certPem: string; readonly keyPem: string };

/** Valid only while the root that signed it (`basis`) is still the cluster's. */
export interface PreparedRotation {
  readonly basis: string;
  /** Undefined when the wanted root is already the current or the next one. */
  readonly rotation: RootRotation | undefined;
}

/**
 * Undefined when the change asks for no new root. `ForceRotate` counts only when the spec changes
 * it.
 */
export function wantedRoot(cluster: Cluster, spec: SwarmSpec): WantedRoot | undefined {
  const { SigningCACert: certPem = "", SigningCAKey: keyPem = "" } = spec.CAConfig ?? {};
  const before = cluster.spec.CAConfig?.ForceRotate ?? 0;
  const given = certPem !== "";
  if (!given && (spec.CAConfig?.ForceRotate ?? before) === before) return undefined;
  if ((spec.CAConfig?.ExternalCAs ?? []).length > 0) {
    refuse("CAConfig.ExternalCAs", "external CAs are not supported: none can sign for a new root");
  }
  return given ? { kind: "given", certPem, keyPem } : { kind: "new" };
}

export function rotationBasis({ certPem, rotation }: RootCa): string {
  return `${certPem}${rotation?.certPem ?? ""}`;
}
