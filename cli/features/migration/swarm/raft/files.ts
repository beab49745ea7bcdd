/**
 * Takes the encrypted entries out of etcd's log and snapshot files, which SwarmKit uses. It checks
 * no CRC, because the cipher authenticates each entry.
 */
import { Fields, unlessDamaged } from "./fields.ts";

export interface Encrypted {
  /** The position in the Raft log. A snapshot holds everything up to its index. */
  readonly index: number;
  readonly record: Uint8Array;
}

const WAL_RECORD = { type: 1, data: 3 };
const TYPE_ENTRY = 2;
const ENTRY = { type: 1, index: 3, data: 4 };
const ENTRY_NORMAL = 0;
const SNAPSHOT_FILE = { data: 2 };
const SNAPSHOT = { data: 1, metadata: 2 };
const METADATA = { index: 2 };
const WORD = 8;

/**
 * A frame is a little-endian word and a record, padded to whole words. The word's lower 7 bytes are
 * the record's length. A running Swarm's file ends in zeros, or in a frame that is half written.
 */
export function* entriesOf(wal: Uint8Array): Generator<Encrypted> {
  const view = new DataView(wal.buffer, wal.byteOffset, wal.byteLength);
  for (let at = 0; at + WORD <= wal.length;) {
    const word = view.getBigUint64(at, true);
    const length = Number(BigInt.asUintN(56, word));
    const padding = word >> 63n === 1n ? Number((word >> 56n) & 7n) : 0;
    const end = at + WORD + length;
    if (length === 0 || end > wal.length) return;
    const entry = unlessDamaged(() => entryOf(new Fields(wal.subarray(at + WORD, end))));
    if (entry !== undefined) yield entry;
    at = end + padding;
  }
}

function entryOf(record: Fields): Encrypted | undefined {
  if (record.number(WAL_RECORD.type) !== TYPE_ENTRY) return undefined;
  const entry = record.message(WAL_RECORD.data);
  if (entry.number(ENTRY.type) !== ENTRY_NORMAL) return undefined;
  return { index: entry.number(ENTRY.index), record: entry.bytes(ENTRY.data) };
}

export function snapshotOf(file: Uint8Array): Encrypted | undefined {
  return unlessDamaged(() => {
    const snapshot = new Fields(file).message(SNAPSHOT_FILE.data);
    const index = snapshot.message(SNAPSHOT.metadata).number(METADATA.index);
    return { index, record: snapshot.bytes(SNAPSHOT.data) };
  });
}
