/** Splits `--entrypoint` and `--args` into words, as the docker CLI does. Nothing is expanded. */
import { usageError } from "../base/units.ts";

/** Matches spaces, a comment, or a word of plain, escaped and quoted parts. */
const TOKEN = /[ \t\r\n]+|#.*|((?:[^ \t\r\n'"\\]|\\[\s\S]|'[^']*'|"(?:[^"\\]|\\[\s\S])*")+)/gy;
const QUOTING = /\\([\s\S])|'([^']*)'|"((?:[^"\\]|\\[\s\S])*)"/g;

export function parseWords(text: string, flag: string): readonly string[] {
  const tokens = [...text.matchAll(TOKEN)];
  if (tokens.map(([whole]) => whole).join("") !== text) {
    // The arguments may hold a password.
    throw usageError(
      flag,
      text.replace(/(?<=\s).+/s, "…"),
      "a closing quote, and no backslash at the end",
    );
  }
  return tokens.flatMap(([, word]) => (word === undefined ? [] : [unquoted(word)]));
}

/** Unlike in a shell, a backslash between double quotes escapes any character. */
function unquoted(word: string): string {
  return word.replace(
    QUOTING,
    (_whole, escaped?: string, single?: string, double = "") =>
      escaped ?? single ?? double.replace(/\\([\s\S])/g, "$1"),
  );
}
