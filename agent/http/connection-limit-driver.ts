/** Limits how many unauthenticated connections one address may hold at a listener. */
import type { Server, Socket } from "node:net";
import { originOf } from "../../shared/node/listener/peer-address.ts";
import { deleteFrom } from "../../shared/util/delete-from.ts";

/** Returns a function that stops counting a connection, for example after its handshake. */
export function limitConnections(
  server: Pick<Server, "prependListener">,
  perAddress: number,
): (socket: Socket) => void {
  const held = new Map<string, Set<string>>();
  // This listener runs first, so that the server's own listeners ignore a refused connection.
  server.prependListener("connection", (socket: Socket) => {
    const { remoteAddress = "", remotePort } = socket;
    const origin = originOf({ host: remoteAddress });
    const peers = held.get(origin) ?? new Set();
    if (peers.size >= perAddress) {
      socket.destroy();
      return;
    }
    const peer = `${remoteAddress} ${remotePort}`;
    held.set(origin, peers.add(peer));
    socket.once("close", () => deleteFrom(held, origin, peer));
  });
  return ({ remoteAddress = "", remotePort }) =>
    deleteFrom(held, originOf({ host: remoteAddress }), `${remoteAddress} ${remotePort}`);
}
