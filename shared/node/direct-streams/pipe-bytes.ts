import { Socket } from "node:net";
import type { Readable, Writable } from "node:stream";
import { DirectStream } from "./direct-stream.ts";
import { ReadBuffers, readInto } from "./read-buffers.ts";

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
