/**
 * A queue in which origins take turns. Newest items go first: when a thousand agents reconnect, the
 * oldest have probably given up.
 */
export class Turns<Item> {
  readonly #waiting = new Map<string, Item[]>();

  get empty(): boolean {
    return this.#waiting.size === 0;
  }

  wait(origin: string, item: Item): void {
    this.#waiting.getOrInsert(origin, []).push(item);
  }

  next(): Item | undefined {
    const [first] = this.#waiting;
    if (first === undefined) return undefined;
    const [origin, items] = first;
    const item = items.pop();
    // Moves the origin to the end.
    this.#waiting.delete(origin);
    if (items.length > 0) this.#waiting.set(origin, items);
    return item;
  }

  giveUp(origin: string, item: Item): void {
    const items = this.#waiting.get(origin);
    const at = items?.lastIndexOf(item) ?? -1;
    if (items === undefined || at < 0) return;
    items.splice(at, 1);
    if (items.length === 0) this.#waiting.delete(origin);
  }
}
