import type { Duplex } from "node:stream";

/** Calls `then` once the socket is closed. After an `await`, its "close" event may be over already. */
export function whenClosed(socket: Duplex, then: () => void): void {
  if (socket.destroyed) then();
  else socket.once("close", then);
}
