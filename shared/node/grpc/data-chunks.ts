/** Cuts a stream's bytes into messages whose size suits the speed of the link. */
import { EncodedMessage } from "./encoded-message.ts";
import type { LinkSpeed } from "./link-speed.ts";

/** Both ends accept messages of 1 MB. */
export const MAX_CHUNK_BYTES: number = 256 << 10;
const CHUNKS_A_WINDOW = 4;
/** The field `data` of a TaskStreamChunk: number 2, with a length. */
const DATA_TAG = (2 << 3) | 2;

/** A keystroke may wait behind one message of each stream on its connection. */
export class DataChunks {
  readonly #speed: LinkSpeed;

  constructor(speed: LinkSpeed) {
    this.#speed = speed;
  }

  /** Copies nothing. The caller takes the next message when the last one has left. */
  *cut(pieces: readonly Buffer[]): Generator<EncodedMessage> {
    let parts: Buffer[] = [];
    let length = 0;
    let limit = this.#limit();
    for (const piece of pieces) {
      for (let at = 0; at < piece.length;) {
        const part = piece.subarray(at, at + limit - length);
        parts.push(part);
        at += part.length;
        length += part.length;
        if (length < limit) continue;
        yield this.#message(parts, length);
        [parts, length, limit] = [[], 0, this.#limit()];
      }
    }
    if (length > 0) yield this.#message(parts, length);
  }

  #limit(): number {
    return Math.min(MAX_CHUNK_BYTES, this.#speed.windowBytes / CHUNKS_A_WINDOW);
  }

  #message(parts: readonly Buffer[], length: number): EncodedMessage {
    this.#speed.count(length);
    const head = [DATA_TAG];
    let rest = length;
    for (; rest > 0x7f; rest >>>= 7) head.push((rest & 0x7f) | 0x80);
    return new EncodedMessage([Buffer.from([...head, rest]), ...parts]);
  }
}
