/**
 * Asks a container whether it still has our table, for a thirtieth of the CPU time that a start of
 * nft takes. The table answers an empty datagram to the discard port with "protocol unreachable"
 * (plan-virtual.ts). Without the table, the kernel says "port unreachable", or nothing.
 */
import { createSocket } from "../../../../shared/node/owned/dgram.ts";
import { PROBE_PORT } from "./plan-virtual.ts";

/** The kernel answers at once, unless it has to ask for a hardware address first. */
const ANSWER_MS = 250;
/** One lost datagram is no fault. */
const REPEAT_MS = 500;

/** "forbidden": the sender's own firewall has refused the datagram. */
export type TableAnswer = "answered" | "unanswered" | "forbidden";

/** Returns true if our table answers. Never rejects: nft decides in every other case. */
export async function probeTable(address: string): Promise<boolean> {
  return (await askTable(address, ANSWER_MS)) === "answered";
}

export function askTable(address: string, timeoutMs: number): Promise<TableAnswer> {
  return new Promise((resolve) => {
    const socket = createSocket("udp4");
    let isOpen = true;
    let repeat: NodeJS.Timeout | undefined;
    const finish = (error?: NodeJS.ErrnoException): void => {
      if (isOpen) socket.close();
      isOpen = false;
      clearTimeout(timer);
      clearInterval(repeat);
      if (error?.code === "EPERM") resolve("forbidden");
      else resolve(error?.code === "ENOPROTOOPT" ? "answered" : "unanswered");
    };
    const timer = setTimeout(finish, timeoutMs);
    const send = (): void => socket.send("", (error) => error && finish(error));
    socket.on("error", finish);
    // Only a connected socket hears of ICMP errors.
    socket.once("connect", () => {
      repeat = setInterval(send, REPEAT_MS);
      send();
    });
    socket.connect(PROBE_PORT, address);
  });
}
