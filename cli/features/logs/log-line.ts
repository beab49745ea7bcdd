/** Parses the lines of a service's log, and shows them with the name of their task. */
import { plainText } from "../../../shared/util/plain-text.ts";
import { COLOUR_CODE } from "../../base/colour.ts";
import type { Screen } from "../../context/context.ts";

export interface LogsOptions {
  readonly follow?: boolean;
  readonly since?: string;
  readonly until?: string;
  readonly tail: string;
  readonly timestamps?: boolean;
  readonly raw?: boolean;
  readonly grep?: string;
  readonly fixedStrings?: boolean;
  readonly ignoreCase?: boolean;
  readonly json?: boolean;
}

export interface LogLine {
  /** Empty unless the request asked for timestamps. */
  readonly time: string;
  readonly taskId: string;
  readonly nodeId: string;
  /** Without the line break at its end. */
  readonly text: string;
}

const DETAILS = /^(?:(\d{4}-\S+) )?(\S*com\.docker\.swarm\.\S+) (.*)$/s;
const TASK_ID = /(?:^|,)com\.docker\.swarm\.task\.id=([\w-]+)/;
const NODE_ID = /(?:^|,)com\.docker\.swarm\.node\.id=([\w-]+)/;

/** The line must have the API's `details`. A line without them belongs to no task. */
export function parseLogLine(line: string): LogLine {
  const [, time = "", details = "", text = line] = DETAILS.exec(line) ?? [];
  const idOf = (pattern: RegExp): string => pattern.exec(details)?.[1] ?? "";
  return { time, taskId: idOf(TASK_ID), nodeId: idOf(NODE_ID), text };
}

/** Formats a line of `skep logs`, with its line break. */
export function shownLine(
  prefix: string,
  { time, text }: Pick<LogLine, "time" | "text">,
  { raw, timestamps }: LogsOptions,
  screen: Screen,
): string {
  const stamp = timestamps === true ? `${time} ` : "";
  if (raw !== true) return withPrefix(prefix + stamp, text, screen);
  return screen === "none" ? `${stamp}${text}\n` : withPrefix(stamp, text, screen);
}

/**
 * Returns the text after its prefix, with a line break. A task can't move the cursor or overwrite
 * its prefix, also where a pipe leads to a terminal: a carriage return starts a new line, and only
 * colours pass, to a screen that has them.
 */
export function withPrefix(prefix: string, text: string, screen: Screen): string {
  const parts = text.replace(/\r+$/, "").split("\r");
  return parts.map((part) => `${prefix}${asText(part, screen)}\n`).join("");
}

/** For a piece of a log without prefixes, which may end inside a line. */
export function asLines(text: string, screen: Screen): string {
  return asText(text.replace(/\r+\n?/g, "\n"), screen);
}

function asText(text: string, screen: Screen): string {
  const pieces = text.split(COLOUR_CODE);
  const keepsColours = screen === "colour" && pieces.length > 1;
  const shown = pieces.map((piece, index) => {
    if (index % 2 === 0) return plainText(piece);
    return keepsColours ? piece : "";
  });
  return shown.join("") + (keepsColours ? "\u001b[0m" : "");
}

/**
 * Merges lists that are each in the order of time. It holds one line of each list, so memory does
 * not grow with the logs.
 */
export async function* mergeByTime<Line extends Pick<LogLine, "time">>(
  lists: readonly AsyncIterator<Line>[],
): AsyncGenerator<Line> {
  const heads = await Promise.all(lists.map(async (list) => ({ list, next: await list.next() })));
  for (;;) {
    let first: { head: (typeof heads)[number]; line: Line } | undefined;
    for (const head of heads) {
      if (head.next.done === true) continue;
      const line = head.next.value;
      // The API writes every time with nine decimals, so times compare as text.
      if (first === undefined || line.time < first.line.time) first = { head, line };
    }
    if (first === undefined) return;
    yield first.line;
    first.head.next = await first.head.list.next();
  }
}
