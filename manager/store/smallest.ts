/** Chooses the work that overtakes a backlog. */
import { SMALL_WRITE } from "./types.ts";

/**
 * Returns the smallest items first, as far as they fit into one small write. Items of one size come
 * all or not at all: many alike are a backlog themselves, which smaller ones still overtake.
 * @param cost of each item, if that is not its size
 */
export function smallest<T>(items: Iterable<T>, sizeOf: (item: T) => number, cost?: number): T[] {
  const bySize = Map.groupBy(items, (item) => Math.max(1, sizeOf(item)));
  const chosen: T[] = [];
  let room = SMALL_WRITE;
  for (const [size, alike] of [...bySize].sort(([a], [b]) => a - b)) {
    room -= (cost ?? size) * alike.length;
    if (room < 0) break;
    chosen.push(...alike);
  }
  return chosen;
}
