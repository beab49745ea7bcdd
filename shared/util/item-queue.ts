/**
 * A queue for one slow reader. It tells the producer when it is full, so that the reader does not
 * fill the manager's memory.
 */
export class ItemQueue<T> {
  readonly #sizeOf: (item: T) => number;
  readonly #highMark: number;
  readonly #onRoom: () => void;
  #items: T[] = [];
  #size = 0;
  #full = false;
  #end: { readonly error: Error | undefined } | undefined;
  #wake: (() => void) | undefined;

  constructor(
    highMark: number,
    sizeOf: (item: T) => number = () => 1,
    onRoom: () => void = () => {},
  ) {
    this.#highMark = highMark;
    this.#sizeOf = sizeOf;
    this.#onRoom = onRoom;
  }

  /** Takes the item; false: pause until `onRoom`. */
  push(item: T): boolean {
    if (this.#end !== undefined) return false;
    this.#items.push(item);
    this.#size += this.#sizeOf(item);
    this.#full ||= this.#size >= this.#highMark;
    this.#wake?.();
    return !this.#full;
  }

  get full(): boolean {
    return this.#full;
  }

  /** The reader still gets the queued items. */
  finish(error?: Error): void {
    this.#end ??= { error };
    this.#wake?.();
  }

  async *read(): AsyncGenerator<T> {
    for (;;) {
      const items = this.#items;
      this.#items = [];
      for (const item of items) {
        yield item;
        this.#took(item);
      }
      if (this.#items.length > 0) continue;
      if (this.#end !== undefined) {
        if (this.#end.error !== undefined) throw this.#end.error;
        return;
      }
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
      this.#wake = undefined;
    }
  }

  #took(item: T): void {
    this.#size -= this.#sizeOf(item);
    if (!this.#full || this.#size > this.#highMark / 2) return;
    this.#full = false;
    this.#onRoom();
  }
}
