/** Returns at most `count` items. Consecutive turns go through all of them. */
export function inTurn<Item>(items: readonly Item[], count: number, turn: number): readonly Item[] {
  if (items.length <= count) return items;
  const first = (turn * count) % items.length;
  return [...items.slice(first), ...items.slice(0, first)].slice(0, count);
}
