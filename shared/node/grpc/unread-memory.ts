/**
 * Bounds what a caller has sent ahead to calls that do not read. HTTP/2's windows cannot do that
 * once they are wide: a hostile peer ignores a request to narrow them, and Node keeps an object
 * for each frame, however small the frame is.
 */
import type { Readable } from "node:stream";

const BLOCK_BYTES = 16 << 10;

export interface Watcher {
  readonly onArrival: (bytes: number) => void;
  readonly onTooMuch: () => void;
}

/** Shared by all connections of a caller. */
export class UnreadMemory {
  readonly #limit: number;
  /** What each call held when it was last counted. It may have read some of that since. */
  readonly #counted = new Map<Readable, number>();
  #total = 0;

  constructor(bytes: number) {
    this.#limit = bytes;
  }

  /**
   * Gathers into blocks the pieces that arrive while `call` is paused, and counts them. A paused
   * stream has no event for new data, so this wraps its `push`.
   */
  watch(call: Readable, { onArrival, onTooMuch }: Watcher): void {
    const push = call.push.bind(call);
    let block: Buffer | undefined;
    let filled = 0;
    const flush = (): void => {
      if (block === undefined) return;
      const bytes = filled === BLOCK_BYTES ? block : Buffer.copyBytesFrom(block, 0, filled);
      [block, filled] = [undefined, 0];
      push(bytes);
    };
    call.push = (piece: Buffer | null): boolean => {
      if (piece !== null) onArrival(piece.length);
      if (piece === null || call.readableFlowing === true) {
        flush();
        return push(piece);
      }
      for (let at = 0; at < piece.length;) {
        block ??= Buffer.allocUnsafeSlow(BLOCK_BYTES);
        const copied = piece.copy(block, filled, at);
        at += copied;
        filled += copied;
        if (filled === BLOCK_BYTES) flush();
      }
      if (!call.destroyed && !this.#fits(call)) onTooMuch();
      return false;
    };
    call.on("resume", flush);
    call.once("close", () => {
      this.#total -= this.#counted.get(call) ?? 0;
      this.#counted.delete(call);
    });
  }

  #fits(call: Readable): boolean {
    this.#count(call);
    if (this.#total > this.#limit) for (const other of this.#counted.keys()) this.#count(other);
    return this.#total <= this.#limit;
  }

  #count(call: Readable): void {
    const bytes = call.readableLength + BLOCK_BYTES;
    this.#total += bytes - (this.#counted.get(call) ?? 0);
    this.#counted.set(call, bytes);
  }
}
