/**
 * A Node stream over a `TaskStreams.Open` call. Each end may stop sending first:
 * gRPC's servers can't say that without ending the call, so a chunk does.
 */
import { Duplex } from "node:stream";
import type { skep } from "../../../proto/messages.ts";
import { ClusterError } from "../../util/errors.ts";
import { ownErrors } from "../owned/own-errors.ts";
import { DataChunks, MAX_CHUNK_BYTES } from "./data-chunks.ts";
import { LinkSpeed } from "./link-speed.ts";
import type { MessageStream } from "./stream.ts";

type Chunk = skep.v1.TaskStreamChunk.$Properties;
export type ChunkStream = MessageStream<Chunk, Chunk>;

export class ByteStream extends Duplex {
  readonly #stream: ChunkStream;
  readonly #side: "client" | "server";
  readonly #chunks = new DataChunks(new LinkSpeed());
  #hasAll = false;
  #isGathering = false;

  /** The caller passes the stream's messages to `receive`. */
  constructor(stream: ChunkStream, side: "client" | "server") {
    super({ allowHalfOpen: true, highWaterMark: MAX_CHUNK_BYTES });
    ownErrors(this);
    this.#stream = stream;
    this.#side = side;
    if (side === "server") stream.onEnd(() => stream.end());
    stream.onClose((error) => {
      if (!this.#isWhole) {
        this.destroy(error ?? new ClusterError("UNAVAILABLE", "the other end has closed"));
      }
    });
  }

  /** Then the call may end, although the reader may still be behind. */
  get #isWhole(): boolean {
    return this.#hasAll && this.writableFinished;
  }

  receive({ data, end }: Chunk): void {
    if (data?.length && !this.push(data)) this.#stream.pause();
    if (!end) return;
    this.#hasAll = true;
    this.push(null);
  }

  override _read(): void {
    this.#stream.resume();
  }

  /**
   * Each message costs both ends much work, so the writes of one turn of the event loop leave in
   * one. That delays no keystroke: HTTP/2 sends only at the end of a turn too.
   */
  override write(data: unknown, ...rest: unknown[]): boolean {
    if (!this.#isGathering) {
      this.#isGathering = true;
      this.cork();
      setImmediate(() => {
        this.#isGathering = false;
        this.uncork();
      });
    }
    return Reflect.apply(super.write, this, [data, ...rest]);
  }

  override _writev(writes: { chunk: Buffer }[], done: (error?: Error) => void): void {
    this.#send(writes.map(({ chunk }) => chunk)).then(() => done(), done);
  }

  async #send(pieces: readonly Buffer[]): Promise<void> {
    for (const chunk of this.#chunks.cut(pieces)) {
      if (!this.#stream.send(chunk)) await this.#stream.drained();
    }
  }

  override _final(done: () => void): void {
    this.#stream.send({ end: true });
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    if (!this.#isWhole) {
      this.#stream.fail(new ClusterError("CANCELLED", "the other end has closed"));
    } else if (this.#side === "client") {
      // Only the client ends the call. A server would cut off what the client has not read yet.
      this.#stream.end();
    }
    // While paused, a server's call stays in memory with what has arrived.
    this.#stream.resume();
    done(error);
  }
}
