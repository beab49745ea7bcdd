/**
 * Finds the sockets that are connected to lost tasks. The rules (plan-lost.ts) reset a connection
 * at its next packet, but a client that waits for an answer sends none, and one that retransmits
 * doubles its pause each time. Only conntrack knows where a virtual address has led a socket.
 */

import { isLoopback, parseIpAddress } from "../../../../shared/util/ip.ts";
import type { NetworkMember } from "../../model.ts";
import type { Topology } from "../topology.ts";
import { addressesOf } from "./plan-lost.ts";

const ENTRY = /\btcp .*? src=(\S+) dst=(\S+) sport=(\d+) dport=(\d+) .*?src=(\S+)/g;

const hostOf = (ip: string): string => (ip.includes(":") ? `[${ip}]` : ip);
const endpoint = (ip: string, port = ""): string => `${hostOf(ip)}:${port}`;

/** Leaves out an address that has a new holder, or whose node is back. */
export function stillRefused(
  tasks: readonly NetworkMember[],
  inForce: Topology,
): ReadonlySet<string> {
  const refused = new Set(inForce.lost);
  return new Set(tasks.flatMap(addressesOf).filter((address) => refused.has(address)));
}

/**
 * Returns a condition of `ss` for the sockets whose peer is a lost address. A server has one for
 * each connection of a lost client, and would keep that client's locks until TCP gives up. No NAT
 * changes a task's source address on an overlay, so this needs no conntrack.
 */
export function socketsWith(lost: ReadonlySet<string>): readonly string[] {
  return [...lost].map((address) => `dst ${hostOf(address)}`);
}

/**
 * Returns a condition of `ss` for each socket whose conntrack entries all lead to a lost address.
 * A socket that uses a port again has a stale entry beside its own (plan-renewal.ts).
 * @param onHost the host's result, for the connections of a container that the host has balanced
 */
export function socketsTo(
  lost: ReadonlySet<string | undefined>,
  entries: string,
  onHost: ReadonlySet<string>,
): readonly string[] {
  const isLost = new Map<string, boolean>();
  for (const [, src = "", dst = "", sport, dport, end = ""] of entries.matchAll(ENTRY)) {
    const [client, server, task] = [src, dst, end].map(parseIpAddress);
    if (client === undefined || server === undefined) continue;
    const socket = `( src ${endpoint(client, sport)} and dst ${endpoint(server, dport)} )`;
    // A container's loopback addresses are not the host's.
    const leadsThere = lost.has(task) || (onHost.has(socket) && !isLoopback(client));
    isLost.set(socket, leadsThere && isLost.get(socket) !== false);
  }
  return [...isLost.keys()].filter((socket) => isLost.get(socket));
}
