/**
 * Parses JSON as people write it, with comments and trailing commas. Unlike `JSON.parse`, it gives
 * the line and column of an error, and finds repeated keys.
 */
import { type Node, type ParseError, parseTree, printParseErrorCode } from "jsonc-parser";
import { plainLine } from "../../shared/util/plain-text.ts";
import { isMisread } from "../../shared/util/saved-text.ts";

export type JsonResult =
  | { readonly kind: "value"; readonly value: unknown; readonly repeated: readonly string[] }
  | { readonly kind: "error"; readonly message: string };

/** Matches a string, or else a comment or an unusual space. */
const STRING_OR_BLANK = /("(?:[^"\\\r\n]|\\.)*")|(?:\/\/|#)[^\r\n]*|\/\*[\s\S]*?\*\/|[^\S \r\n]/g;
const WORD = /^(?:[^\s,:[\]{}]{1,30}|.)/su;
const LINE_END = /\r\n|\r|\n/;
const TEXT = "text with \\\\ for a backslash and without control characters";
const EXPECTED: Partial<Record<ReturnType<typeof printParseErrorCode>, string>> = {
  PropertyNameExpected: "a key, with text in straight double quotes",
  ValueExpected: "a value, with text in straight double quotes",
  ColonExpected: '":"',
  CommaExpected: '","',
  CloseBraceExpected: '"}"',
  CloseBracketExpected: '"]"',
  EndOfFileExpected: "the end of the file",
  UnexpectedEndOfComment: 'a comment that ends with "*/"',
  UnexpectedEndOfString: "text that ends with a double quote",
  UnexpectedEndOfNumber: "a number",
  InvalidUnicode: TEXT,
  InvalidEscapeCharacter: TEXT,
  InvalidCharacter: TEXT,
};

/** The value of a text with only spaces and comments is undefined. */
export function parseConfigJson(saved: string): JsonResult {
  // The library knows neither comments with `#` nor the no-break spaces of pasted text.
  const text = saved.replace(
    STRING_OR_BLANK,
    (blank, string?: string) => string ?? blank.replace(/[^\r\n]/g, " "),
  );
  const misread = text.split(LINE_END).findIndex(isMisread);
  if (misread >= 0) {
    const expected = "text in UTF-8, or in UTF-16 with a byte order mark";
    return { kind: "error", message: `line ${misread + 1}: expected ${expected}` };
  }
  const errors: ParseError[] = [];
  const tree = parseTree(text, errors, { allowTrailingComma: true, allowEmptyContent: true });
  if (errors.length > 0) return { kind: "error", message: describeFirst(errors, text) };
  const repeated: string[] = [];
  return { kind: "value", value: tree && toValue(tree, repeated), repeated };
}

/** Adds to `repeated` the keys that an object has more than once. The last value counts. */
function toValue({ type, value, children = [] }: Node, repeated: string[]): unknown {
  if (type === "array") return children.map((item) => toValue(item, repeated));
  if (type !== "object") return value;
  const entries = new Map<string, unknown>();
  for (const property of children) {
    const [key, content] = property.children as [Node, Node];
    if (entries.has(key.value)) repeated.push(key.value);
    entries.set(key.value, toValue(content, repeated));
  }
  return Object.fromEntries(entries);
}

function describeFirst(errors: readonly ParseError[], text: string): string {
  const offset = errors[0]?.offset ?? 0;
  const lines = text.slice(0, offset).split(LINE_END);
  const place = `line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}`;
  // After an unknown word, the next error says what is missing in its place.
  const [expected = "JSON"] = errors.flatMap(
    ({ error }) => EXPECTED[printParseErrorCode(error)] ?? [],
  );
  const word = WORD.exec(text.slice(offset))?.[0];
  const found = word === undefined ? "the end of the file" : `'${plainLine(word, 40)}'`;
  return `${place}: expected ${expected}, found ${found}`;
}
