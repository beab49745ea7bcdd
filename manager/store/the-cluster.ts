/** Finds the cluster's own object, of which the store has at most one. */
import type { Cluster } from "../../shared/domain/objects.ts";
import { refuse } from "../../shared/util/document.ts";
import type { ReadTx } from "./types.ts";

export function theCluster(tx: Pick<ReadTx, "all">): Cluster | undefined {
  for (const cluster of tx.all("cluster")) return cluster;
  return undefined;
}

export function onlyCluster(tx: ReadTx): Cluster {
  return theCluster(tx) ?? refuse("", "cluster default not found", "NOT_FOUND");
}
