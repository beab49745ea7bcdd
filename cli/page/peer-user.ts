import type { Socket } from "node:net";
import { endianness } from "node:os";
import { readOrEmpty } from "../../shared/node/optional-files.ts";

/** Once a process has closed its end, the kernel shows root as its user. */
const ESTABLISHED = "01";
/** Clients may reach IPv4 addresses through an IPv6 socket. */
const IPV4_IN_IPV6 =
  endianness() === "LE" ? "0000000000000000FFFF0000" : "00000000000000000000FFFF";

/** @returns undefined if the system does not say; "gone" if the other end is closed */
export function peerUser(
  socket: Socket,
  table: () => string = readTables,
): number | "gone" | undefined {
  if (socket.destroyed) return "gone";
  const { remoteAddress = "", remotePort = 0, localAddress = "", localPort = 0 } = socket;
  const own = hexOf(localAddress, localPort);
  const text = table();
  // Some sandboxes show a table without rows. The listener has one.
  if (!text.includes(own)) return undefined;
  // The peer's own row has both ends the other way round.
  const ends = `${hexOf(remoteAddress, remotePort)} ${own}`;
  const row = text
    .split("\n")
    .map((line) => line.trim().split(/\s+/))
    .find(
      ([, local = "", remote = "", state]) =>
        `${local} ${remote}`.replaceAll(IPV4_IN_IPV6, "") === ends && state === ESTABLISHED,
    );
  // sl, local, remote, state, queues, timer, retransmits, uid
  return row === undefined ? "gone" : Number(row[7]);
}

/** Empty where there are none, as in some sandboxes. */
function readTables(): string {
  return ["/proc/net/tcp", "/proc/net/tcp6"].map(readOrEmpty).join("");
}

/** As the kernel prints 127.0.0.1:80: `0100007F:0050`, on most machines. */
function hexOf(address: string, port: number): string {
  const bytes = address.split(".").map((byte) => Number(byte).toString(16).padStart(2, "0"));
  if (endianness() === "LE") bytes.reverse();
  return `${bytes.join("")}:${port.toString(16).padStart(4, "0")}`.toUpperCase();
}
