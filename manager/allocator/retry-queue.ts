/**
 * A FIFO retry queue per scarce resource (an address, a port). Releasing a resource wakes as many
 * waiters as it can satisfy.
 */
import { SetMap } from "../../shared/util/set-map.ts";

export type Resource = string;
/** What is missing; undefined after success. */
export type Outcome = Resource | undefined;

export class RetryQueue<Key> {
  /** The keys that have not been tried yet, with their groups. */
  readonly #fresh: Map<Key, string> = new Map();
  readonly #groups: SetMap<string, Key> = new SetMap();
  readonly #queues: Map<Resource, Set<Key>> = new Map();
  readonly #missing: Map<Key, Resource> = new Map();
  readonly #freed: Set<Resource> = new Set();
  readonly #groupOf: (key: Key) => string;

  constructor(groupOf: (key: Key) => string = () => "") {
    this.#groupOf = groupOf;
  }

  enter(key: Key): void {
    this.leave(key);
    const group = this.#groupOf(key);
    this.#fresh.set(key, group);
    this.#groups.add(group, key);
  }

  mark(key: Key, waits: boolean): void {
    if (waits) this.enter(key);
    else this.leave(key);
  }

  leave(key: Key): void {
    this.#groups.remove(this.#fresh.get(key) ?? "", key);
    this.#fresh.delete(key);
    const resource = this.#missing.get(key);
    if (resource === undefined) return;
    this.#missing.delete(key);
    const queue = this.#queues.get(resource);
    queue?.delete(key);
    if (queue?.size === 0) this.#queues.delete(resource);
  }

  freed(resource: Resource): void {
    if (this.#queues.has(resource)) this.#freed.add(resource);
  }

  get hasWork(): boolean {
    return this.#fresh.size > 0 || this.#freed.size > 0;
  }

  get untried(): number {
    return this.#fresh.size;
  }

  /** True while a released resource is due to waiters, which nothing may overtake. */
  get isDue(): boolean {
    return this.#freed.size > 0;
  }

  /** The untried keys. */
  get groups(): Iterable<ReadonlySet<Key>> {
    return this.#groups.values();
  }

  isUntried(key: Key): boolean {
    return this.#fresh.has(key);
  }

  tryAll(attempt: (key: Key) => Outcome, mayGoOn: () => boolean): void {
    for (const resource of [...this.#freed]) {
      if (!this.#tryQueue(resource, attempt, mayGoOn)) return;
      this.#freed.delete(resource);
    }
    for (const key of [...this.#fresh.keys()]) {
      if (!mayGoOn()) return;
      if (this.#fresh.has(key)) this.settle(key, attempt(key));
    }
  }

  #tryQueue(resource: Resource, attempt: (key: Key) => Outcome, mayGoOn: () => boolean): boolean {
    for (const key of [...(this.#queues.get(resource) ?? [])]) {
      if (!mayGoOn()) return false;
      const missing = attempt(key);
      if (missing === resource) return true;
      this.settle(key, missing);
    }
    return true;
  }

  settle(key: Key, missing: Outcome): void {
    this.leave(key);
    if (missing === undefined) return;
    this.#missing.set(key, missing);
    this.#queues.getOrInsertComputed(missing, () => new Set()).add(key);
  }
}
