/** Removes control characters from other machines' text, for terminals and logs. */

/** Includes line separators and marks that change the writing direction. */
const UNSAFE = /[\p{Cc}\u2028\u2029\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/gu;
const REPLACEMENT = "\ufffd";
const CUT = "…";
const MAX_HOSTNAME = 255;
/** A command within a sentence. A part of it could do something else than the whole. */
const COMMAND = /`((?:skep|docker) [^`]*)`/g;

export function plainLine(text: string, most: number = Number.POSITIVE_INFINITY): string {
  return plain(text, most, (char) => (/\s/.test(char) ? " " : REPLACEMENT));
}

/**
 * Cuts a long line in its middle, because the end of an error usually names the cause. A line with
 * commands there loses its end instead, because the best command comes first.
 */
export function abridgedLine(text: string, most: number): string {
  if (text.length <= most) return plainLine(text);
  const head = Math.floor(most / 3);
  const tail = text.length - most + head + CUT.length;
  if (commandWithin(text, head, tail) !== undefined) return plainLine(text, most);
  return plainLine(text.slice(0, head) + CUT + text.slice(tail));
}

/** Cuts the end off a long text, but never within a command. */
export function shortened(text: string, most: number): string {
  if (text.length <= most) return text;
  const end = most - CUT.length;
  return text.slice(0, commandWithin(text, end, end) ?? end) + CUT;
}

/** Returns where the first command begins that reaches into this range. */
function commandWithin(text: string, from: number, to: number): number | undefined {
  for (const { index, 0: found } of text.matchAll(COMMAND))
    if (index + found.length > from) return index < to ? index : undefined;
  return undefined;
}

/** The odd items are the commands, without their backticks. The even ones are the text around them. */
export function splitAtCommands(text: string): readonly string[] {
  return text.split(COMMAND);
}

/** Keeps line breaks and tabs. A line may end as in HTTP and on Windows. */
export function plainText(text: string, most: number = Number.POSITIVE_INFINITY): string {
  const lines = text.replace(/\r(?=\n|$)/g, "");
  return plain(lines, most, (char) => (char === "\n" || char === "\t" ? char : REPLACEMENT));
}

/** Writes line breaks and other control characters as JSON does, so that a reader sees them. */
export function escapedLine(text: string): string {
  return plain(text, Number.POSITIVE_INFINITY, (char) => {
    const json = JSON.stringify(char).slice(1, -1);
    return json === char ? `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}` : json;
  });
}

/** Joins the sentences that are there. */
export function paragraphOf(sentences: readonly (string | false | undefined)[]): string {
  return sentences.filter(Boolean).join(" ");
}

/** ASCII only, so that no name imitates another. */
export function parseHostname(text: string): string {
  return plainLine(text, MAX_HOSTNAME).replace(/[^\w.-]/g, "?");
}

function plain(text: string, most: number, replace: (char: string) => string): string {
  return shortened(text, most).toWellFormed().replace(UNSAFE, replace);
}

/** Quotes a word for a POSIX shell, if it needs that. */
export function shellWord(word: string): string {
  const line = plainLine(word);
  return /^[\w@%+=:,./-]+$/.test(line) ? line : `'${line.replaceAll("'", "'\\''")}'`;
}
