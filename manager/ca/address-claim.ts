/**
 * Decides whether a node gets the address that it names. The first row that matches wins:
 *
 * | row | the node                                      | gets                                   |
 * |-----|-----------------------------------------------|----------------------------------------|
 * | A   | says that it has lost the address             | none, unless it is the only node       |
 * | B   | connects from the address, or has it already  | the address                            |
 * | C   | names the address of another network host     | none                                   |
 * | D   | names any other address, such as a router's   | the address                            |
 *
 * INVARIANT: a claim changes only the node that makes it. Nodes may therefore share an address:
 * behind one NAT, while DHCP swaps their addresses, or when a new machine follows a dead one.
 */

import { dataAddressOf, NO_ADDRESS } from "../../shared/domain/nodes/data-address.ts";
import { absenceOf } from "../../shared/domain/nodes/node-absence.ts";
import type { NodeReason } from "../../shared/domain/nodes/node-reason.ts";
import type { Node } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { bareHost } from "../../shared/util/host-port.ts";
import type { ReadTx } from "../store/types.ts";
import type { AddressClaim, NodeAddresses } from "./node-address.ts";

/** A worker that is down keeps its address for this long, which outlasts a reboot. */
export const KEPT_WHILE_DOWN_MS = 300_000;

export interface Claimant {
  /** Undefined for a node that joins. */
  readonly node: Node | undefined;
  readonly networkHost: string | undefined;
}

export interface SettledAddresses {
  readonly addresses: NodeAddresses;
  /** What is wrong with the node's address, or "". */
  readonly reason: string;
  /** The same as a value. */
  readonly fault?: NodeReason;
}

export function settleAddresses(
  tx: Pick<ReadTx, "all">,
  { node, networkHost }: Claimant,
  { source, isGone, ...addresses }: AddressClaim,
  now: Instant,
): SettledAddresses {
  const named = dataAddressOf({ status: addresses });
  const isKnown = node !== undefined && dataAddressOf(node) === named;
  if (isGone !== true && (source === undefined || isKnown)) return { addresses, reason: "" };
  const others = [...tx.all("node")].filter(({ id }) => id !== node?.id);
  if (isGone === true) {
    const reason = `advertise_addr: ${named} is gone from the node's devices: put it back, or run \`skep reconnect\` on the node`;
    const fault = { kind: "address-gone", address: named } as const;
    // Nobody sends to the only node, so a laptop that is offline still starts tasks.
    if (others.length === 0) return { addresses, reason, fault };
    // Over loopback, `addr` too is only the node's word.
    const addr = addresses.addr === named ? (node?.status.addr ?? "") : addresses.addr;
    return { addresses: { addr, dataAddr: NO_ADDRESS }, reason, fault };
  }
  const owner = others.find(
    (other) => other.description?.networkHost !== networkHost && owns(other, named, now),
  );
  if (owner === undefined) return { addresses, reason: "" };
  return {
    addresses: { addr: source ?? "", dataAddr: NO_ADDRESS },
    reason: `advertise_addr: ${named} is the address of node ${owner.id}: no node sends there`,
    fault: { kind: "address-taken" },
  };
}

/**
 * A worker owns only the address that it connects from. Otherwise a liar could name an address
 * early, and keep it from the node that gets it later.
 */
function owns(node: Node, address: string, now: Instant): boolean {
  const { status, manager, downSinceMs = now } = node;
  if (absenceOf(node) === "gone") return false;
  const isProven = status.dataAddr === undefined && status.addr === address;
  if (manager !== undefined) return isProven || bareHost(manager.addr) === address;
  return isProven && now - downSinceMs < KEPT_WHILE_DOWN_MS;
}
