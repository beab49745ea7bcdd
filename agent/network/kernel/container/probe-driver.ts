/**
 * Asks a container whether it still has our table, for a thirtieth of the CPU time that a start of
 * nft takes. The table answers an empty datagram to the discard port with "protocol unreachable"
 * (plan-virtual.ts). Without the table, the kernel says "port unreachable", or nothing.
 */
import { createSocket } from "node:dgram";
import type { IpAddress } from "../../../../shared/util/ip.ts";
import { PROBE_PORT } from "./plan-virtual.ts";

/** The kernel answers at once, unless it has to ask for a hardware address first. */
const ANSWER_MS = 250;

/** Returns true if our table answers. Never rejects: nft decides in every other case. */
export function probeTable(address: IpAddress): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket("udp4");
    let isOpen = true;
    const finish = (error?: NodeJS.ErrnoException): void => {
      if (isOpen) socket.close();
      isOpen = false;
      clearTimeout(timer);
      resolve(error?.code === "ENOPROTOOPT");
    };
    const timer = setTimeout(finish, ANSWER_MS);
    socket.on("error", finish);
    // Only a connected socket hears of ICMP errors.
    socket.once("connect", () => socket.send(""));
    socket.connect(PROBE_PORT, address);
  });
}
