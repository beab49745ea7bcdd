/** Makes one two-way stream of two one-way streams. */
import { Duplex, type Readable, type Writable } from "node:stream";

/** Destroying the result destroys both streams. */
export function toDuplex(readable: Readable, writable: Writable): Duplex {
  // @ts-expect-error Node accepts a pair of its own streams, but its types list only web streams.
  return Duplex.from({ readable, writable });
}
