/** Reads from the store what decides whether containers' traffic crosses the internet unencrypted. */
import { type ClusterLinks, plainNetworksAmong } from "../../shared/domain/network/public-links.ts";
import { dataAddressOf, lacksAddress } from "../../shared/domain/nodes/data-address.ts";
import { absenceOf } from "../../shared/domain/nodes/node-absence.ts";
import type { Node } from "../../shared/domain/objects.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { ReadTx } from "../store/types.ts";

export function clusterLinksIn(tx: ReadTx, among: Iterable<Node> = tx.all("node")): ClusterLinks {
  const nodes = [...among].filter((node) => mayHaveOverlays(node) && !lacksAddress(node));
  const isGone = (node: Node): boolean => absenceOf(node) === "gone";
  return {
    spec: theCluster(tx)?.spec ?? {},
    plainNetworks: plainNetworksAmong([...tx.all("network")].map(({ spec }) => spec)),
    addresses: nodes.filter((node) => !isGone(node)).map(dataAddressOf),
    formerAddresses: nodes.filter(isGone).map(dataAddressOf),
  };
}

/** A node that has yet to describe its machine counts, so that two joins at once see each other. */
function mayHaveOverlays({ description }: Node): boolean {
  if (description === undefined || description.os === "") return true;
  return description.runtime !== "process" && Boolean(description.networkHost);
}
