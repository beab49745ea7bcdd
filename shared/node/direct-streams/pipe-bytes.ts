import { Socket } from "node:net";
import type { Readable, Writable } from "node:stream";
import { DirectStream } from "./direct-stream.ts";
import { ReadBuffers, readInto } from "./read-buffers.ts";

/** A smaller chunk may be a key press or a question, whose sender waits for the answer. */
const BULK_CHUNK_BYTES = 16 << 10;
/** This is below the limit at which a direct stream pauses its source. */
const BATCH_BYTES = 192 << 10;
const BATCH_MS = 3;

/**
 * Like `from.pipe(to)`, but between sockets and direct streams it allocates no buffers once it runs.
 * Nothing else may read `from` meanwhile, because its chunks are overwritten. Call it at most once
 * for a socket.
 */
export function pipeBytes(from: Readable, to: Writable, options?: { readonly end: boolean }): void {
  from.pipe(to, options);
  // Other streams may keep a chunk after they have reported it as written.
  if (!(to instanceof Socket || to instanceof DirectStream)) return;
  const buffers = buffersOf(from);
  buffers?.reuse(() => from.readableLength + to.writableLength);
  to.once("unpipe", () => buffers?.reuse(undefined));
  if (from instanceof Socket && to instanceof DirectStream) batchWrites(from, to);
}

/**
 * A program writes 32 KB at a time, and skepd has the priority to wake for each write. Sent one by
 * one, each would also wake the relay and the receiver, which costs more than the encryption.
 */
function batchWrites(from: Socket, to: DirectStream): void {
  let timer: NodeJS.Timeout | undefined;
  const send = (): void => {
    clearTimeout(timer);
    timer = undefined;
    to.uncork();
  };
  const onData = ({ length }: Buffer): void => {
    if (timer !== undefined && to.writableLength >= BATCH_BYTES) send();
    if (timer !== undefined || length < BULK_CHUNK_BYTES) return;
    to.cork();
    timer = setTimeout(send, BATCH_MS);
  };
  from.on("data", onData);
  to.once("unpipe", () => from.off("data", onData));
}

function buffersOf(from: Readable): ReadBuffers | undefined {
  if (from instanceof DirectStream) return from.buffers;
  if (!(from instanceof Socket)) return undefined;
  const buffers = new ReadBuffers();
  const onRead = (bytes: number): boolean => {
    buffers.keep(bytes);
    return from.push(buffers.take());
  };
  return readInto(from, buffers, onRead) ? buffers : undefined;
}
