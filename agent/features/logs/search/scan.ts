/** Finds the wanted lines in a block of a log's text, without looking at most lines. */
import { compilePattern } from "../../../../shared/features/logs/pattern.ts";
import { admitsRequest } from "../../../../shared/features/logs/requests.ts";
import {
  type FoundLine,
  type LogSearch,
  logTime,
} from "../../../../shared/features/logs/search.ts";
import { TERMINAL_CODE } from "../../../../shared/features/logs/terminal-codes.ts";
import { HEAD_BYTES, NEWLINE, TIME_BYTES } from "../log-text.ts";

/** `text` has whole lines. */
export type Scan = (task: string, text: Buffer) => FoundLine[];

/** Returns the position of the next byte that may belong to a matching line, or -1. */
type Seek = (from: number) => number;

const ESCAPE = 0x1b;
const MAX_CLUE_BYTES = 40;
const STDERR = "e".charCodeAt(0);

/** Throws for an invalid pattern. */
export function createScan(search: LogSearch): Scan {
  const { matches, clues } = compilePattern(search, "grep");
  const seekIn = createSeek(clues, search.ignoresCase);
  const since = logTime(search.sinceMs);
  const until = search.untilMs === 0 ? "~" : logTime(search.untilMs, 999_999);
  return (task, block) => {
    const found: FoundLine[] = [];
    const seek = seekIn(block);
    for (let hit = seek(0); hit >= 0 && hit < block.length;) {
      const start = block.lastIndexOf(NEWLINE, hit) + 1;
      const end = block.indexOf(NEWLINE, hit);
      if (end < 0) break;
      hit = seek(end + 1);
      const text = block.toString("utf8", start + HEAD_BYTES, end);
      if (search.requests && !admitsRequest(search.requests, text)) continue;
      if (!matches(text)) continue;
      const time = block.toString("latin1", start, start + TIME_BYTES);
      if (time < since || time > until) continue;
      const stream = block[start + TIME_BYTES + 1] === STDERR ? "stderr" : "stdout";
      found.push({ kind: "line", time, task, stream, text });
    }
    return found;
  };
}

function createSeek(clues: readonly string[], ignoresCase: boolean): (block: Buffer) => Seek {
  if (clues.length === 0) return () => (from) => from;
  const texts = clues.map((clue) => Buffer.from(clue).subarray(0, MAX_CLUE_BYTES));
  // These expressions read each byte as one character, and can match a text in only one way.
  const expressionOf = (between: string): RegExp => {
    const escaped = (byte: number): string => `\\x${byte.toString(16).padStart(2, "0")}`;
    const sources = texts.map((text) => [...text].map(escaped).join(between));
    return new RegExp(sources.join("|"), ignoresCase ? "gi" : "g");
  };
  const [plain, coloured] = [expressionOf(""), expressionOf(`(?:${TERMINAL_CODE})*`)];
  const only = texts.length === 1 && !ignoresCase ? texts[0] : undefined;
  return (block) => {
    const hasCodes = block.includes(ESCAPE);
    if (only !== undefined && !hasCodes) return (from) => block.indexOf(only, from);
    const expression = hasCodes ? coloured : plain;
    const bytes = block.toString("latin1");
    return (from) => {
      expression.lastIndex = from;
      return expression.exec(bytes)?.index ?? -1;
    };
  };
}
