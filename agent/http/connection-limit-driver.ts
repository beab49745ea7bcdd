/** Limits how many unauthenticated connections one address may hold at a listener. */
import type { Server, Socket } from "node:net";
import { formatIp, networkOf, parseIp } from "../../shared/util/ip.ts";

/** IPv6 clients are counted by prefix, because one client usually owns a whole /64. */
const IPV6_SITE_BITS = 64;

/** Returns a function that stops counting a connection, for example after its handshake. */
export function limitConnections(
  server: Pick<Server, "prependListener">,
  perAddress: number,
): (socket: Socket) => void {
  const held = new Map<string, Set<string>>();
  const release = (origin: string, peer: string): void => {
    const peers = held.get(origin);
    peers?.delete(peer);
    if (peers?.size === 0) held.delete(origin);
  };
  // This listener runs first, so that the server's own listeners ignore a refused connection.
  server.prependListener("connection", (socket: Socket) => {
    const { remoteAddress = "", remotePort } = socket;
    const origin = originOf(remoteAddress);
    const peers = held.get(origin) ?? new Set();
    if (peers.size >= perAddress) {
      socket.destroy();
      return;
    }
    const peer = `${remoteAddress} ${remotePort}`;
    held.set(origin, peers.add(peer));
    socket.once("close", () => release(origin, peer));
  });
  return ({ remoteAddress = "", remotePort }) =>
    release(originOf(remoteAddress), `${remoteAddress} ${remotePort}`);
}

function originOf(address: string): string {
  const ip = parseIp(address);
  if (ip === undefined || ip.width === 32) return address;
  return formatIp(networkOf({ ...ip, prefix: IPV6_SITE_BITS }));
}
