/** Decides which nodes are edges. An edge gets the keys and the traffic of all sites. */

import { parseSwitch } from "../../util/typed-text.ts";
import type { Node } from "../objects.ts";
import { certifiedRole } from "./certified-role.ts";

/** A label of nodes: `on` makes a worker an edge, and `off` keeps a manager from being one. */
export const EDGE_LABEL = "skep.edge";

/**
 * Only the node's spec counts, which the operator writes. A node chooses its engine's labels
 * itself, so those must never earn it a key.
 */
export function isEdge(node: Pick<Node, "spec" | "role">): boolean {
  const label = node.spec.Labels?.[EDGE_LABEL];
  return label === "on" || (label !== "off" && certifiedRole(node) === "manager");
}

/** A mistyped `off` leaves a manager an edge, with all sites' keys. */
export function edgeLabelWarning(value: string): string | undefined {
  if (parseSwitch(value) !== undefined) return undefined;
  return `${EDGE_LABEL}=${value} is neither on nor off, so it has no effect: a manager is an edge, and a worker is not`;
}
