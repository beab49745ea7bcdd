/** Removes what programs write for terminals, so that a log line is searched as people see it. */

const CONTROL = "\\[[0-?]*[ -/]*[@-~]";
const TITLE_OR_LINK = "\\][^\\x07\\x1b]*(?:\\x07|\\x1b\\\\)";
/** Like the choice of a character set, `ESC ( B`, with which `tput sgr0` ends a colour. */
const SHORT = "[ -/]*[0-Z^-~]";

/** The source of an expression for one code, such as a colour. */
export const TERMINAL_CODE: string = `\\x1b(?:${CONTROL}|${TITLE_OR_LINK}|${SHORT})`;
const TERMINAL_CODES = new RegExp(TERMINAL_CODE, "g");

export function withoutTerminalCodes(line: string): string {
  return line.includes("\u001b") ? line.replace(TERMINAL_CODES, "") : line;
}
