/** Tracks the nodes from which tasks accept connections to their routed ports. */

import { isEdge } from "../../shared/domain/nodes/edge-nodes.ts";
import type { Node } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId } from "../../shared/util/ids.ts";

/** A former edge serves on while load balancers take it out, so it stays admitted this long. */
export const FORMER_EDGE_MS = 30_000;
const MAX_INHERITED = 8;

export class AdmittedEdges {
  readonly #nodes = new Set<NodeId>();
  /** When each former edge loses its admission, and then its routes. A sweep sets a missing time. */
  readonly #former = new Map<NodeId, Instant | undefined>();

  has(id: NodeId): boolean {
    return this.#nodes.has(id);
  }

  /** True if the node may have connections to routed ports. */
  mayServe(id: NodeId): boolean {
    return this.#nodes.has(id) || this.#former.has(id);
  }

  /** A new leader lets the few nodes whose specs have just changed finish requests, unadmitted. */
  inherit(nodes: Iterable<Node>, now: Instant): void {
    const recent = [...nodes].filter(({ meta }) => now - meta.updatedMs < 2 * FORMER_EDGE_MS);
    recent.sort((a, b) => (b.specSince ?? 0) - (a.specSince ?? 0));
    for (const { id } of recent.slice(0, MAX_INHERITED)) this.#former.set(id, undefined);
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

  /** Returns the nodes whose time is up. After its admission, an edge has as long for open requests. */
  sweep(now: Instant): readonly { readonly id: NodeId; readonly wasAdmitted: boolean }[] {
    const ended = [];
    for (const [id, endsAt = now + FORMER_EDGE_MS] of this.#former) {
      if (now < endsAt) this.#former.set(id, endsAt);
      else ended.push({ id, wasAdmitted: this.#nodes.delete(id) });
    }
    for (const { id, wasAdmitted } of ended) {
      if (wasAdmitted) this.#former.set(id, now + FORMER_EDGE_MS);
      else this.#former.delete(id);
    }
    return ended;
  }
}
