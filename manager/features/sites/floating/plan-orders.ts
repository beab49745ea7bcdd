/** Decides which edges take part in holding the floating addresses, and what each is told. */

import { dataAddressOf } from "../../../../shared/domain/nodes/data-address.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type { Node } from "../../../../shared/domain/objects.ts";
import type { Rows } from "../../../../shared/domain/topic.ts";
import {
  type AddressesOrder,
  ORDER_KEY,
} from "../../../../shared/features/sites/floating/addresses-topic.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import { type IpAddress, parseIpAddress } from "../../../../shared/util/ip.ts";
import { edgesIn } from "../../../store/sites.ts";
import { theCluster } from "../../../store/the-cluster.ts";
import type { ReadTx } from "../../../store/types.ts";

export type Candidate =
  | { readonly node: Node; readonly address: IpAddress }
  | { readonly node: Node; readonly problem: string };

/** An edge that is down takes part too, so that it finds its peers when it returns. */
export function candidatesIn(tx: Pick<ReadTx, "all">): readonly Candidate[] {
  const edges = edgesIn(tx).toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const hasIpv4 = edges.some((node) => addressOf(node)?.includes(".") === true);
  return edges.map((node) => {
    const address = addressOf(node);
    if (address === undefined) return { node, problem: "the managers know no address of it" };
    // VRRP has one family, and edges that don't hear each other would all take the address.
    if (hasIpv4 && address.includes(":")) {
      return { node, problem: "it advertises an IPv6 address, and other edges an IPv4 address" };
    }
    const first = edges.find((other) => addressOf(other) === address) ?? node;
    if (first === node) return { node, address };
    return { node, problem: `it has the same address as the edge ${hostnameOf(first)}` };
  });
}

const addressOf = (node: Node): IpAddress | undefined => parseIpAddress(dataAddressOf(node));

export function planOrders(tx: Pick<ReadTx, "all">): ReadonlyMap<NodeId, Rows<AddressesOrder>> {
  const addresses = theCluster(tx)?.floatingAddresses ?? [];
  if (addresses.length === 0) return new Map();
  const able = candidatesIn(tx).filter((one) => "address" in one);
  const edges = able.map(({ address }) => address);
  return new Map(
    able.map(({ node, address: own }) => {
      const isDrained = node.spec.Availability === "drain";
      return [node.id, new Map([[ORDER_KEY, { addresses, edges, own, isDrained }]])];
    }),
  );
}
