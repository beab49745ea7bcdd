/**
 * Connections without a call of somebody who has logged in. When there are too many, this closes
 * the oldest one of the address with the most, so that a flood cannot lock out other clients.
 */
import type { Socket } from "node:net";
import { formatHostPort } from "../../util/host-port.ts";
import { originOf, type PeerAddress, peerAddress } from "../listener/peer-address.ts";
import { SharedSlots } from "../listener/shared-slots.ts";

export class UnknownConnections {
  readonly #slots: SharedSlots<string>;
  readonly #sockets = new Map<string, Socket>();

  constructor(limit: number) {
    this.#slots = new SharedSlots(limit);
  }

  add(socket: Socket): void {
    const peer = peerOf(socket);
    this.#take(peer, socket);
    socket.once("close", () => this.#remove(peer));
  }

  /** @param socket may be the TLS socket of an added one */
  knows(socket: Socket): void {
    this.#remove(peerOf(socket));
  }

  /** The call has ended. Otherwise, a single login could keep all connections. */
  forgets(socket: Socket): void {
    if (!socket.destroyed) this.#take(peerOf(socket), socket);
  }

  #take(peer: PeerAddress, socket: Socket): void {
    this.#sockets.set(formatHostPort(peer), socket);
    const evicted = this.#slots.take(originOf(peer), formatHostPort(peer));
    this.#sockets.get(evicted ?? "")?.destroy();
  }

  #remove(peer: PeerAddress): void {
    this.#slots.giveBack(originOf(peer), formatHostPort(peer));
    this.#sockets.delete(formatHostPort(peer));
  }
}

function peerOf({ remoteAddress = "", remotePort = 0 }: Socket): PeerAddress {
  return peerAddress(remoteAddress, remotePort);
}
