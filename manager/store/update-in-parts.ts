/** Writes any number of items, in as many entries as they need. */
import { WriteTooLarge } from "./overlay.ts";
import { CHANGES_A_WRITE, SMALL_WRITE, type Store, type WriteTx } from "./types.ts";

/**
 * Writes the items in order, each whole or not at all. A part that is too large for an entry is
 * halved: a few items can be, because a spec may have 1 MiB and a task copies its service's ports.
 * `write` may run several times for an item. A short list overtakes other callers' backlogs.
 *
 * Resolves with each item's result. After a rejection, earlier parts stay written.
 */
export async function updateInParts<Item, Result>(
  store: Pick<Store, "update">,
  items: readonly Item[],
  signal: AbortSignal | undefined,
  write: (tx: WriteTx, item: Item) => Result,
  itemsAPart: number = CHANGES_A_WRITE,
): Promise<readonly Result[]> {
  const results: Result[] = [];
  const overtakes = items.length <= SMALL_WRITE;
  let size = itemsAPart;
  while (results.length < items.length) {
    const part = items.slice(results.length, results.length + size);
    try {
      results.push(
        ...(await store.update((tx) => part.map((item) => write(tx, item)), signal, overtakes)),
      );
    } catch (error) {
      if (!(error instanceof WriteTooLarge) || part.length === 1) throw error;
      size = Math.ceil(part.length / 2);
    }
  }
  return results;
}
