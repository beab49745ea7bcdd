/**
 * A table ordered by id, with constant-time snapshots. Some 1,500 buckets hold the objects by the
 * first two characters of their id. After `freeze`, the first write to a bucket copies only that
 * bucket, some 700 objects of a million.
 */

export interface Identified {
  readonly id: string;
}

interface Bucket<T> {
  readonly generation: number;
  readonly objects: Map<string, T>;
  /** Sorted; null after an id came or went. */
  order: readonly string[] | null;
}

const RANKS = 39;
const BELOW = 0;
const BETWEEN = 11;
const ABOVE = 38;

/** Keeps the order of characters. */
function rankOf(code: number): number {
  if (code < 48) return BELOW;
  if (code <= 57) return code - 47;
  if (code < 97) return BETWEEN;
  if (code <= 122) return code - 85;
  return ABOVE;
}

function isShared(rank: number): boolean {
  return rank === BELOW || rank === BETWEEN || rank === ABOVE;
}

/**
 * Ids whose first characters share a rank share a bucket, because the second character would break
 * the order.
 */
function bucketOf(id: string): number {
  const first = id.length > 0 ? rankOf(id.charCodeAt(0)) : BELOW;
  if (isShared(first) || id.length < 2) return first * RANKS;
  return first * RANKS + rankOf(id.charCodeAt(1));
}

export type FrozenTable<T extends Identified> = Pick<BucketTable<T>, "get" | "all">;

export class BucketTable<T extends Identified> {
  readonly #buckets: (Bucket<T> | undefined)[];
  #generation = 0;
  #size = 0;
  /** Buckets outside this range were never written. */
  #lowest = RANKS * RANKS;
  #highest = -1;

  constructor(buckets: (Bucket<T> | undefined)[] = new Array(RANKS * RANKS).fill(undefined)) {
    this.#buckets = buckets;
  }

  get size(): number {
    return this.#size;
  }

  get(id: string): T | undefined {
    return this.#buckets[bucketOf(id)]?.objects.get(id);
  }

  /** Returns the previous object. */
  put(object: T): T | undefined {
    const bucket = this.#writable(bucketOf(object.id));
    const before = bucket.objects.get(object.id);
    bucket.objects.set(object.id, object);
    if (before === undefined) {
      bucket.order = null;
      this.#size += 1;
    }
    return before;
  }

  remove(id: string): T | undefined {
    const at = bucketOf(id);
    const before = this.#buckets[at]?.objects.get(id);
    if (before === undefined) return undefined;
    const bucket = this.#writable(at);
    bucket.objects.delete(id);
    bucket.order = null;
    this.#size -= 1;
    return before;
  }

  *all(): IterableIterator<T> {
    // The range keeps small tables fast: every call reads the one cluster object.
    for (let at = this.#lowest; at <= this.#highest; at++) {
      const bucket = this.#buckets[at];
      if (bucket !== undefined) yield* inOrder(bucket);
    }
  }

  /** In any order. */
  each(visit: (object: T) => void): void {
    for (const bucket of this.#buckets) bucket?.objects.forEach(visit);
  }

  byPrefix(prefix: string, limit: number): T[] {
    const found: T[] = [];
    for (const bucket of this.#bucketsOf(prefix)) {
      if (bucket === undefined) continue;
      for (const object of inOrder(bucket)) {
        if (found.length >= limit) return found;
        if (object.id.startsWith(prefix)) found.push(object);
      }
    }
    return found;
  }

  freeze(): FrozenTable<T> {
    this.#generation += 1;
    const frozen = new BucketTable(this.#buckets.slice(0, this.#highest + 1));
    frozen.#lowest = this.#lowest;
    frozen.#highest = this.#highest;
    return frozen;
  }

  #bucketsOf(prefix: string): readonly (Bucket<T> | undefined)[] {
    if (prefix.length === 0) return this.#buckets;
    const first = rankOf(prefix.charCodeAt(0));
    if (prefix.length === 1) return this.#buckets.slice(first * RANKS, (first + 1) * RANKS);
    return [this.#buckets[bucketOf(prefix)]];
  }

  #writable(at: number): Bucket<T> {
    const bucket = this.#buckets[at];
    if (bucket !== undefined && bucket.generation === this.#generation) return bucket;
    const own: Bucket<T> = {
      generation: this.#generation,
      objects: new Map(bucket?.objects),
      order: bucket?.order ?? null,
    };
    this.#buckets[at] = own;
    this.#lowest = Math.min(this.#lowest, at);
    this.#highest = Math.max(this.#highest, at);
    return own;
  }
}

function* inOrder<T>(bucket: Bucket<T>): IterableIterator<T> {
  bucket.order ??= [...bucket.objects.keys()].sort();
  for (const id of bucket.order) {
    const object = bucket.objects.get(id);
    if (object !== undefined) yield object;
  }
}
