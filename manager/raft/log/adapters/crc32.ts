/** CRC-32 (IEEE 802.3). */
import * as zlib from "node:zlib";

/** `start` is the checksum of the bytes before `data`. */
export function crc32(data: Uint8Array, start = 0): number {
  // zlib restarts the checksum for a null pointer, which an empty array may have.
  return data.length === 0 ? start : zlib.crc32(data, start);
}
