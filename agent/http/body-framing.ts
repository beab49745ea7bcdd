/** Finds where a request's body ends in the bytes of its connection (RFC 9112, 6 and 7.1). */
import { ClusterError } from "../../shared/util/errors.ts";

export interface SplitBody {
  readonly body: Buffer;
  /** What the client sent after the body. */
  readonly rest: Buffer;
}

/** The body's length in bytes, or its transfer coding. */
export type Framing = number | "chunked";

const CHUNK_SIZE = /^([0-9a-f]{1,8})(?:;.*)?$/i;
const LINE_END = "\r\n";

/** Collects a connection's bytes until they hold a whole body. */
export class BodySplitter {
  readonly #framing: Framing;
  readonly #chunks: Buffer[] = [];
  #unread: Buffer = Buffer.alloc(0);

  constructor(framing: Framing) {
    this.#framing = framing;
  }

  /**
   * @returns undefined while a part of the body is missing
   * @throws INVALID_ARGUMENT for a malformed chunk
   */
  add(part: Buffer): SplitBody | undefined {
    const bytes = Buffer.concat([this.#unread, part]);
    this.#unread = bytes;
    const length = this.#framing;
    if (length === "chunked") return this.#readChunks();
    if (bytes.length < length) return undefined;
    return { body: bytes.subarray(0, length), rest: bytes.subarray(length) };
  }

  #readChunks(): SplitBody | undefined {
    for (;;) {
      const bytes = this.#unread;
      const lineEnd = bytes.indexOf(LINE_END);
      if (lineEnd < 0) return undefined;
      const size = chunkSize(bytes.toString("latin1", 0, lineEnd));
      if (size === 0) {
        // Trailer fields may follow. An empty line ends them.
        const end = bytes.indexOf(LINE_END + LINE_END, lineEnd);
        if (end < 0) return undefined;
        return { body: Buffer.concat(this.#chunks), rest: bytes.subarray(end + 4) };
      }
      const end = lineEnd + 2 + size;
      if (bytes.length < end + 2) return undefined;
      if (bytes.toString("latin1", end, end + 2) !== LINE_END) {
        throw new ClusterError("INVALID_ARGUMENT", `body: a chunk is longer than ${size} bytes`);
      }
      this.#chunks.push(bytes.subarray(lineEnd + 2, end));
      this.#unread = bytes.subarray(end + 2);
    }
  }
}

function chunkSize(line: string): number {
  const digits = CHUNK_SIZE.exec(line)?.[1];
  if (digits !== undefined) return Number.parseInt(digits, 16);
  const shown = JSON.stringify(line.slice(0, 20));
  throw new ClusterError("INVALID_ARGUMENT", `body: ${shown}: expected the size of a chunk`);
}
