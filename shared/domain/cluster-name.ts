/** The name that people give a cluster. It is a label, because Swarm's spec must be "default". */
import type { SwarmSpec } from "./spec.ts";
import { CLUSTER_NAME } from "./swarm-spec.ts";

export const NAME_LABEL = "skep.name";
export const NAME_RULE = "1 to 64 letters, digits, spaces, dots, dashes or underscores";

export function isClusterName(text: string): boolean {
  return /^[\p{L}\p{N}][\p{L}\p{M}\p{N} ._-]{0,63}$/u.test(text);
}

/** Returns "default" if the cluster has no name, or if an API client stored an invalid one. */
export function clusterNameOf(spec: SwarmSpec | undefined): string {
  const name = spec?.Labels?.[NAME_LABEL] ?? "";
  return isClusterName(name) ? name : CLUSTER_NAME;
}
