/**
 * The frames of a history file: length, key id, time, and sealed and compressed text. A crash may
 * tear the last frame, and a bad disk any: what stands before it stays readable.
 */
import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { Instant } from "../../../shared/util/clock.ts";
import type { Cipher, Ciphers } from "../../raft/log/cipher.ts";

const HEAD_BYTES = 16;

export interface HistoryFrame {
  readonly atMs: Instant;
  readonly keyId: number;
  readonly sealed: Buffer;
  /** Its end in the file. */
  readonly end: number;
}

/**
 * @param file the name: frames open only in the file that they were written to
 * @param text if it is empty, the frame only marks its time
 */
export function encodeFrame(
  cipher: Cipher,
  file: string,
  atMs: Instant,
  text: Uint8Array,
): Uint8Array {
  const sealed = text.length === 0 ? text : cipher.seal(deflateRawSync(text), Buffer.from(file));
  const frame = Buffer.alloc(HEAD_BYTES + sealed.length);
  frame.writeUInt32LE(sealed.length, 0);
  frame.writeUInt32LE(cipher.keyId, 4);
  frame.writeDoubleLE(atMs, 8);
  frame.set(sealed, HEAD_BYTES);
  return frame;
}

/** Ends before a torn frame. */
export function* framesIn(bytes: Buffer): Generator<HistoryFrame> {
  let at = 0;
  while (bytes.length - at >= HEAD_BYTES) {
    const start = at + HEAD_BYTES;
    const end = start + bytes.readUInt32LE(at);
    if (end > bytes.length) return;
    const keyId = bytes.readUInt32LE(at + 4);
    yield { keyId, atMs: bytes.readDoubleLE(at + 8), sealed: bytes.subarray(start, end), end };
    at = end;
  }
}

/** Undefined for a damaged frame, or one whose key is gone. */
export function decodeFrame(
  ciphers: Ciphers,
  file: string,
  { keyId, sealed }: HistoryFrame,
): Buffer | undefined {
  if (sealed.length === 0) return sealed;
  const plain = ciphers.byId(keyId)?.open(sealed, Buffer.from(file));
  return plain && inflateRawSync(plain);
}

export interface DecodedFile {
  readonly lines: readonly string[];
  /** Where readable frames end. */
  readonly end: number;
}

export function decodeFile(ciphers: Ciphers, file: string, bytes: Buffer): DecodedFile {
  const lines: string[] = [];
  let end = 0;
  for (const frame of framesIn(bytes)) {
    const text = decodeFrame(ciphers, file, frame);
    if (text === undefined) break;
    for (const line of text.toString().split("\n")) if (line !== "") lines.push(line);
    end = frame.end;
  }
  return { lines, end };
}
