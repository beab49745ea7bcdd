/** Looks up the sites and the edges. Routes and certificates both start from them. */

import { isEdge } from "../../shared/domain/nodes/edge-nodes.ts";
import type { Node, Service } from "../../shared/domain/objects.ts";
import { isStopped } from "../../shared/domain/specs/stopped.ts";
import { EVERY_SITE } from "./schema.ts";
import type { ReadTx } from "./types.ts";

/** Returns the services with routes, also those whose held update removes them. */
export function sitesIn(tx: Pick<ReadTx, "by">): readonly Service[] {
  return tx.by("service", "httpPlace", EVERY_SITE);
}

/** Returns the sites that a broken edge would harm, which are those that nobody has stopped. */
export function wantedSitesIn(tx: Pick<ReadTx, "by">): readonly Service[] {
  return sitesIn(tx).filter((site) => !isStopped(site));
}

export function edgesIn(tx: Pick<ReadTx, "all">): readonly Node[] {
  return [...tx.all("node")].filter(isEdge);
}

/** Returns the edges if there are wanted sites and all edges are down, and else none. */
export function lostEdgesIn(tx: Pick<ReadTx, "all" | "by">): readonly Node[] {
  const edges = wantedSitesIn(tx).length > 0 ? edgesIn(tx) : [];
  return edges.every(({ status }) => status.state === "down") ? edges : [];
}
