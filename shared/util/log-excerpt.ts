/** Chooses the few lines of a log that show why its program has ended. */

/** Read this many of the last lines, so that the message above a long stack trace is among them. */
export const LINES_FOR_EXCERPT = 100;
/** Node.js may put two more lines between an error's message and its stack trace. */
const MESSAGE_LINES = 3;
const GAP = "    …";

/**
 * Returns the last lines. But if an indented block, such as a stack trace, would push out the lines
 * that introduce it, the middle of that block is left out instead.
 */
export function logExcerpt(lines: readonly string[], most: number): readonly string[] {
  const cut = lines.length - most;
  const end = lines.findLastIndex(isIndented) + 1;
  const start = lines.slice(0, end).findLastIndex((line) => !isIndented(line)) + 1;
  const paragraph = lines.slice(0, start).findLastIndex((line) => line.trim() === "") + 1;
  const room = Math.floor(most / 2);
  const first = Math.max(paragraph, start - Math.min(MESSAGE_LINES, room));
  // A closing bracket or an empty line tells nothing.
  const after = lines.slice(end).filter((line) => /[\p{L}\p{N}]/u.test(line));
  const left = most - room - 1;
  if (first >= cut || first === start || end <= cut || after.length > left)
    return lines.slice(-most);
  const rest = [...lines.slice(first + room, end), ...after];
  return [...lines.slice(first, Math.min(first + room, end)), GAP, ...rest.slice(-left)];
}

function isIndented(line: string): boolean {
  return /^\s+\S/.test(line);
}
