/** Compiles the pattern of a search. RE2 matches in linear time, whatever the pattern is. */
import { RE2JS } from "re2js";
import { refuse, show } from "../../util/document.ts";
import { messageOf } from "../../util/errors.ts";
import { type LogPattern, MAX_PATTERN_LENGTH } from "./search.ts";
import { withoutTerminalCodes } from "./terminal-codes.ts";

export interface Matcher {
  /** Matches the line as people see it: without colour codes, and without a terminal's `\r`. */
  readonly matches: (text: string) => boolean;
  /**
   * Each matching line shows one of these texts, in any case if the pattern ignores case. Looking
   * for them is far faster than the pattern. Empty if no such texts are known.
   */
  readonly clues: readonly string[];
}

function shown(line: string): string {
  const text = withoutTerminalCodes(line);
  return text.endsWith("\r") ? text.slice(0, -1) : text;
}

/** @param field names the pattern in the refusal of an invalid one */
export function compilePattern({ grep, isFixed, ignoresCase }: LogPattern, field: string): Matcher {
  if (grep.length > MAX_PATTERN_LENGTH || grep.includes("\n")) {
    refuse(field, `${show(grep)}: expected one line of at most ${MAX_PATTERN_LENGTH} characters`);
  }
  const isPlain = isFixed || !/[\\^$.|?*+()[\]{}]/.test(grep);
  if (isPlain && !ignoresCase) {
    return { matches: (text) => shown(text).includes(grep), clues: grep === "" ? [] : [grep] };
  }
  const source = isPlain ? RE2JS.quote(grep) : grep;
  try {
    const expression = RE2JS.compile(source, ignoresCase ? RE2JS.CASE_INSENSITIVE : 0);
    return { matches: (text) => expression.test(shown(text)), clues: cluesOf(source) };
  } catch (error) {
    const reason = messageOf(error).replace("error parsing regexp: ", "");
    return refuse(
      field,
      `${show(grep)}: expected a regular expression in RE2's syntax (${reason})`,
    );
  }
}

/** An escape, a class, a repetition, the start of a group, or one character. */
const TOKEN = /\\.|\[\^?\]?(?:\[:\^?\w+:\]|\\.|[^\]\\])*\]|\{\d+(?:,\d*)?\}|\(\?:|./gs;
/** Flags, and escapes that are longer than two characters, change what the next tokens mean. */
const UNREAD = /\(\?[^:]|\\[\dxpPQ]/;
const PLAIN_ASCII = /^(?:[\w !"#%&',/:;<=>@`~-]|\\[ -/:-@[-`{-~])$/;
const MAY_OMIT = /^(?:[?*]|\{\d.*)$/;

/** The pattern must be valid. */
function cluesOf(source: string): readonly string[] {
  return UNREAD.test(source) ? [] : cluesOfGroup([...(source.match(TOKEN) ?? [])]);
}

/** Takes the tokens up to the end of the group, and returns the best clues of its alternatives. */
function cluesOfGroup(tokens: string[]): readonly string[] {
  const alternatives: (readonly string[])[] = [];
  let best: readonly string[] = [];
  let run = "";
  const consider = (clues: readonly string[]): void => {
    if (shortestOf(clues) > shortestOf(best)) best = clues;
  };
  for (;;) {
    const token = tokens.shift() ?? ")";
    const inner = token.startsWith("(") ? cluesOfGroup(tokens) : [];
    const isRequired = !MAY_OMIT.test(tokens[0] ?? "");
    if (isRequired && PLAIN_ASCII.test(token)) {
      run += token.at(-1);
      continue;
    }
    consider([run]);
    if (isRequired) consider(inner);
    run = "";
    if (token !== "|" && token !== ")") continue;
    alternatives.push(best);
    best = [];
    if (token === ")") return alternatives.some(({ length }) => !length) ? [] : alternatives.flat();
  }
}

function shortestOf(clues: readonly string[]): number {
  return clues.length === 0 ? 0 : Math.min(...clues.map(({ length }) => length));
}
