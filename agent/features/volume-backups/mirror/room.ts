/** Decides whether a disk has room for mirrors. */

/** As statfs(2) reports it. */
export interface DiskState {
  readonly bsize: number;
  readonly blocks: number;
  readonly bfree: number;
  readonly bavail: number;
  readonly files: number;
  readonly ffree: number;
}

export interface Size {
  readonly bytes: number;
  readonly files: number;
}

const GIB = 2 ** 30;
/** Mirrors go before a disk counts as nearly full, and before Skep deletes builds or logs for room. */
const RESERVED_SHARE = 1 / 4;
const MIN_RESERVE_BYTES = 2.5 * GIB;
const MAX_RESERVE_BYTES = 125 * GIB;
/** A new mirror leaves more than the reserve, so that it does not come and go. */
const AMPLE = 4 / 3;

/** Returns how many more bytes must be free before mirrors may grow so. Infinity stands for inodes. */
export function lackingBytes(disk: DiskState, growth: Size, isNew: boolean): number {
  const { bsize, blocks, bfree, bavail, files, ffree } = disk;
  const factor = isNew ? AMPLE : 1;
  // Btrfs has no limit on inodes, and reports 0.
  if (files > 0 && ffree - growth.files < files * RESERVED_SHARE * factor) return Infinity;
  const share = (blocks - bfree + bavail) * bsize * RESERVED_SHARE;
  const reserve = Math.min(Math.max(share, MIN_RESERVE_BYTES), MAX_RESERVE_BYTES);
  return Math.max(0, Math.ceil(reserve * factor + growth.bytes - bavail * bsize));
}

export function isCrowded(disk: DiskState): boolean {
  return lackingBytes(disk, { bytes: 0, files: 0 }, false) > 0;
}
