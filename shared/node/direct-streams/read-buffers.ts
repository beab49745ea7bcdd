/**
 * Lets a socket read into a few buffers again and again. Node allocates a buffer for each read, and
 * collecting those costs more than encrypting their bytes.
 */
import type { Duplex } from "node:stream";

/** Most streams carry one short request. */
const FIRST_BUFFER_BYTES = 32 << 10;
const BUFFER_BYTES = 256 << 10;
/** A TLS record. */
const MIN_ROOM_BYTES = 16 << 10;

export class ReadBuffers {
  #buffer: Buffer = Buffer.allocUnsafeSlow(FIRST_BUFFER_BYTES);
  /** The part of the buffer that is filled, and not yet taken. */
  #start = 0;
  #end = 0;
  #takenBytes = 0;
  #heldBytes: (() => number) | undefined;
  /** False if a reader who may keep its chunks has had a part of the present buffer. */
  #isReusable = false;
  /** Oldest first. A buffer is free when the reader is done with the stream up to `untilBytes`. */
  #lent: { readonly buffer: Buffer; readonly untilBytes: number }[] = [];

  /**
   * Begins or ends the reuse of buffers. Without it, a chunk belongs to its reader for ever.
   *
   * @param heldBytes how many of the last taken bytes the reader still needs, or more
   */
  reuse(heldBytes: (() => number) | undefined): void {
    this.#heldBytes = heldBytes;
    this.#isReusable = false;
    this.#lent = [];
  }

  /** If so, the caller must `take` before it asks for `room`. */
  get isFull(): boolean {
    return this.#buffer.length - this.#end < MIN_ROOM_BYTES;
  }

  /** Returns the place for the next read. */
  room(): Buffer {
    if (this.isFull) this.#changeBuffer();
    return this.#buffer.subarray(this.#end);
  }

  /** Keeps the first bytes of the last `room`. */
  keep(bytes: number): void {
    this.#end += bytes;
  }

  /** Returns what was kept since the last call. */
  take(): Buffer {
    const chunk = this.#buffer.subarray(this.#start, this.#end);
    this.#start = this.#end;
    this.#takenBytes += chunk.length;
    return chunk;
  }

  #changeBuffer(): void {
    if (this.#isReusable) this.#lent.push({ buffer: this.#buffer, untilBytes: this.#takenBytes });
    const doneBytes = this.#takenBytes - (this.#heldBytes?.() ?? 0);
    const [oldest] = this.#lent;
    const free = oldest && oldest.untilBytes <= doneBytes ? this.#lent.shift() : undefined;
    this.#buffer = free?.buffer ?? Buffer.allocUnsafeSlow(BUFFER_BYTES);
    this.#isReusable = this.#heldBytes !== undefined;
    this.#start = 0;
    this.#end = 0;
  }
}

/**
 * Gives an open socket the option `onread` of `net.connect`. Node takes that option only for a
 * socket that it connects itself, so this function sets the fields that the option would set.
 *
 * @param onRead gets the last `room` and the count of new bytes in it; false stops the reading
 * @returns false if the stream lacks these fields. It then emits "data" as before.
 */
export function readInto(
  socket: Duplex,
  buffers: ReadBuffers,
  onRead: (bytes: number, room: Buffer) => boolean,
): boolean {
  const symbols = Object.getOwnPropertySymbols(socket);
  const [buffer, next, callback] = ["kBuffer", "kBufferGen", "kBufferCb"].map((name) =>
    symbols.find(({ description }) => description === name),
  );
  const handle = Reflect.get(socket, "_handle") as { useUserBuffer?(room: Buffer): void } | null;
  if (!buffer || !next || !callback || !handle?.useUserBuffer) return false;
  const room = buffers.room();
  Object.assign(socket, { [buffer]: room, [next]: () => buffers.room(), [callback]: onRead });
  handle.useUserBuffer(room);
  return true;
}
