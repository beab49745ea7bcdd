import { deleteFrom } from "./delete-from.ts";

/** A map of sets that drops empty ones. */
export class SetMap<K, V> {
  readonly #sets = new Map<K, Set<V>>();

  get(key: K): Iterable<V> {
    return this.#sets.get(key) ?? [];
  }

  keys(): Iterable<K> {
    return this.#sets.keys();
  }

  values(): Iterable<ReadonlySet<V>> {
    return this.#sets.values();
  }

  /** Without a value: whether the key has any. */
  has(key: K, value?: V): boolean {
    return value === undefined ? this.#sets.has(key) : this.#sets.get(key)?.has(value) === true;
  }

  add(key: K, value: V): void {
    this.#sets.getOrInsertComputed(key, () => new Set()).add(value);
  }

  remove(key: K, value: V): void {
    deleteFrom(this.#sets, key, value);
  }
}
