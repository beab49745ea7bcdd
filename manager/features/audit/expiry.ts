/** Chooses the records that leave the audit. */
import type { AuditRecord } from "../../../shared/domain/objects.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { groupBy } from "../../../shared/util/group-by.ts";

/** Every manager holds all records in memory. */
export const MAX_AUDIT_BYTES: number = 32 * 1024 * 1024;
/** A full audit makes room for many records at once. */
const TRIMMED_SHARE = 0.9;

/** Estimates the record's memory. */
export function bytesOf({ subject = "", refusal = "", stacks, changes }: AuditRecord): number {
  const texts = [
    subject,
    refusal,
    ...stacks,
    ...changes.flatMap((one) => [one.name, ...one.fields]),
  ];
  return texts.reduce((sum, text) => sum + text.length + 24, 300 + 100 * changes.length);
}

/**
 * Returns the records before `oldestMs`. In a full audit it adds the oldest ones of the callers who
 * take the most room, so that a flood of one caller does not erase the others' records.
 * @param records oldest first
 */
export function leavingRecords(
  records: readonly AuditRecord[],
  oldestMs: Instant,
  maxBytes: number = MAX_AUDIT_BYTES,
): readonly AuditRecord[] {
  const leaving = records.filter(({ atMs }) => atMs < oldestMs);
  const kept = records.filter(({ atMs }) => atMs >= oldestMs);
  let total = kept.reduce((sum, record) => sum + bytesOf(record), 0);
  if (total <= maxBytes) return leaving;
  // A record's depth is the size of it and of its caller's newer records.
  const deepestFirst = [...groupBy(kept, ({ who }) => who).values()]
    .flatMap((own) => {
      let depth = 0;
      return own.toReversed().map((record) => {
        depth += bytesOf(record);
        return { record, depth };
      });
    })
    .sort((a, b) => b.depth - a.depth || a.record.atMs - b.record.atMs);
  for (const { record } of deepestFirst) {
    if (total <= maxBytes * TRIMMED_SHARE) break;
    leaving.push(record);
    total -= bytesOf(record);
  }
  return leaving;
}
