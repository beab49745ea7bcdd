/**
 * Two sizes of an entry. The payload limits uncommitted data and bytes in flight. The encoded size,
 * as the protobuf message {type = 1, term = 2, index = 3, data = 4}, limits messages and Readys.
 */
import { type Entry, EntryType } from "./message.ts";

function varintSize(value: number): number {
  let size = 1;
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) size++;
  return size;
}

export function entrySize(entry: Entry): number {
  let size = 2 + varintSize(entry.term) + varintSize(entry.index);
  if (entry.type !== EntryType.Normal) size += 2;
  const length = entry.data.length;
  if (length > 0) size += 1 + varintSize(length) + length;
  return size;
}

export function entriesSize(entries: readonly Entry[]): number {
  let size = 0;
  for (const entry of entries) size += entrySize(entry);
  return size;
}

export function payloadSize(entries: readonly Entry[]): number {
  let size = 0;
  for (const entry of entries) size += entry.data.length;
  return size;
}

/** Returns the entries that fit into `maxSize`. The first one is kept even if it is larger. */
export function limitSize(entries: readonly Entry[], maxSize: number): readonly Entry[] {
  const count = countWithin(entries, 0, entries.length, maxSize);
  return count === entries.length ? entries : entries.slice(0, count);
}

export function countWithin(
  entries: readonly Entry[],
  from: number,
  to: number,
  maxSize: number,
): number {
  if (maxSize === Number.POSITIVE_INFINITY) return to - from;
  let size = 0;
  for (let i = from; i < to; i++) {
    const entry = entries[i];
    if (entry === undefined) return i - from;
    size += entrySize(entry);
    if (size > maxSize && i > from) return i - from;
  }
  return to - from;
}
