/** A TCP connection before its TLS handshake. A silent peer costs little. */
import type { Socket } from "node:net";
import { checkFirstRecord } from "./first-record.ts";
import { originOf, type PeerAddress } from "./peer-address.ts";

const HELLO_TIMEOUT_MS = 5_000;
/**
 * Long, because waiting is cheap and a rejected client starts again: a thousand agents that connect
 * at once would never get in.
 */
const TURN_TIMEOUT_MS = 30_000;
/** Each piece costs a wake-up. */
const MAX_PIECES = 16;

export class Arrival {
  readonly from: PeerAddress;
  readonly origin: string;
  readonly #socket: Socket;
  readonly #onHello: () => void;
  readonly #onTicket: (ticket: Buffer) => void;
  #timer: NodeJS.Timeout;
  #pieces = 0;
  #hello: Buffer = Buffer.alloc(0);

  constructor(
    socket: Socket,
    from: PeerAddress,
    onHello: () => void,
    onTicket: (ticket: Buffer) => void,
  ) {
    this.#socket = socket;
    this.from = from;
    this.origin = originOf(from);
    this.#onHello = onHello;
    this.#onTicket = onTicket;
    this.#timer = setTimeout(this.end, HELLO_TIMEOUT_MS);
    socket.on("data", this.#onData);
    socket.on("end", this.end);
    socket.once("close", () => clearTimeout(this.#timer));
  }

  /** Returns the socket with the hello unread. */
  release(): Socket {
    this.#stopReading();
    this.#socket.unshift(this.#hello);
    return this.#socket;
  }

  #stopReading(): void {
    clearTimeout(this.#timer);
    this.#socket.off("data", this.#onData);
    this.#socket.off("end", this.end);
    this.#socket.pause();
  }

  readonly end = (): void => {
    this.#socket.destroy();
  };

  readonly #onData = (chunk: Buffer): void => {
    this.#pieces++;
    this.#hello = this.#pieces === 1 ? chunk : Buffer.concat([this.#hello, chunk]);
    const progress = checkFirstRecord(this.#hello);
    if (progress === "whole") {
      clearTimeout(this.#timer);
      this.#timer = setTimeout(this.end, TURN_TIMEOUT_MS);
      this.#onHello();
    } else if (progress === "ticket") {
      this.#stopReading();
      this.#onTicket(this.#hello);
    } else if (progress === "wrong" || this.#pieces >= MAX_PIECES) this.end();
  };
}
