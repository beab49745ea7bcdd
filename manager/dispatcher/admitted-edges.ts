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

  /** True if the node may have connections to routed ports. */
  mayServe(id: NodeId): boolean {
    return this.#nodes.has(id) || this.#former.has(id);
  }

  /**
   * A new leader can't tell whether a node that has just changed was an edge, as a demoted leader
   * was. Such a node is not admitted, but may finish its open requests.
   */
  inherit({ id, meta }: Node, now: Instant): void {
    if (now - meta.updatedMs < FORMER_EDGE_MS) this.#former.set(id, undefined);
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

  /** Returns the nodes that serve no longer. */
  sweep(now: Instant): readonly { readonly id: NodeId; readonly wasAdmitted: boolean }[] {
    const ended: NodeId[] = [];
    for (const [id, endsAt = now + FORMER_EDGE_MS] of this.#former) {
      if (now < endsAt) this.#former.set(id, endsAt);
      else ended.push(id);
    }
    for (const id of ended) this.#former.delete(id);
    return ended.map((id) => ({ id, wasAdmitted: this.#nodes.delete(id) }));
  }
}
