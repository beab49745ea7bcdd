/**
 * Settles disputes over host names and keys: the first node to have one keeps it. Otherwise a node
 * could attract another's pinned tasks or packets. Machines may still share a name, as in Swarm.
 */

import { parseWireguardKey } from "../../shared/domain/network/values.ts";
import { dataAddressOf } from "../../shared/domain/nodes/data-address.ts";
import type { NodeReason } from "../../shared/domain/nodes/node-reason.ts";
import type { Node, NodeDescription } from "../../shared/domain/objects.ts";
import type { NodeAddresses } from "../ca/node-address.ts";
import type { ReadTx } from "../store/types.ts";
import { networksAround } from "./data-addresses.ts";

export interface Claimed {
  readonly description: NodeDescription;
  readonly addresses?: NodeAddresses;
}

export interface SettledClaims {
  readonly description: NodeDescription;
  /** Why that differs from the node's own description, or "". */
  readonly contested: string;
  readonly fault?: NodeReason;
}

export function settle(
  tx: Pick<ReadTx, "by" | "all">,
  node: Node,
  { description: told, addresses = node.status }: Claimed,
): SettledClaims {
  const reasons: string[] = [];
  let description = told;
  const known = node.description?.hostname ?? "";
  const { hostname } = told;
  if (known !== "" && hostname !== known) {
    const owner = tx.by("node", "name", hostname).find(({ id }) => id !== node.id);
    if (owner !== undefined) {
      description = { ...description, hostname: known };
      reasons.push(`hostname: ${hostname} is the name of node ${owner.id}`);
    }
  }
  const keyOwner = ownerOfKeys(tx, node, told);
  if (keyOwner !== undefined) {
    description = withoutKeys(description);
    reasons.push(`wireguard_public_key: it is a key of node ${keyOwner.id}`);
  }
  const address = dataAddressOf({ status: addresses });
  const networks = networksAround(address, tx.all("network"));
  for (const network of networks) {
    const name = network.spec.Name ?? network.id;
    reasons.push(`advertise_addr: ${address} is within network ${name}: no node sends there`);
  }
  const fault = networks.length > 0 && ({ fault: { kind: "address-taken" } } as const);
  return { description, contested: reasons.join("; "), ...fault };
}

function withoutKeys({
  wireguardPublicKey: _,
  wireguardPort: __,
  wireguardNextPublicKey: ___,
  wireguardNextPort: ____,
  ...rest
}: NodeDescription): NodeDescription {
  return rest;
}

/** Agents of one network host share its keys. */
function ownerOfKeys(
  tx: Pick<ReadTx, "by">,
  node: Node,
  { wireguardPublicKey, wireguardNextPublicKey, networkHost }: NodeDescription,
): Node | undefined {
  for (const bytes of [wireguardPublicKey, wireguardNextPublicKey]) {
    const key = bytes && parseWireguardKey(bytes);
    if (key === undefined) continue;
    const owner = tx
      .by("node", "wireguardKey", key)
      .find(({ id, description }) => id !== node.id && description?.networkHost !== networkHost);
    if (owner !== undefined) return owner;
  }
  return undefined;
}
