/**
 * Lets a caller send megabytes ahead on a connection that carries bulk data. HTTP/2's 64 KB allow
 * 3 MB/s at a distance of 20 ms, and make both ends wake up for every 32 KB.
 */
import type { ServerHttp2Session, ServerHttp2Stream } from "node:http2";
import type { UnreadMemory } from "./unread-memory.ts";

const DEFAULT_BYTES = 64 << 10;
const WIDEST_BYTES = 4 << 20;
const SHARED_BYTES = 8 << 20;

/** All calls of a connection have the same window, so it narrows as their number grows. */
export function windowFor(calls: number): number {
  const share = 2 ** Math.floor(Math.log2(SHARED_BYTES / calls));
  return Math.min(WIDEST_BYTES, Math.max(DEFAULT_BYTES, share));
}

export class WideWindow {
  readonly #session: ServerHttp2Session;
  readonly #unread: UnreadMemory;
  readonly #onTooMuch: () => void;
  readonly #calls = new Set<ServerHttp2Stream>();
  /** Undefined until `widen`. */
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
    this.#unread.watch(call, this.#onTooMuch);
    this.#fit();
  }

  readonly widen = (): void => {
    if (this.#bytes !== undefined || this.#session.destroyed) return;
    this.#bytes = DEFAULT_BYTES;
    for (const call of this.#calls) this.#unread.watch(call, this.#onTooMuch);
    this.#session.setLocalWindowSize(WIDEST_BYTES);
    this.#fit();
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
