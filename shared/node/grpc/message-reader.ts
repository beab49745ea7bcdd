/**
 * Splits a gRPC request into messages: one byte for compression, four for the length, then the
 * message. Limits apply to announced lengths, so that unfinished messages can't exhaust the memory.
 */
import { ClusterError } from "../../util/errors.ts";

const HEAD_BYTES = 5;
/** Each piece costs work. Real ones have kilobytes. */
const FREE_PIECES = 64;
const MIN_PIECE_BYTES = 64;

/** Shared by a caller's unfinished requests. */
export class RequestMemory {
  #free: number;

  constructor(bytes: number) {
    this.#free = bytes;
  }

  take(bytes: number): boolean {
    if (bytes > this.#free) return false;
    this.#free -= bytes;
    return true;
  }

  giveBack(bytes: number): void {
    this.#free += bytes;
  }
}

export interface ReaderOptions {
  readonly maxBytes: number;
  readonly memory: RequestMemory;
  /** The handler holds the whole request until the call ends. */
  readonly holds: boolean;
}

export class MessageReader {
  readonly #options: ReaderOptions;
  readonly #head = Buffer.alloc(HEAD_BYTES);
  #headBytes = 0;
  #message: Buffer | undefined;
  #filled = 0;
  #pieces = 0;
  #taken = 0;

  constructor(options: ReaderOptions) {
    this.#options = options;
  }

  get unfinished(): boolean {
    return this.#headBytes > 0;
  }

  push(piece: Buffer, onMessage: (message: Buffer) => void): void {
    this.#pieces++;
    for (let at = 0; at < piece.length;) {
      at += this.#message === undefined ? this.#readHead(piece, at) : this.#fill(piece, at);
      const message = this.#message;
      if (message === undefined || this.#filled < message.length) continue;
      this.#begin();
      if (!this.#options.holds) this.close();
      onMessage(message);
    }
    if (this.#pieces > FREE_PIECES + this.#filled / MIN_PIECE_BYTES) {
      throw new ClusterError("RESOURCE_EXHAUSTED", "the request comes in too many small pieces");
    }
  }

  close(): void {
    this.#options.memory.giveBack(this.#taken);
    this.#taken = 0;
  }

  #begin(): void {
    this.#message = undefined;
    this.#headBytes = 0;
    this.#filled = 0;
    this.#pieces = 0;
  }

  #readHead(piece: Buffer, at: number): number {
    const taken = piece.copy(this.#head, this.#headBytes, at);
    this.#headBytes += taken;
    if (this.#headBytes < HEAD_BYTES) return taken;
    if (this.#head[0] !== 0) {
      throw new ClusterError("UNIMPLEMENTED", "the request is compressed, expected no compression");
    }
    const length = this.#head.readUInt32BE(1);
    const { maxBytes, memory } = this.#options;
    if (length > maxBytes) {
      const message = `the request has ${length} bytes, expected at most ${maxBytes}`;
      throw new ClusterError("RESOURCE_EXHAUSTED", message);
    }
    if (!memory.take(length)) {
      throw new ClusterError("RESOURCE_EXHAUSTED", "too many unfinished requests of this caller");
    }
    this.#taken += length;
    this.#message = Buffer.allocUnsafeSlow(length);
    return taken;
  }

  #fill(piece: Buffer, at: number): number {
    const taken = this.#message === undefined ? 0 : piece.copy(this.#message, this.#filled, at);
    this.#filled += taken;
    return taken;
  }
}
