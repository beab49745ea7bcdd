/**
 * Lets a caller send megabytes ahead on a connection that carries bulk data. HTTP/2's 64 KB allow
 * 3 MB/s at a distance of 20 ms, and make both ends wake up for every 32 KB.
 *
 * The connection's window follows the link's speed. A call's window limits what waits for a slow
 * reader.
 */
import type { ServerHttp2Session, ServerHttp2Stream } from "node:http2";
import { clampWindow, LinkSpeed, MIN_WINDOW_BYTES } from "./link-speed.ts";
import type { UnreadMemory } from "./unread-memory.ts";

const SHARED_BYTES = 8 << 20;

/** All calls of a connection have the same window, so it narrows as their number grows. */
export function windowFor(calls: number): number {
  // Powers of two make changes rare.
  return clampWindow(2 ** Math.floor(Math.log2(SHARED_BYTES / calls)));
}

export class WideWindow {
  readonly #session: ServerHttp2Session;
  readonly #unread: UnreadMemory;
  readonly #onTooMuch: () => void;
  readonly #calls = new Set<ServerHttp2Stream>();
  readonly #speed = new LinkSpeed();
  #connectionBytes = MIN_WINDOW_BYTES;
  /** Each call's window; undefined until `widen`. */
  #bytes: number | undefined;
  #isChanging = false;

  constructor(session: ServerHttp2Session, unread: UnreadMemory, onTooMuch: () => void) {
    this.#session = session;
    this.#unread = unread;
    this.#onTooMuch = onTooMuch;
  }

  /** Takes each call of the connection, also one that is refused. */
  add(call: ServerHttp2Stream): void {
    this.#calls.add(call);
    call.once("close", () => {
      this.#calls.delete(call);
      this.#fit();
    });
    if (this.#bytes === undefined) return;
    this.#watch(call);
    this.#fit();
  }

  readonly widen = (): void => {
    if (this.#bytes !== undefined || this.#session.destroyed) return;
    this.#bytes = MIN_WINDOW_BYTES;
    for (const call of this.#calls) this.#watch(call);
    this.#fit();
  };

  #watch(call: ServerHttp2Stream): void {
    this.#unread.watch(call, { onArrival: this.#onArrival, onTooMuch: this.#onTooMuch });
  }

  readonly #onArrival = (bytes: number): void => {
    this.#speed.count(bytes);
    const { windowBytes } = this.#speed;
    if (windowBytes === this.#connectionBytes || this.#session.destroyed) return;
    this.#connectionBytes = windowBytes;
    this.#session.setLocalWindowSize(windowBytes);
  };

  /** Makes one change at a time, because Node ends a session that has ten unanswered ones. */
  #fit(): void {
    if (this.#bytes === undefined || this.#isChanging || this.#session.destroyed) return;
    const initialWindowSize = windowFor(this.#calls.size);
    if (initialWindowSize === this.#bytes) return;
    this.#bytes = initialWindowSize;
    this.#isChanging = true;
    this.#session.settings({ initialWindowSize }, () => {
      this.#isChanging = false;
      this.#fit();
    });
  }
}
