/**
 * The format of a segment file, and how to tell a crash from damage.
 *
 *     header (64 bytes): magic, version, sequence, data key, end of the previous segment, crc
 *     frame: magic u16, check of the next two u16, length u32, start of its batch u32, crc u32,
 *            payload, zeros to 8
 *     … zeros to the end of the file
 *
 * A batch is written only after the previous one was synced. So a crash damages only the last
 * batch, and leaves at least one of its sectors as zeros: such a torn tail is cut. Other damage may
 * have hit acknowledged data, so the log is refused.
 */
import { crc32 } from "./adapters/crc32.ts";
import { encodeFileHeader, readFileHeader, u32s } from "./file-header.ts";

export const HEADER_BYTES = 64;
export const FRAME_HEAD = 16;
const ALIGN = 8;
/** Disks write this many bytes, or a multiple, atomically. */
const SECTOR_BYTES = 512;
const MAGIC = new TextEncoder().encode("SKEPWAL\u0001");
const FRAME_MAGIC = 0x6b53;

export interface SegmentHeader {
  readonly seq: number;
  readonly keyId: number;
  readonly previousEnd: number;
}

export interface WalFrame {
  readonly offset: number;
  readonly batchStart: number;
  readonly payload: Uint8Array;
}

export type SegmentScan =
  | {
      readonly kind: "frames";
      readonly header: SegmentHeader;
      readonly frames: readonly WalFrame[];
      readonly end: number;
      readonly torn: boolean;
    }
  /** A crash interrupted its creation. */
  | { readonly kind: "unused" }
  /** A durable frame is damaged. */
  | { readonly kind: "damaged"; readonly offset: number };

export function encodeHeader({ seq, keyId, previousEnd }: SegmentHeader): Uint8Array {
  return encodeFileHeader(MAGIC, u32s(seq, keyId, previousEnd), HEADER_BYTES);
}

export function decodeHeader(bytes: Uint8Array): SegmentHeader | undefined {
  const view = readFileHeader(bytes, MAGIC, HEADER_BYTES);
  if (view === undefined) return undefined;
  const [seq, keyId] = [view.getUint32(12, true), view.getUint32(16, true)];
  return { seq, keyId, previousEnd: view.getUint32(20, true) };
}

export function frameBytes(payloadBytes: number): number {
  return Math.ceil((FRAME_HEAD + payloadBytes) / ALIGN) * ALIGN;
}

export function frameHeadAt(
  bytes: Uint8Array,
  at: number,
): { readonly length: number; readonly batchStart: number } {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return { length: view.getUint32(at + 4, true), batchStart: view.getUint32(at + 8, true) };
}

/** Binds a frame to its place. */
export function frameContext(seq: number, offset: number): Uint8Array {
  return u32s(seq, offset);
}

export function encodeFrame(
  seq: number,
  offset: number,
  batchStart: number,
  payload: Uint8Array,
): Uint8Array {
  const bytes = new Uint8Array(frameBytes(payload.length));
  const view = new DataView(bytes.buffer);
  view.setUint16(0, FRAME_MAGIC, true);
  view.setUint32(4, payload.length, true);
  view.setUint32(8, batchStart, true);
  const place = placeCrc(seq, offset);
  view.setUint16(2, headCheck(bytes, 0, place), true);
  bytes.set(payload, FRAME_HEAD);
  view.setUint32(12, frameCrc(bytes, 0, payload.length, place), true);
  return bytes;
}

/** Distinguishes frames from those of an earlier use of the file. */
function placeCrc(seq: number, offset: number): number {
  return crc32(frameContext(seq, offset));
}

/** Never 0, which marks frames older than this check. */
function headCheck(bytes: Uint8Array, at: number, place: number): number {
  const crc = crc32(bytes.subarray(at + 4, at + 12), place);
  return (crc >>> 16) ^ (crc & 0xffff) || 1;
}

function frameCrc(bytes: Uint8Array, at: number, length: number, place: number): number {
  const head = crc32(bytes.subarray(at, at + 12), place);
  return crc32(bytes.subarray(at + FRAME_HEAD, at + FRAME_HEAD + length), head);
}

export function scanSegment(bytes: Uint8Array, seq: number): SegmentScan {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const header = decodeHeader(bytes);
  if (header === undefined || header.seq !== seq) {
    const used = laterBatchBehind(bytes, view, HEADER_BYTES, seq);
    return used ? { kind: "damaged", offset: 0 } : { kind: "unused" };
  }
  const frames: WalFrame[] = [];
  let at = HEADER_BYTES;
  for (;;) {
    const frame = frameAt(bytes, view, at, seq);
    if (frame === undefined) break;
    frames.push(frame);
    at += frameBytes(frame.payload.length);
  }
  if (laterBatchBehind(bytes, view, at, seq)) return { kind: "damaged", offset: at };
  // The first frame is written together with the header.
  if (frames.length === 0) return { kind: "unused" };
  const used = usedFrom(bytes, at);
  if (used > at && !isTorn(bytes, view, at, used, seq)) return { kind: "damaged", offset: at };
  return { kind: "frames", header, frames, end: at, torn: used > at };
}

function usedFrom(bytes: Uint8Array, at: number): number {
  const count = bytes.subarray(at).findLastIndex((byte) => byte !== 0) + 1;
  return Math.min(bytes.length, at + Math.ceil(count / ALIGN) * ALIGN);
}

/** Whether a crash can explain the damage between `at` and `end`. */
function isTorn(bytes: Uint8Array, view: DataView, at: number, end: number, seq: number): boolean {
  // Neither a frame's magic nor sealed bytes are zeros.
  if (isZeros(bytes, at, Math.min(end, at + ALIGN))) return true;
  for (let from = at; from < end;) {
    const to = Math.min(end, (Math.floor(from / SECTOR_BYTES) + 1) * SECTOR_BYTES);
    if (isZeros(bytes, from, to)) return true;
    from = to;
  }
  if (end % SECTOR_BYTES !== 0) return false;
  // The tail ends with a sector, so only the frame's length shows whether a sector is missing.
  // The whole head was written, so a wrong one was damaged later.
  if (at + FRAME_HEAD > end) return true;
  const check = view.getUint16(at + 2, true);
  if (check !== 0 && check !== headCheck(bytes, at, placeCrc(seq, at))) return false;
  return at + frameBytes(view.getUint32(at + 4, true)) > end;
}

function isZeros(bytes: Uint8Array, from: number, to: number): boolean {
  return bytes.subarray(from, to).every((byte) => byte === 0);
}

function frameAt(bytes: Uint8Array, view: DataView, at: number, seq: number): WalFrame | undefined {
  if (at + FRAME_HEAD > bytes.length || view.getUint16(at, true) !== FRAME_MAGIC) return undefined;
  const length = view.getUint32(at + 4, true);
  if (at + FRAME_HEAD + length > bytes.length) return undefined;
  if (view.getUint32(at + 12, true) !== frameCrc(bytes, at, length, placeCrc(seq, at)))
    return undefined;
  const payload = bytes.subarray(at + FRAME_HEAD, at + FRAME_HEAD + length);
  return { offset: at, batchStart: view.getUint32(at + 8, true), payload };
}

function laterBatchBehind(bytes: Uint8Array, view: DataView, end: number, seq: number): boolean {
  for (let at = end; at + FRAME_HEAD <= bytes.length; at += ALIGN) {
    const frame = frameAt(bytes, view, at, seq);
    if (frame !== undefined && frame.batchStart > end) return true;
  }
  return false;
}
