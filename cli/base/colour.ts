/** Colours for terminals. A colour only repeats what the text says. */

const CODES = { bold: 1, red: 31, green: 32, yellow: 33, blue: 34, magenta: 35, cyan: 36 } as const;
export type Colour = keyof typeof CODES;

export function paint(colour: Colour, text: string): string {
  return `\u001b[${CODES[colour]}m${text}\u001b[0m`;
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: colour codes begin with ESC
export const COLOUR_CODE: RegExp = /(\u001b\[[\d;]*m)/g;

export function withoutColours(text: string): string {
  return text.replace(COLOUR_CODE, "");
}

export function paintWarning(text: string): string {
  return text.replace(/^warning:/, (word) => paint("yellow", word));
}

/** A heading is one or more words in capitals. Three spaces separate the columns. */
const HEADING = /[A-Z%/]\S*(?: \S+)*/g;
const HEADINGS = /^[A-Z][A-Z %/]* {3}[A-Z %/]+$/;
const STATE_COLUMN = /^(?:CURRENT STATE|STATE|STATUS|MANAGER STATUS|AVAILABILITY|REPLICAS|TASKS)$/;
const STATES: readonly (readonly [RegExp, Colour])[] = [
  [/^(?:running|ready|active|leader|reachable|complete)\b/i, "green"],
  [/^(?:failed|rejected|orphaned|down|node down|unreachable)\b/i, "red"],
  [/^(?:pending|preparing|starting|disconnected|unknown|drain|paused?)\b/i, "yellow"],
];

/** Gives a table of output.ts bold headings and coloured states. Other text stays as it is. */
export function paintTable(text: string): string {
  const [first = "", ...rows] = text.split("\n");
  if (!HEADINGS.test(first)) return text;
  const starts = [...first.matchAll(HEADING)].flatMap((heading) =>
    STATE_COLUMN.test(heading[0]) ? [heading.index] : [],
  );
  // From the right, so that a colour's code moves no column that is still to come.
  const painted = rows.map((row) => starts.reduceRight(paintCell, row));
  return [paint("bold", first), ...painted].join("\n");
}

function paintCell(row: string, start: number): string {
  const characters = [...row];
  const [before, rest] = [characters.slice(0, start).join(""), characters.slice(start).join("")];
  const [cell = ""] = rest.split("   ", 1);
  const colour = colourOf(cell);
  return colour === undefined ? row : before + paint(colour, cell) + rest.slice(cell.length);
}

function colourOf(cell: string): Colour | undefined {
  const [, running, wanted] = /^(\d+)\/(\d+)$/.exec(cell)?.map(Number) ?? [];
  if (running === undefined || wanted === undefined) {
    return STATES.find(([words]) => words.test(cell))?.[1];
  }
  if (running >= wanted) return wanted === 0 ? undefined : "green";
  return running === 0 ? "red" : "yellow";
}
