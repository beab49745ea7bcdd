/** Describes the kept log of one task, and decides which lines give way when space runs out. */
import { type LogTask, parseLogTask } from "../../../shared/features/logs/search.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { conform, list, object, string, uint64 } from "../../../shared/util/document.ts";

/** One gzip file of whole lines. */
export interface LogPart {
  readonly index: number;
  readonly firstMs: Instant;
  readonly lastMs: Instant;
  readonly bytes: number;
  readonly textBytes: number;
}

export interface KeptLog {
  readonly task: LogTask;
  readonly endedMs: Instant;
  /** The oldest comes first. */
  parts: readonly LogPart[];
  /** Lines up to this time were deleted for lack of space. 0: none. */
  droppedMs: Instant;
  /** The runtime had deleted the lines before this time. 0: none. */
  rotatedMs: Instant;
  /** Why the copy lacks the lines after its last part. Empty if the copy came to the end. */
  failure: string;
  /** A log that is being copied takes space, but no search reads it. */
  isCopying: boolean;
}

const PART = object({
  index: uint64,
  firstMs: uint64,
  lastMs: uint64,
  bytes: uint64,
  textBytes: uint64,
});
const RECORD = object({
  endedMs: uint64,
  parts: list(PART),
  droppedMs: uint64,
  rotatedMs: uint64,
  failure: string,
});
const NO_PART: LogPart = { index: 0, firstMs: 0, lastMs: 0, bytes: 0, textBytes: 0 };

export function encodeKeptLog({ isCopying: _, ...record }: KeptLog): string {
  return `${JSON.stringify(record)}\n`;
}

/** Throws for a damaged record. */
export function parseKeptLog(text: string): KeptLog {
  const document = JSON.parse(text);
  const record = conform(document, RECORD, "");
  const { endedMs = 0, parts = [], droppedMs = 0, rotatedMs = 0, failure = "" } = record;
  return {
    task: parseLogTask(document.task),
    endedMs,
    parts: parts.map((part) => ({ ...NO_PART, ...part })),
    droppedMs,
    rotatedMs,
    failure,
    isCopying: false,
  };
}

const BLOCK_BYTES = 4_096;

/** Counts whole blocks, and the record, because a job may leave thousands of tiny logs. */
export function diskBytesOf(logs: readonly KeptLog[]): number {
  let sum = 0;
  for (const { parts } of logs) {
    sum += BLOCK_BYTES;
    for (const { bytes } of parts) sum += Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;
  }
  return sum;
}

export interface DiskSpace {
  readonly totalBytes: number;
  readonly freeBytes: number;
}

const MAX_RESERVE_BYTES = 5 * 2 ** 30;

/**
 * Kept logs stop growing before a disk is nearly full. They don't vanish when something else fills
 * the disk, because somebody will need them then.
 */
export function budgetOf(maxBytes: number, usedBytes: number, disk: DiskSpace): number {
  const spareBytes = disk.freeBytes - Math.min(disk.totalBytes / 5, MAX_RESERVE_BYTES);
  return Math.min(maxBytes, Math.max(usedBytes + Math.max(spareBytes, 0), disk.totalBytes / 100));
}

/** Runs share the space of their service, or many of them would push other services out. */
export function ownerOf({ service, runOf }: LogTask): string {
  return runOf || service;
}

export interface Eviction {
  readonly log: KeptLog;
  /** Undefined: the whole log goes, with its record. */
  readonly part: LogPart | undefined;
}

/**
 * Chooses the oldest lines of the service that takes the most space. So a service loses nothing
 * while it uses less than an equal share.
 * @param sizeOf measures what has run out
 */
export function chooseEviction(
  logs: readonly KeptLog[],
  sizeOf: (own: readonly KeptLog[]) => number,
): Eviction | undefined {
  const services = [...Map.groupBy(logs, ({ task }) => ownerOf(task)).values()]
    .map((own) => ({ own, size: sizeOf(own) }))
    .sort((a, b) => b.size - a.size);
  for (const { own } of services) {
    const oldestFirst = own.toSorted((a, b) => a.endedMs - b.endedMs);
    const emptied = oldestFirst.filter(({ parts, isCopying }) => parts.length === 0 && !isCopying);
    const oldest = oldestFirst.find(({ parts }) => parts.length > 0);
    // The newest record without lines stays as long as it can, to say what was dropped.
    const log = emptied.length > 1 ? emptied[0] : (oldest ?? emptied[0]);
    if (log !== undefined) return { log, part: log.parts[0] };
  }
  return undefined;
}
