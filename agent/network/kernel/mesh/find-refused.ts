/** Finds the bad items of a batch, so that the others can take effect. */

/**
 * Returns the items that `accepts` refuses. It tests halves of the list, which takes few calls.
 * Returns undefined if `accepts` refuses even an empty list.
 */
export async function findRefused<Item>(
  items: readonly Item[],
  accepts: (some: readonly Item[]) => Promise<boolean>,
): Promise<readonly Item[] | undefined> {
  if (!(await accepts([]))) return undefined;
  const refused: Item[] = [];
  const search = async (part: readonly Item[]): Promise<void> => {
    if (part.length === 0 || (await accepts(part))) return;
    if (part.length === 1) {
      refused.push(...part);
      return;
    }
    const middle = Math.ceil(part.length / 2);
    await search(part.slice(0, middle));
    await search(part.slice(middle));
  };
  await search(items);
  return refused;
}
