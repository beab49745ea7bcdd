/**
 * A byte stream on a connection of its own. Each write is a frame, four bytes of length and the
 * data, and an empty frame is the sender's end. Node's TLS reports a cut connection as an end too,
 * so only that frame tells a whole stream from a truncated one.
 */

import { Duplex } from "node:stream";
import { ClusterError } from "../../util/errors.ts";
import { ownErrors } from "../owned/own-errors.ts";
import { ReadBuffers, readInto } from "./read-buffers.ts";

const HEAD_BYTES = 4;
const WRITE_AHEAD_BYTES = 256 << 10;
const READ_AHEAD_BYTES = 16 << 10;
/** A head without data. A proxy closes a silent connection, and does not count TCP's keepalives. */
const BEAT = 0xffff_ffff;
const BEAT_EVERY_MS = 10_000;

export function otherEndClosed(cause?: unknown): ClusterError {
  return new ClusterError("UNAVAILABLE", "the other end has closed", { cause });
}

export class DirectStream extends Duplex {
  readonly buffers: ReadBuffers = new ReadBuffers();
  readonly #socket: Duplex;
  readonly #beats: NodeJS.Timeout;
  /** The next frame's head may come in pieces. */
  #head = { bytes: 0, value: 0 };
  /** What is missing of the present frame's data. */
  #missingBytes = 0;
  #hasAll = false;
  #sentAll = false;
  #delivery: NodeJS.Immediate | undefined;

  constructor(socket: Duplex) {
    super({ readableHighWaterMark: READ_AHEAD_BYTES, writableHighWaterMark: WRITE_AHEAD_BYTES });
    this.#socket = socket;
    this.#beats = setInterval(() => {
      if (socket.writableLength === 0) socket.write(headOf(BEAT));
    }, BEAT_EVERY_MS).unref();
    ownErrors(this);
    const onBreak = (cause?: unknown): void => this.cut(otherEndClosed(cause));
    socket.on("error", onBreak).once("close", () => onBreak());
    socket.once("end", () => {
      if (!this.#isWhole) onBreak();
    });
    if (readInto(socket, this.buffers, this.#onRead)) socket.resume();
    else socket.on("data", (chunk: Buffer) => this.#copyIn(chunk));
  }

  /** Closes the connection. A stream that is whole can still be read to its end. */
  cut(why: Error): void {
    this.#socket.destroy();
    if (this.#isWhole) return;
    this.#deliver();
    this.destroy(why);
  }

  get #isWhole(): boolean {
    return this.#hasAll && this.#sentAll;
  }

  #copyIn(chunk: Buffer): void {
    for (let at = 0; at < chunk.length;) {
      const room = this.buffers.room();
      const bytes = chunk.copy(room, 0, at);
      this.#onRead(bytes, room);
      at += bytes;
    }
  }

  /** TLS yields 16 KB at a time. The reader gets all that one turn of the event loop has brought. */
  readonly #onRead = (bytes: number, room: Buffer): boolean => {
    if (this.#hasAll) {
      this.#socket.destroy(new Error("data came after the end of the stream"));
      return false;
    }
    this.buffers.keep(this.#dropHeads(room, bytes));
    if (this.#hasAll) this.#endReading();
    else if (this.buffers.isFull) this.#deliver();
    else this.#delivery ??= setImmediate(() => this.#deliver());
    return true;
  };

  /** Moves the frames' data to the start of `room`, and returns their length. */
  #dropHeads(room: Buffer, bytes: number): number {
    let kept = 0;
    for (let at = 0; at < bytes && !this.#hasAll;) {
      if (this.#missingBytes === 0) {
        this.#addToHead(room.readUInt8(at++));
        continue;
      }
      const length = Math.min(this.#missingBytes, bytes - at);
      if (kept < at) room.copyWithin(kept, at, at + length);
      this.#missingBytes -= length;
      kept += length;
      at += length;
    }
    return kept;
  }

  #addToHead(byte: number): void {
    const head = this.#head;
    head.value = head.value * 256 + byte;
    if (++head.bytes < HEAD_BYTES) return;
    this.#missingBytes = head.value === BEAT ? 0 : head.value;
    this.#hasAll = head.value === 0;
    this.#head = { bytes: 0, value: 0 };
  }

  #deliver(): void {
    clearImmediate(this.#delivery);
    this.#delivery = undefined;
    const chunk = this.buffers.take();
    if (chunk.length > 0 && !this.destroyed && !this.push(chunk)) this.#socket.pause();
  }

  #endReading(): void {
    this.#deliver();
    this.push(null);
    // A paused socket would never see its peer close.
    this.#socket.resume();
    this.#maybeClose();
  }

  /**
   * The connection closes when both ends have done this. So neither end gives it up while the other
   * one still waits for data.
   */
  #maybeClose(): void {
    if (this.#isWhole) this.#socket.end();
  }

  override _read(): void {
    this.#socket.resume();
  }

  override _writev(writes: { chunk: Buffer }[], done: (error?: Error) => void): void {
    const chunks = writes.map(({ chunk }) => chunk).filter(({ length }) => length > 0);
    const last = chunks.pop();
    if (last === undefined) {
      done();
      return;
    }
    const socket = this.#socket;
    socket.cork();
    socket.write(headOf(chunks.reduce((sum, { length }) => sum + length, last.length)));
    for (const chunk of chunks) socket.write(chunk);
    socket.write(last, (error) => done(error ? otherEndClosed(error) : undefined));
    socket.uncork();
  }

  override _final(done: () => void): void {
    clearInterval(this.#beats);
    this.#socket.write(headOf(0));
    this.#sentAll = true;
    this.#maybeClose();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    clearInterval(this.#beats);
    if (!this.#isWhole) this.#socket.destroy();
    done(error);
  }
}

function headOf(length: number): Buffer {
  const head = Buffer.allocUnsafe(HEAD_BYTES);
  head.writeUInt32BE(length);
  return head;
}
