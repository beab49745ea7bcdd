/**
 * Takes a node's address from its connection, as Swarm does, because the node can't forge that and
 * constraints rely on it. The node itself chooses its VXLAN address; a wrong one only cuts off its
 * own containers.
 */
import { refuse, show } from "../../shared/util/document.ts";
import { type IpAddress, isLoopback, parseIpAddress } from "../../shared/util/ip.ts";

export interface NodeAddresses {
  readonly addr: string;
  readonly dataAddr?: string;
}

/** What a node says of its address. address-claim.ts decides on it. */
export interface AddressClaim extends NodeAddresses {
  /** Where its connection comes from, if that is not the address that it names. */
  readonly source?: string;
  /** The node says that it has lost the address. */
  readonly isGone?: boolean;
}

/**
 * @param text the address that the node names, or ""
 * @param peer HOST:PORT of its connection
 */
export function nodeAddresses(text: string, peer: string): AddressClaim {
  const named = text === "" ? undefined : parseIpAddress(text);
  if (text !== "" && named === undefined) {
    refuse("advertise_addr", `${show(text)}: expected the IP address of a host`);
  }
  const seen = addressOf(peer);
  if (named === undefined || named === seen) return { addr: seen ?? "" };
  // Several nodes on the manager's machine may have an address each.
  if (seen === undefined || isLoopback(seen)) return { addr: named, source: seen ?? "" };
  if (isLoopback(named)) {
    refuse("advertise_addr", `${named}: expected an address that other nodes reach, as ${seen}`);
  }
  return { addr: seen, dataAddr: named, source: seen };
}

/** Accepts `10.0.0.1:4711`, `[::1]:4711` and "unknown". */
function addressOf(peer: string): IpAddress | undefined {
  const match = /^\[(.*)\]:\d+$|^(.*):\d+$/.exec(peer);
  return parseIpAddress(match?.[1] ?? match?.[2] ?? peer);
}
