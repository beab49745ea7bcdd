/** Computes which screen rows each line takes, so that only the visible lines need drawing. */
import type { ShownLine } from "./log-stream.ts";

/** Holds the first row of each line. An extra entry at the end holds the total number of rows. */
export type Layout = readonly number[];

/** @param columns the width at which lines wrap; if undefined, each line takes one row */
export function layOut(lines: readonly ShownLine[], columns: number | undefined): Layout {
  const rows = [0];
  let row = 0;
  for (const { text } of lines) {
    const fits = columns === undefined || text.length * 2 <= columns;
    row += fits ? 1 : Math.max(1, Math.ceil(widthOf(text) / columns));
    rows.push(row);
  }
  return rows;
}

export function rowCount(layout: Layout): number {
  return layout.at(-1) ?? 0;
}

/** Returns the index of the line that occupies this row. */
export function lineAt(layout: Layout, row: number): number {
  let low = 0;
  let high = layout.length - 1;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((layout[middle + 1] ?? 0) <= row) low = middle + 1;
    else high = middle;
  }
  return low;
}

const NARROW = /^[\x20-\x7e]*$/;
/** Chinese, Japanese, Korean and emoji take two columns. */
const WIDE = /[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60]/u;
const EMOJI = /\p{Extended_Pictographic}/u;

/** Returns the width of the text in columns of a monospaced font. */
function widthOf(text: string): number {
  if (NARROW.test(text)) return text.length;
  let width = 0;
  for (const character of text) width += WIDE.test(character) || EMOJI.test(character) ? 2 : 1;
  return width;
}
