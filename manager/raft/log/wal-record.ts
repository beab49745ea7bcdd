/**
 * The records of the write-ahead log. Those in one frame become durable together.
 *
 *     kind u8, then
 *     1 hard state         term f64, vote f64, commit f64
 *     2 entry              term f64, index f64, type u8, length u32, data
 *     3 snapshot taken     index f64, term f64
 *     4 snapshot restored  index f64, term f64
 *
 * Little-endian. Doubles hold raft-ts's safe integers.
 */
import type { Entry, HardState } from "raft-ts";

export type WalRecord =
  | ({ readonly kind: "hard-state" } & HardState)
  | { readonly kind: "entry"; readonly entry: Entry }
  /** Entries up to here may be released. */
  | { readonly kind: "snapshot-taken"; readonly index: number; readonly term: number }
  /** The log restarts after this snapshot of the leader. */
  | { readonly kind: "snapshot-restored"; readonly index: number; readonly term: number };

const HARD_STATE = 1;
const ENTRY = 2;
const TAKEN = 3;
const RESTORED = 4;
const ENTRY_HEAD = 22;

const KINDS: Readonly<Record<WalRecord["kind"], number>> = {
  "hard-state": HARD_STATE,
  entry: ENTRY,
  "snapshot-taken": TAKEN,
  "snapshot-restored": RESTORED,
};

function numbersOf(record: WalRecord): readonly number[] {
  switch (record.kind) {
    case "hard-state":
      return [record.term, record.vote, record.commit];
    case "entry":
      return [record.entry.term, record.entry.index];
    case "snapshot-taken":
    case "snapshot-restored":
      return [record.index, record.term];
  }
}

function sizeOf(record: WalRecord): number {
  if (record.kind === "entry") return ENTRY_HEAD + record.entry.data.length;
  return record.kind === "hard-state" ? 25 : 17;
}

export function encodeRecords(records: readonly WalRecord[]): Uint8Array {
  const bytes = new Uint8Array(records.reduce((sum, record) => sum + sizeOf(record), 0));
  const view = new DataView(bytes.buffer);
  let at = 0;
  for (const record of records) {
    view.setUint8(at, KINDS[record.kind]);
    numbersOf(record).forEach((number, i) => {
      view.setFloat64(at + 1 + 8 * i, number, true);
    });
    if (record.kind === "entry") {
      view.setUint8(at + 17, record.entry.type);
      view.setUint32(at + 18, record.entry.data.length, true);
      bytes.set(record.entry.data, at + ENTRY_HEAD);
    }
    at += sizeOf(record);
  }
  return bytes;
}

/** Undefined if invalid. Entries' data are views into `bytes`. */
export function decodeRecords(bytes: Uint8Array): WalRecord[] | undefined {
  const records: WalRecord[] = [];
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  for (let at = 0; at < bytes.length;) {
    const record = decodeRecord(bytes, view, at);
    if (record === undefined) return undefined;
    records.push(record);
    at += sizeOf(record);
  }
  return records;
}

function decodeRecord(bytes: Uint8Array, view: DataView, at: number): WalRecord | undefined {
  const kind = view.getUint8(at);
  const left = bytes.length - at;
  if (left < (kind === HARD_STATE ? 25 : 17)) return undefined;
  const [first, second] = [view.getFloat64(at + 1, true), view.getFloat64(at + 9, true)];
  switch (kind) {
    case HARD_STATE:
      return {
        kind: "hard-state",
        term: first,
        vote: second,
        commit: view.getFloat64(at + 17, true),
      };
    case ENTRY: {
      if (left < ENTRY_HEAD) return undefined;
      const type = view.getUint8(at + 17);
      const end = ENTRY_HEAD + view.getUint32(at + 18, true);
      if (left < end || (type !== 0 && type !== 1 && type !== 2)) return undefined;
      const data = bytes.subarray(at + ENTRY_HEAD, at + end);
      return { kind: "entry", entry: { term: first, index: second, type, data } };
    }
    case TAKEN:
      return { kind: "snapshot-taken", index: first, term: second };
    case RESTORED:
      return { kind: "snapshot-restored", index: first, term: second };
    default:
      return undefined;
  }
}
