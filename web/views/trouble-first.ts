/** Puts the rows of a list that are in trouble first, and counts them. */
import type { Tone } from "../service-state.ts";

interface Toned {
  readonly tone: Tone;
}

export const isTrouble = ({ tone }: Toned): boolean => tone === "critical" || tone === "warning";

/** Other tones leave the order alone, so that no row moves while it is merely busy. */
export function byTrouble(a: Toned, b: Toned): number {
  const rank = (one: Toned): number => (one.tone === "critical" ? 0 : isTrouble(one) ? 1 : 2);
  return rank(a) - rank(b);
}

/** Continues a count of rows: ", 2 need attention". Empty if none does. */
export function troubleText(rows: readonly Toned[]): string {
  const count = rows.filter(isTrouble).length;
  if (count === 0) return "";
  return `, ${count.toLocaleString("en")} ${count === 1 ? "needs" : "need"} attention`;
}
