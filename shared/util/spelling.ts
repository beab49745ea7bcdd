/** Compares what someone typed with the names that they may have meant. */

/** Shorter names allow one slip. With two, `skep.core` would count as `skep.cron`. */
const TWO_SLIPS_FROM = 8;

/** Without case, quotes, spaces and separators. */
export const lettersOf = (text: string): string =>
  text.toLowerCase().replace(/[^\p{L}\p{N}]/gu, "");

/** Returns the candidate whose name is closest to `given`, if a slip or two explain the difference. */
export function nearestTo<Candidate extends { readonly name: string }>(
  given: string,
  candidates: readonly Candidate[],
): Candidate | undefined {
  const near = candidates.flatMap((candidate) => {
    const { name } = candidate;
    const most = name.length < TWO_SLIPS_FROM ? 1 : 2;
    if (Math.abs(name.length - given.length) > most) return [];
    const slips = slipsBetween(given, name);
    return slips > most ? [] : [{ candidate, slips }];
  });
  return near.sort((a, b) => a.slips - b.slips)[0]?.candidate;
}

/** Counts added, missing, changed and swapped letters: the optimal string alignment distance. */
function slipsBetween(a: string, b: string): number {
  const rows: number[][] = [];
  const at = (i: number, j: number): number => rows[i]?.[j] ?? Number.POSITIVE_INFINITY;
  for (let i = 0; i <= a.length; i++) {
    const row = [i];
    rows.push(row);
    for (let j = 1; j <= b.length; j++) {
      const isSwap = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const changed = at(i - 1, j - 1) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const swapped = isSwap ? at(i - 2, j - 2) + 1 : changed;
      row.push(Math.min(at(i - 1, j) + 1, at(i, j - 1) + 1, changed, swapped));
    }
  }
  return at(a.length, b.length);
}
