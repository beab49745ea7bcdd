/** Tracks the nodes from which tasks accept connections to their routed ports. */

import { isEdge } from "../../shared/domain/nodes/edge-nodes.ts";
import type { Node } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId } from "../../shared/util/ids.ts";

/** A former edge serves on while load balancers take it out, so it stays admitted this long. */
export const FORMER_EDGE_MS = 30_000;

export class AdmittedEdges {
  readonly #nodes = new Set<NodeId>();
  /** When each former edge loses its admission. The next sweep sets a missing time. */
  readonly #former = new Map<NodeId, Instant | undefined>();

  has(id: NodeId): boolean {
    return this.#nodes.has(id);
  }

  /** Returns true if the node is newly admitted. */
  put(id: NodeId, node: Node | undefined): boolean {
    const wasAdmitted = this.#nodes.has(id);
    if (node !== undefined && isEdge(node)) {
      this.#former.delete(id);
      this.#nodes.add(id);
      return !wasAdmitted;
    }
    if (wasAdmitted && !this.#former.has(id)) this.#former.set(id, undefined);
    return false;
  }

  /** Returns the nodes that are no longer admitted. */
  sweep(now: Instant): readonly NodeId[] {
    const ended: NodeId[] = [];
    for (const [id, endsAt = now + FORMER_EDGE_MS] of this.#former) {
      if (now < endsAt) this.#former.set(id, endsAt);
      else ended.push(id);
    }
    for (const id of ended) {
      this.#former.delete(id);
      this.#nodes.delete(id);
    }
    return ended;
  }
}
