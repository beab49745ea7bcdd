/**
 * Shares places between origins. When none is free, a new item replaces the oldest one of the
 * largest origin, so a flood only closes its own connections.
 */
export class SharedSlots<Item> {
  readonly #limit: number;
  /** Oldest first. */
  readonly #items = new Map<string, Set<Item>>();
  /** By number of places. */
  readonly #bySize: Set<string>[] = [new Set()];
  #taken = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  get taken(): number {
    return this.#taken;
  }

  /** Returns the item that lost its place, if any. */
  take(origin: string, item: Item): Item | undefined {
    const items = this.#items.getOrInsertComputed(origin, () => new Set());
    if (items.has(item)) return undefined;
    items.add(item);
    this.#taken++;
    this.#resize(origin, items.size - 1, items.size);
    return this.#taken > this.#limit ? this.#evict() : undefined;
  }

  giveBack(origin: string, item: Item): void {
    const items = this.#items.get(origin);
    if (items?.delete(item) !== true) return;
    this.#taken--;
    if (items.size === 0) this.#items.delete(origin);
    this.#resize(origin, items.size + 1, items.size);
  }

  #resize(origin: string, before: number, after: number): void {
    this.#bySize[before]?.delete(origin);
    if (after === 0) return;
    const peers = this.#bySize[after] ?? new Set();
    this.#bySize[after] = peers;
    peers.add(origin);
  }

  #evict(): Item | undefined {
    while (this.#bySize.at(-1)?.size === 0) this.#bySize.pop();
    const [greediest = ""] = this.#bySize.at(-1) ?? [];
    const [oldest] = this.#items.get(greediest) ?? [];
    if (oldest !== undefined) this.giveBack(greediest, oldest);
    return oldest;
  }
}
