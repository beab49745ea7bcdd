/** Adds to a key's count, and drops the key at zero. Returns the new count. */
export function tally<Key>(counts: Map<Key, number>, key: Key, by: number): number {
  const count = Math.max(0, (counts.get(key) ?? 0) + by);
  if (count > 0) counts.set(key, count);
  else counts.delete(key);
  return count;
}
