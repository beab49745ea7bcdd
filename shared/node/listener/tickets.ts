/**
 * A connection may begin with a ticket in place of a TLS hello. The caller has got the ticket in an
 * authorized call, and the handler of that call gets the connection.
 */
import { randomBytes } from "node:crypto";
import type { Socket } from "node:net";
import { TICKET_BYTES, TICKET_MARK } from "./first-record.ts";

export class Tickets {
  readonly #valid = new Map<string, (socket: Socket) => void>();

  /** Returns a ticket for one connection. It is void once the signal aborts. */
  issue(signal: AbortSignal, onConnection: (socket: Socket) => void): Buffer {
    const ticket = randomBytes(TICKET_BYTES).fill(TICKET_MARK, 0, 1);
    const id = ticket.toString("hex");
    if (!signal.aborted) this.#valid.set(id, onConnection);
    signal.addEventListener("abort", () => this.#valid.delete(id), { once: true });
    return ticket;
  }

  redeem(ticket: Buffer, socket: Socket): void {
    const id = ticket.toString("hex");
    const onConnection = this.#valid.get(id);
    this.#valid.delete(id);
    if (onConnection === undefined) socket.destroy();
    else onConnection(socket);
  }
}
