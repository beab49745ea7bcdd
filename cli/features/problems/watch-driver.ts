/** Follows a cluster's status until Ctrl-C: redraws a terminal, or prints what has changed. */
import { withoutColours } from "../../base/colour.ts";
import { asCliError, CliError, EXIT } from "../../base/exit.ts";
import { joinLines } from "../../base/output.ts";
import { poll } from "../../base/poll.ts";
import type { CliContext } from "../../context/context.ts";
import { painted, type Style, timeText } from "../../waiting/problem-text.ts";
import { changesBetween, type Look, noticesBetween } from "./changes.ts";
import { readStatus } from "./read-driver.ts";
import { statusLines } from "./status-text.ts";

/** Shows a look. The first one has none before it. */
type Show = (look: Look, before: Look | undefined) => void;

const MIN_PAUSE_MS = 1_000;
const MAX_PAUSE_MS = 5_000;
/** A large cluster answers slowly, and is asked less often. */
const PAUSE_PER_MS = 10;
const KEPT_NOTICES = 2;
const [HOME, CLEAR_RIGHT, CLEAR_BELOW] = ["\u001b[H", "\u001b[K", "\u001b[J"];
/** A line that wrapped unexpectedly would push the verdict off the screen. */
const [NO_WRAP, WRAP] = ["\u001b[?7l", "\u001b[?7h"];

export function styleOf({ screen, address, advise }: CliContext): Style {
  const columns = screen === "none" ? Number.POSITIVE_INFINITY : process.stdout.columns || 80;
  return { hasColours: screen === "colour", columns, address, advise };
}

/** The first request must succeed, so that a wrong address is an error. */
export async function watchStatus(context: CliContext, asJson: boolean): Promise<void> {
  const canRedraw = context.screen !== "none" && process.env["TERM"] !== "dumb";
  const show = asJson ? printLists(context) : canRedraw ? redraw(context) : printChanges(context);
  context.endWithReader?.();
  let look: Look = { status: await readStatus(context) };
  show(look, undefined);
  await poll(context, {
    everyMs: MIN_PAUSE_MS,
    pausesFirst: true,
    pauseAfter: (_none, tookMs) =>
      Math.min(MAX_PAUSE_MS, Math.max(MIN_PAUSE_MS, tookMs * PAUSE_PER_MS)),
    interrupted: "",
    ask: async () => {
      const before = look;
      look = await lookAgain(context, before);
      show(look, before);
    },
    until: () => false,
  });
}

async function lookAgain(context: CliContext, { status }: Look): Promise<Look> {
  try {
    return { status: await readStatus(context) };
  } catch (error) {
    if (context.signal.aborted) throw new CliError(EXIT.interrupted, "");
    const known = asCliError(error);
    if (known === undefined) throw error;
    return { status, failure: known.message };
  }
}

function datedNotices(context: CliContext, look: Look, before = look): readonly string[] {
  return noticesBetween(before, look).map((notice) => `${timeText(context.now())} ${notice}`);
}

function printLists(context: CliContext): Show {
  return (look, before) => {
    context.note(joinLines(datedNotices(context, look, before)));
    const contentOf = (one?: Look): string => JSON.stringify({ ...one?.status.list, atMs: 0 });
    if (contentOf(look) === contentOf(before)) return;
    context.write(`${JSON.stringify(look.status.list)}\n`);
  };
}

function printChanges(context: CliContext): Show {
  return (look, before) => {
    const style = styleOf(context);
    const paragraphs =
      before === undefined
        ? [statusLines(look.status, style)]
        : changesBetween(before.status, look.status, style);
    const time = timeText(context.now());
    const dated = paragraphs.flatMap(([first, ...rest]) => [`${time} ${first}`, ...rest]);
    context.raw(joinLines([...datedNotices(context, look, before), ...dated]));
  };
}

function redraw(context: CliContext): Show {
  let notices: readonly string[] = [];
  let answeredMs = context.now();
  return (look, before) => {
    notices = [...notices, ...datedNotices(context, look, before)].slice(-KEPT_NOTICES);
    if (look.failure === undefined) answeredMs = context.now();
    const style = styleOf(context);
    const time = timeText(answeredMs);
    const stale = `? The manager does not answer. This is how it was at ${time}:`;
    const head = look.failure === undefined ? [] : [painted(style, "red", stale)];
    const foot = ["", ...notices, `As of ${time}. Ctrl-C ends.`];
    // An old verdict loses its colour, so that nobody takes its green for the present.
    const shown = { ...style, hasColours: style.hasColours && look.failure === undefined };
    const room = (process.stdout.rows || 24) - head.length - foot.length - 1;
    const cleared = (line: string): string => CLEAR_RIGHT + line;
    const body = fitted(look, shown, room).map((line) => drawn(line, style));
    const rows = joinLines([...head.map(cleared), ...body, ...foot.map(cleared)]);
    context.raw(`${HOME}${NO_WRAP}${rows}${WRAP}${CLEAR_BELOW}`);
  };
}

function fitted({ status }: Look, style: Style, room: number): readonly string[] {
  const whole = statusLines(status, style);
  if (linesWithin(whole, style, room) === whole.length) return whole;
  const brief = statusLines(status, { ...style, isBrief: true });
  const count = Math.max(1, linesWithin(brief, style, room - 1));
  return [...brief.slice(0, count), "… `skep status` shows everything."];
}

/** Counts the first lines that fit whole into this many rows. */
function linesWithin(lines: readonly string[], { columns }: Style, rows: number): number {
  let left = rows;
  return lines.filter((line) => {
    left -= Math.max(1, Math.ceil(withoutColours(line).length / columns));
    return left >= 0;
  }).length;
}

/** A line that is wider than the screen may be a command, so it goes on in the next row. */
function drawn(line: string, { columns }: Style): string {
  const { length } = withoutColours(line);
  if (length <= columns) return CLEAR_RIGHT + line;
  // In a full row, the cursor still stands on the last character.
  return `${WRAP}${line}${length % columns === 0 ? "" : CLEAR_RIGHT}${NO_WRAP}`;
}
