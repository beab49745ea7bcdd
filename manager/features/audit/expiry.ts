/** Chooses what leaves a full audit, and words the record that says so. */

import { SKEPD } from "../../../shared/domain/api/api-caller.ts";
import type { AuditRecord } from "../../../shared/domain/objects.ts";
import { TRIM_ACTION } from "../../../shared/features/audit/api.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { headOf, type NewRecord } from "./records.ts";

/** Every manager holds all records in memory. */
export const MAX_AUDIT_BYTES: number = 32 * 1024 * 1024;
/** A full audit makes room for many records at once. */
const TRIMMED_SHARE = 0.9;
const LONG_BYTES = 2_000;

/** Removes a record, or puts a shorter one in its place. */
export interface Cut {
  readonly record: AuditRecord;
  readonly shorter?: AuditRecord;
}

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
 * Makes room at the cost of the caller who takes the most in one stack. The long records in the
 * newer half of its share lose their details, and then its newest records go. So a flood erases
 * neither what came before it, nor the records of those who take less.
 * @param records oldest first
 */
export function planCuts(
  records: readonly AuditRecord[],
  maxBytes: number = MAX_AUDIT_BYTES,
): readonly Cut[] {
  let total = sizeOf(records);
  if (total <= maxBytes) return [];
  const steps = [...Map.groupBy(records, shareOf).values()].flatMap(stepsOf);
  const cuts = new Map<string, Cut>();
  for (const step of steps.sort((a, b) => b.held - a.held)) {
    if (total <= maxBytes * TRIMMED_SHARE) break;
    cuts.set(step.record.id, step);
    total -= step.freed;
  }
  return [...cuts.values()];
}

const sizeOf = (all: readonly AuditRecord[]): number =>
  all.reduce((sum, one) => sum + bytesOf(one), 0);
const shareOf = ({ who, owners }: AuditRecord): string => `${owners} ${who}`;

/** Returns all cuts of one share in their order, each with the size of the share before it. */
function stepsOf(own: readonly AuditRecord[]): (Cut & { held: number; freed: number })[] {
  const [size, newestFirst] = [sizeOf(own), own.toReversed()];
  let [held, passed] = [size, 0];
  const shortened = newestFirst.map((record) => {
    const isLong = passed < size / 2 && bytesOf(record) > LONG_BYTES;
    passed += bytesOf(record);
    return { record, shorter: isLong ? withoutDetails(record) : record };
  });
  const step = (cut: Cut, freed: number) => {
    held -= freed;
    return { ...cut, freed, held: held + freed };
  };
  return [
    ...shortened.map((cut) => step(cut, bytesOf(cut.record) - bytesOf(cut.shorter))),
    ...shortened.map(({ record, shorter }) => step({ record }, bytesOf(shorter))),
  ].filter(({ freed }) => freed > 0);
}

function withoutDetails(record: AuditRecord): AuditRecord {
  const first = record.changes.slice(0, 3).map((change) => ({ ...change, fields: [] }));
  const rest = {
    verb: "and",
    kind: "details that the full audit has dropped",
    name: "",
    fields: [],
  };
  return { ...record, changes: [...first, rest] };
}

/** Returns a record of each share's loss. Its team reads it, and ../problems finds it. */
export function lossesOf(cuts: readonly Cut[], now: Instant): readonly NewRecord[] {
  return [...Map.groupBy(cuts, ({ record }) => shareOf(record)).values()].flatMap((own) => {
    const changes = [...Map.groupBy(own, ({ shorter }) => (shorter ? "shorten" : "remove"))].map(
      ([verb, { length }]) => ({
        verb,
        kind: `${length} of the newest records`,
        name: "",
        fields: [],
      }),
    );
    return own.slice(0, 1).map(({ record: { id, who, stacks, owners } }) => {
      const head = headOf(SKEPD, { action: TRIM_ACTION, subject: who }, now, id.slice(-12));
      return { ...head, stacks, owners, changes };
    });
  });
}
