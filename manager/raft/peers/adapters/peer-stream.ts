/**
 * Frames on a TLS connection between two managers. A small write takes a few tiny messages, for
 * which gRPC costs too much.
 *
 *     kind u8, length u32, payload: a RaftFrame, an error, a ping or a pong
 *
 * An error is a line with its code and perhaps the word `member-removed`, and then its text.
 */

import type { Socket } from "node:net";
import { skep } from "../../../../proto/messages.ts";
import { everyField } from "../../../../proto/wire-fields.ts";
import { isBecause } from "../../../../shared/util/error-reason.ts";
import { ClusterError, isErrorCode, messageOf } from "../../../../shared/util/errors.ts";

export type Frame = skep.v1.RaftFrame.$Properties;

const HEAD_BYTES = 5;
const FRAME = 0;
const ERROR = 1;
const PING = 2;
const PONG = 3;
const NO_BYTES = Buffer.alloc(0);
/** A refusal gets this long to reach a peer that may not be reading. */
const FAREWELL_MS = 1_000;
const MAX_ERROR_LENGTH = 300;
/** The only reason that a peer acts on. */
const REMOVED = "member-removed";
/** An empty entry takes 2 bytes on the wire, and a hundred in memory. */
const MAX_PARTS = 200_000;

export class PeerStream {
  readonly peer: string;
  readonly #socket: Socket;
  readonly #over = new AbortController();
  readonly #reader: FrameReader;
  readonly #closeListeners: ((error: ClusterError | undefined) => void)[] = [];
  #timer: NodeJS.Timeout | undefined;
  #listener: (frame: Frame) => void = () => {};
  #wakers: (() => void)[] = [];
  #error: ClusterError | undefined;
  #closed = false;
  #heard = false;
  #asked = false;
  #connected = false;
  #onConnected: () => void = () => {};

  constructor(socket: Socket, peer: string, maxFrameBytes: number) {
    this.#socket = socket;
    this.peer = peer;
    this.#reader = new FrameReader(maxFrameBytes);
    socket.setNoDelay(true);
    socket.on("drain", () => this.#wake());
    socket.on("error", (error) => {
      this.#error ??= new ClusterError("UNAVAILABLE", describe(error), { cause: error });
    });
    socket.on("close", () => this.#close());
  }

  set maxFrameBytes(bytes: number) {
    this.#reader.maxFrameBytes = bytes;
  }

  /** Pings a silent peer after `everyMs`, and gives up after as long again. */
  keepAlive(everyMs: number): void {
    if (this.#closed || this.#error !== undefined) return;
    this.#timer = setInterval(() => this.#check(), everyMs);
  }

  /** The peer has accepted this side's certificate and what was sent to it. */
  get connected(): boolean {
    return this.#connected && !this.#closed;
  }

  /** Pings the peer; its first answer counts. */
  connect(onConnected: () => void): void {
    this.#onConnected = onConnected;
    this.#write(PING, NO_BYTES);
  }

  get signal(): AbortSignal {
    return this.#over.signal;
  }

  onMessage(listener: (frame: Frame) => void): void {
    this.#listener = listener;
    this.#socket.on("data", (bytes: Buffer) => this.#onBytes(bytes));
  }

  onEnd(listener: () => void): void {
    this.#socket.once("end", listener);
  }

  onClose(listener: (error: ClusterError | undefined) => void): void {
    if (this.#closed) listener(this.#error);
    else this.#closeListeners.push(listener);
  }

  /** Returns false if the peer is slow: wait for `drained`. */
  send(frame: Frame): boolean {
    return this.#write(FRAME, skep.v1.RaftFrame.encode(frame).finish());
  }

  drained(): Promise<void> {
    if (this.#closed || !this.#socket.writableNeedDrain) return Promise.resolve();
    return new Promise((resolve) => this.#wakers.push(resolve));
  }

  end(): void {
    this.#socket.end();
  }

  fail(error: ClusterError): void {
    if (this.#closed) return;
    this.#error ??= error;
    const head = isBecause(error, REMOVED) ? `${error.code} ${REMOVED}` : error.code;
    this.#write(ERROR, Buffer.from(`${head}\n${error.message}`));
    // Unread bytes would make the kernel drop this answer.
    this.#socket.resume();
    this.#socket.destroySoon();
    clearInterval(this.#timer);
    this.#timer = setTimeout(() => this.#socket.destroy(), FAREWELL_MS);
  }

  destroy(error: ClusterError): void {
    this.#error ??= error;
    this.#socket.destroy();
  }

  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  #write(kind: number, payload: Uint8Array): boolean {
    if (this.#closed || this.#socket.writableEnded) return false;
    const bytes = Buffer.allocUnsafe(HEAD_BYTES + payload.length);
    bytes.writeUInt8(kind, 0);
    bytes.writeUInt32BE(payload.length, 1);
    bytes.set(payload, HEAD_BYTES);
    return this.#socket.write(bytes);
  }

  #onBytes(bytes: Buffer): void {
    this.#heard = true;
    if (this.#error !== undefined) return;
    try {
      this.#reader.push(bytes);
      for (;;) {
        const part = this.#error === undefined ? this.#reader.next() : undefined;
        if (part === undefined) return;
        this.#onPart(part.kind, part.payload);
      }
    } catch (error) {
      this.fail(
        error instanceof ClusterError
          ? error
          : new ClusterError("INTERNAL", messageOf(error), { cause: error }),
      );
    }
  }

  #onPart(kind: number, payload: Buffer): void {
    if (kind === FRAME) this.#listener(decodeFrame(payload));
    else if (kind === PING) this.#answer();
    else if (kind === PONG) this.#onPong();
    else if (kind === ERROR) {
      this.#error = parseError(payload.toString());
      this.#socket.destroy();
    } else {
      throw new ClusterError("INVALID_ARGUMENT", `kind of a frame is ${kind}, expected 0 to 3`);
    }
  }

  #onPong(): void {
    if (this.#connected) return;
    this.#connected = true;
    this.#onConnected();
  }

  /** A peer that sends pings but does not read gets no more answers. */
  #answer(): void {
    if (!this.#socket.writableNeedDrain) this.#write(PONG, NO_BYTES);
  }

  #check(): void {
    if (this.#heard) this.#asked = false;
    else if (this.#asked) {
      // If this thread was blocked, the answer waits in the socket.
      setImmediate(() => {
        if (this.#heard) return;
        this.destroy(new ClusterError("UNAVAILABLE", "the peer does not answer"));
      });
      return;
    } else {
      this.#asked = true;
      this.#write(PING, NO_BYTES);
    }
    this.#heard = false;
  }

  #close(): void {
    if (this.#closed) return;
    this.#closed = true;
    clearInterval(this.#timer);
    this.#wake();
    this.#over.abort(this.#error);
    for (const listener of this.#closeListeners) listener(this.#error);
  }

  #wake(): void {
    const wakers = this.#wakers;
    this.#wakers = [];
    for (const wake of wakers) wake();
  }
}

class FrameReader {
  maxFrameBytes: number;
  #chunks: Buffer[] = [];
  #bytes = 0;
  #needed = HEAD_BYTES;

  constructor(maxFrameBytes: number) {
    this.maxFrameBytes = maxFrameBytes;
  }

  push(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
  }

  next(): { readonly kind: number; readonly payload: Buffer } | undefined {
    if (this.#bytes < this.#needed) return undefined;
    const all = this.#chunks.length === 1 ? this.#chunks[0] : Buffer.concat(this.#chunks);
    if (all === undefined) return undefined;
    this.#chunks = [all];
    const length = all.readUInt32BE(1);
    if (length > this.maxFrameBytes) {
      const message = `a frame of ${length} bytes, expected at most ${this.maxFrameBytes}`;
      throw new ClusterError("INVALID_ARGUMENT", message);
    }
    const end = HEAD_BYTES + length;
    if (all.length < end) {
      this.#needed = end;
      return undefined;
    }
    const rest = all.subarray(end);
    this.#chunks = rest.length === 0 ? [] : [rest];
    this.#bytes = rest.length;
    this.#needed = HEAD_BYTES;
    return { kind: all.readUInt8(0), payload: all.subarray(HEAD_BYTES, end) };
  }
}

function decodeFrame(payload: Buffer): Frame {
  // A batch, its messages, and their entries. Short frames can't have too many.
  const few = payload.length <= MAX_PARTS || countParts(payload, 3) <= MAX_PARTS;
  if (!few) throw new ClusterError("INVALID_ARGUMENT", `a frame of more than ${MAX_PARTS} parts`);
  try {
    return skep.v1.RaftFrame.decode(payload);
  } catch (cause) {
    const message = `a frame can't be read: ${messageOf(cause)}`;
    throw new ClusterError("INVALID_ARGUMENT", message, { cause });
  }
}

/** Counts length-delimited fields. */
function countParts(bytes: Uint8Array, depth: number): number {
  let count = 0;
  everyField(bytes, 0, bytes.length, (_field, from, to) => {
    count += 1 + (depth > 1 ? countParts(bytes.subarray(from, to), depth - 1) : 0);
    return count <= MAX_PARTS;
  });
  return count;
}

/** The message is empty if several addresses were tried. */
function describe(error: Error): string {
  const code = "code" in error ? String(error.code) : "";
  return error.message.includes(code) ? error.message : `${code} ${error.message}`.trim();
}

function parseError(text: string): ClusterError {
  const [head = "", ...message] = text.split("\n");
  const [code = "", kind] = head.split(" ");
  const printable = message.join(" ").replace(/[^\x20-\x7e]/g, "?");
  const known = isErrorCode(code) ? code : "UNKNOWN";
  const words = printable.slice(0, MAX_ERROR_LENGTH);
  const reason = kind === REMOVED ? ({ kind } as const) : undefined;
  return new ClusterError(known, words, { reason });
}
