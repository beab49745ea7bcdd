/**
 * Marks the entry that raises the cluster's level: a zero byte and the level precede its StoreBatch.
 *
 * No protobuf message begins with a zero byte, so even a release that knows no levels refuses this
 * entry, and gets no later one. It would drop a new field and go on with another state.
 */
const MARK = 0;
const MARK_BYTES = 2;

export function raisingEntry(level: number, batch: Uint8Array): Uint8Array {
  const entry = new Uint8Array(MARK_BYTES + batch.length);
  entry.set([MARK, level]);
  entry.set(batch, MARK_BYTES);
  return entry;
}

/** 0 for an entry that raises no level. */
export function raisedLevel(entry: Uint8Array): number {
  return entry[0] === MARK ? (entry[1] ?? 0) : 0;
}

export function batchOf(entry: Uint8Array): Uint8Array {
  return raisedLevel(entry) === 0 ? entry : entry.subarray(MARK_BYTES);
}
