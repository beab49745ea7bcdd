/** Reads and writes records that end with NUL, as Latin-1, with back pressure. */
import type { Readable, Writable } from "node:stream";
import { ClusterError } from "../../../../shared/util/errors.ts";

/** The longest record is a plan with the volume's labels. */
const MAX_RECORD_BYTES = 256 << 10;

/** The other node, the manager or the network has ended a stream. The pass is tried again. */
export class BrokenStream extends Error {
  override readonly name = "BrokenStream";
}

function broken(stream: Readable | Writable): BrokenStream {
  return new BrokenStream(stream.errored?.message ?? "the stream has ended");
}

export function nextEvent(stream: Readable | Writable, names: readonly string[]): Promise<void> {
  return new Promise((resolve) => {
    if (stream.destroyed) return resolve();
    const done = (): void => {
      for (const name of [...names, "close"]) stream.off(name, done);
      resolve();
    };
    for (const name of [...names, "close"]) stream.on(name, done);
  });
}

export class RecordReader {
  readonly #stream: Readable;
  #text = "";

  constructor(stream: Readable) {
    this.#stream = stream;
  }

  async next(): Promise<string> {
    if (!(await this.#fill())) throw broken(this.#stream);
    const end = this.#text.indexOf("\0");
    const record = this.#text.slice(0, end);
    this.#text = this.#text.slice(end + 1);
    return record;
  }

  /** Yields records in batches, up to an empty record or the end of the stream. */
  async *list(): AsyncIterable<readonly string[]> {
    while (await this.#fill()) {
      const records = this.#text.split("\0");
      const empty = records.indexOf("");
      const isOver = empty >= 0 && empty < records.length - 1;
      const count = isOver ? empty : records.length - 1;
      this.#text = records.slice(isOver ? count + 1 : count).join("\0");
      yield records.slice(0, count);
      if (isOver) return;
    }
  }

  /** Returns what has arrived after the last record. The caller reads the stream from then on. */
  rest(): Buffer {
    return Buffer.from(this.#text, "latin1");
  }

  /** Returns false if the stream is over before a record is whole. */
  async #fill(): Promise<boolean> {
    while (!this.#text.includes("\0")) {
      if (this.#text.length > MAX_RECORD_BYTES) {
        throw new ClusterError("INVALID_ARGUMENT", `a record exceeds ${MAX_RECORD_BYTES} bytes`);
      }
      const part = this.#stream.read() as Buffer | null;
      if (part !== null) this.#text += part.toString("latin1");
      else if (this.#stream.readableEnded || this.#stream.destroyed) return false;
      else await nextEvent(this.#stream, ["readable", "end"]);
    }
    return true;
  }
}

export async function writeText(stream: Writable, text: string): Promise<void> {
  if (text !== "" && !stream.write(text, "latin1")) await nextEvent(stream, ["drain"]);
  if (stream.destroyed) throw broken(stream);
}
