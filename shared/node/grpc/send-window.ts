/**
 * Keeps the bulk data that a server has sent ahead within the link's window. The clients' own
 * windows are always wide, so the answers to pings tell what has arrived.
 */
import type { Http2Session } from "node:http2";
import type { LinkSpeed } from "./link-speed.ts";

/** Node allows ten unanswered ones. */
const PINGS_A_WINDOW = 4;

export class SendWindow {
  readonly #session: Pick<Http2Session, "ping" | "destroyed">;
  readonly #speed: LinkSpeed;
  readonly #waiting = new Set<() => void>();
  #unconfirmedBytes = 0;
  #bytesSincePing = 0;
  #pings = 0;

  constructor(session: Pick<Http2Session, "ping" | "destroyed">, speed: LinkSpeed) {
    this.#speed = speed;
    this.#session = session;
  }

  get isFull(): boolean {
    return this.#unconfirmedBytes >= this.#speed.windowBytes;
  }

  /** Calls `wake` once, when the window has room again. */
  onRoom(wake: () => void): void {
    this.#waiting.add(wake);
  }

  /** Takes bytes that the socket has accepted. */
  count(bytes: number): void {
    this.#unconfirmedBytes += bytes;
    this.#bytesSincePing += bytes;
    this.#maybePing();
  }

  #maybePing(): void {
    const bytes = this.#bytesSincePing;
    if (bytes < this.#speed.windowBytes / PINGS_A_WINDOW) return;
    if (this.#pings === PINGS_A_WINDOW || this.#session.destroyed) return;
    this.#bytesSincePing = 0;
    this.#pings++;
    // A session that is closing refuses pings. Its last calls then go on without a limit.
    this.#session.ping(() => this.#confirm(bytes));
  }

  #confirm(bytes: number): void {
    this.#pings--;
    this.#unconfirmedBytes -= bytes;
    this.#speed.count(bytes);
    this.#maybePing();
    if (this.isFull) return;
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const wake of waiting) wake();
  }
}
