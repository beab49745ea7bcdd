/**
 * Encodes and decodes a state in length-prefixed frames, because a transport may cut the bytes
 * anywhere.
 */

import { skep } from "../../proto/messages.ts";
import { FEATURE_LEVEL } from "../../shared/domain/feature-level.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { needsLevel } from "./entry-form.ts";
import { asStored } from "./migrated.ts";
import { storable } from "./previous-release.ts";
import { decodeStoreObject, encodeStoreObject, type Row, TABLE_NAMES } from "./schema.ts";
import { State } from "./state.ts";
import type { FrozenTx } from "./types.ts";

const OBJECTS_A_FRAME = 512;
const LENGTH_BYTES = 4;
/** A greater length means corrupt bytes. */
const MAX_FRAME_BYTES = 1 << 30;

/** Equal states give equal bytes. */
export function* imageChunks(frozen: FrozenTx): Iterable<Uint8Array> {
  if (frozen.level > 0) yield encodeFrame([{ level: frozen.level }]);
  let frame: skep.v1.StoreObject.$Properties[] = [];
  for (const table of TABLE_NAMES) {
    for (const object of frozen.all(table)) {
      frame.push(encodeStoreObject(table, storable(table, asStored(object), frozen.level)));
      if (frame.length < OBJECTS_A_FRAME) continue;
      yield encodeFrame(frame);
      frame = [];
    }
  }
  if (frame.length > 0) yield encodeFrame(frame);
}

function encodeFrame(objects: skep.v1.StoreObject.$Properties[]): Uint8Array {
  const body = skep.v1.StoreSnapshotFrame.encode({ objects }).finish();
  const chunk = new Uint8Array(LENGTH_BYTES + body.length);
  new DataView(chunk.buffer).setUint32(0, body.length, true);
  chunk.set(body, LENGTH_BYTES);
  return chunk;
}

/** Throws DATA_LOSS for a corrupt image, and FAILED_PRECONDITION for one of a later level. */
export async function readImage(chunks: AsyncIterable<Uint8Array>): Promise<State> {
  const state = new State();
  const reader = new ImageReader((row) => state.putRow(row));
  for await (const chunk of chunks) reader.push(chunk);
  reader.end();
  state.level = reader.level;
  return state;
}

/** Decodes chunks of any size. */
export class ImageReader {
  readonly #onRow: (row: Row) => void;
  #rest: Uint8Array = new Uint8Array();
  #level = 0;

  constructor(onRow: (row: Row) => void) {
    this.#onRow = onRow;
  }

  /** The level that the state uses; known after the first frame. */
  get level(): number {
    return this.#level;
  }

  push(chunk: Uint8Array): void {
    this.#rest = this.#takeFrames(this.#rest.length === 0 ? chunk : joined(this.#rest, chunk));
  }

  end(): void {
    if (this.#rest.length === 0) return;
    throw new ClusterError("DATA_LOSS", "store image: ends inside a frame");
  }

  #takeFrames(bytes: Uint8Array): Uint8Array {
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    let at = 0;
    while (bytes.length - at >= LENGTH_BYTES) {
      const length = view.getUint32(at, true);
      if (length > MAX_FRAME_BYTES) {
        throw new ClusterError("DATA_LOSS", `store image: a frame of ${length} bytes`);
      }
      const end = at + LENGTH_BYTES + length;
      if (bytes.length < end) break;
      const body = bytes.subarray(at + LENGTH_BYTES, end);
      for (const wire of skep.v1.StoreSnapshotFrame.decode(body).objects) this.#take(wire);
      at = end;
    }
    return bytes.subarray(at);
  }

  #take(wire: skep.v1.StoreObject.$Properties): void {
    if (wire.level) {
      if (wire.level > FEATURE_LEVEL) {
        throw new ClusterError("FAILED_PRECONDITION", `this state ${needsLevel(wire.level)}`);
      }
      this.#level = Math.max(this.#level, wire.level);
      return;
    }
    const row = decodeStoreObject(wire);
    Object.freeze(row.object);
    this.#onRow(row);
  }
}

function joined(a: Uint8Array, b: Uint8Array): Uint8Array {
  const both = new Uint8Array(a.length + b.length);
  both.set(a);
  both.set(b, a.length);
  return both;
}
