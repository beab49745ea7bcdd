/**
 * A snapshot file has a header (32 bytes: magic, version, data key, salt, crc) and frames (length
 * u32, crc u32, kind u8, 3 zeros, sealed payload): first the metadata, then the state's chunks,
 * last the number of chunks and the state's crc. A file without its last frame is invalid.
 */
import type { SnapshotMeta as RaftSnapshotMeta } from "raft-ts";
import { type MemberList, parseMembership } from "../membership.ts";
import { crc32 } from "./adapters/crc32.ts";
import { encodeFileHeader, readFileHeader, u32s } from "./file-header.ts";

export interface SnapshotMeta extends RaftSnapshotMeta {
  readonly membership: MemberList;
}

export const HEADER_BYTES = 32;
export const FRAME_HEAD_BYTES = 12;
export const KIND = { meta: 1, chunk: 2, end: 3 } as const;
export type FrameKind = (typeof KIND)[keyof typeof KIND];
const MAGIC = new TextEncoder().encode("SKEPSNP\u0001");

export interface SnapshotHeader {
  readonly keyId: number;
  readonly salt: Uint8Array;
}

export const SALT_BYTES = 12;

export function encodeSnapshotHeader({ keyId, salt }: SnapshotHeader): Uint8Array {
  return encodeFileHeader(MAGIC, Buffer.concat([u32s(keyId), salt]), HEADER_BYTES);
}

export function decodeSnapshotHeader(bytes: Uint8Array): SnapshotHeader | undefined {
  const view = readFileHeader(bytes, MAGIC, HEADER_BYTES);
  return view && { keyId: view.getUint32(12, true), salt: bytes.slice(16, 16 + SALT_BYTES) };
}

/** Binds a frame to its file and place. */
export function snapshotContext(salt: Uint8Array, seq: number, kind: FrameKind): Uint8Array {
  return Buffer.concat([salt, u32s(seq, kind)]);
}

export function encodeFrameHead(kind: FrameKind, sealed: Uint8Array): Uint8Array {
  return u32s(sealed.length, crc32(sealed), kind);
}

export function decodeFrameHead(
  bytes: Uint8Array,
): { length: number; crc: number; kind: FrameKind } | undefined {
  if (bytes.length < FRAME_HEAD_BYTES) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, FRAME_HEAD_BYTES);
  const kind = Object.values(KIND).find((known) => known === view.getUint8(8));
  if (kind === undefined) return undefined;
  return { length: view.getUint32(0, true), crc: view.getUint32(4, true), kind };
}

export function encodeMeta(meta: SnapshotMeta): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(meta));
}

export function decodeMeta(bytes: Uint8Array): SnapshotMeta | undefined {
  const meta = JSON.parse(new TextDecoder().decode(bytes)) as SnapshotMeta;
  const membership = parseMembership(meta.membership);
  return membership && { ...meta, membership };
}

export function encodeEnd(chunks: number, crc: number): Uint8Array {
  return new TextEncoder().encode(JSON.stringify({ chunks, crc }));
}

export function decodeEnd(bytes: Uint8Array): { chunks: number; crc: number } {
  return JSON.parse(new TextDecoder().decode(bytes)) as { chunks: number; crc: number };
}
