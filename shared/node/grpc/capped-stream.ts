/** Limits what a peer may send, because many HTTP/2 frames cost a server work. */
import { Duplex } from "node:stream";
import { ownErrors } from "../owned/own-errors.ts";

export class CappedStream extends Duplex {
  readonly #inner: Duplex;
  #left: number;

  constructor(inner: Duplex, bytes: number) {
    super({ allowHalfOpen: false });
    ownErrors(this);
    this.#inner = inner;
    this.#left = bytes;
    inner.on("data", (piece: Buffer) => {
      this.#left -= piece.length;
      if (this.#left < 0) this.destroy();
      else if (!this.push(piece)) inner.pause();
    });
    inner.on("end", () => this.push(null));
    inner.on("close", () => this.destroy());
  }

  override _read(): void {
    this.#inner.resume();
  }

  override _write(piece: Buffer, _encoding: string, done: (error?: Error | null) => void): void {
    this.#inner.write(piece, done);
  }

  override _final(done: (error?: Error | null) => void): void {
    this.#inner.end(() => done());
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.#inner.destroy();
    done(error);
  }
}
