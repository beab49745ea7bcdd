/** Deletes an item from the key's group, and the group once it is empty. */
export function deleteFrom<Key, Item>(
  groups: Map<Key, { delete(item: Item): unknown; readonly size: number }>,
  key: Key,
  item: Item,
): void {
  const group = groups.get(key);
  group?.delete(item);
  if (group?.size === 0) groups.delete(key);
}
