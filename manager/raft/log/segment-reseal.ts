/** Seals a closed segment with the current data key. */
import type { Cipher, Ciphers } from "./cipher.ts";
import type { Disk, DiskFile } from "./disk.ts";
import {
  decodeHeader,
  encodeFrame,
  encodeHeader,
  FRAME_HEAD,
  frameBytes,
  frameContext,
  frameHeadAt,
  HEADER_BYTES,
} from "./wal-segment.ts";

/** This thread sends heartbeats as well. */
const BLOCK_BYTES = 1 << 20;
/** One sync at the end would delay the log's syncs. */
const SYNC_EVERY_BYTES = 4 << 20;

export const TEMPORARY = ".tmp";

/**
 * Replaces the file atomically. Sealed bytes have the same length under every key, so frames keep
 * their place.
 */
export async function resealSegment(
  disk: Disk,
  path: string,
  ciphers: Ciphers,
  end: number,
): Promise<void> {
  const from = await disk.open(path, "existing");
  try {
    const to = await disk.open(path + TEMPORARY, "create");
    try {
      await copySegment(from, to, ciphers, end);
    } finally {
      await to.close();
    }
  } finally {
    await from.close();
  }
  await disk.rename(path + TEMPORARY, path);
}

async function copySegment(
  from: DiskFile,
  to: DiskFile,
  ciphers: Ciphers,
  end: number,
): Promise<void> {
  const header = decodeHeader(await from.read(0, HEADER_BYTES));
  const [old, current] = [header && ciphers.byId(header.keyId), ciphers.current()];
  if (header === undefined || old === undefined) throw new Error("a segment can't be opened");
  await to.write([encodeHeader({ ...header, keyId: current.keyId })], 0);
  let synced = 0;
  for (let at = HEADER_BYTES; at < end;) {
    const block = await readFrames(from, at, end);
    await to.write(resealFrames(block, at, header.seq, old, current), at);
    at += block.length;
    if (at - synced < SYNC_EVERY_BYTES) continue;
    await to.sync();
    synced = at;
  }
  await to.sync();
}

function resealFrames(
  block: Uint8Array,
  offset: number,
  seq: number,
  old: Cipher,
  current: Cipher,
): Uint8Array[] {
  const frames: Uint8Array[] = [];
  for (let at = 0; at < block.length;) {
    const { length, batchStart } = frameHeadAt(block, at);
    const place = frameContext(seq, offset + at);
    const plain = old.open(block.subarray(at + FRAME_HEAD, at + FRAME_HEAD + length), place);
    if (plain === undefined) throw new Error(`segment ${seq} is damaged at offset ${offset + at}`);
    frames.push(encodeFrame(seq, offset + at, batchStart, current.seal(plain, place)));
    at += frameBytes(length);
  }
  return frames;
}

async function readFrames(file: DiskFile, at: number, end: number): Promise<Uint8Array> {
  const block = await file.read(at, Math.min(BLOCK_BYTES, end - at));
  let whole = 0;
  while (whole + FRAME_HEAD <= block.length) {
    const next = whole + frameBytes(frameHeadAt(block, whole).length);
    if (next > block.length) break;
    whole = next;
  }
  return whole > 0
    ? block.subarray(0, whole)
    : file.read(at, frameBytes(frameHeadAt(block, 0).length));
}
