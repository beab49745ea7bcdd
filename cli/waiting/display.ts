/** Shows the services' progress: as lines that a terminal redraws, or as a line for each change. */
import { plainLine } from "../../shared/util/plain-text.ts";
import { joinLines } from "../base/output.ts";
import type { ServiceProgress } from "./service-progress.ts";

/** A terminal that does not know its size has 0 for both. */
export interface Terminal {
  readonly columns: number;
  readonly rows: number;
}

type Line = Pick<ServiceProgress, "state" | "name" | "count" | "text">;

const MARKS: Readonly<Record<ServiceProgress["state"], string>> = {
  done: "✔",
  settling: "·",
  waiting: "·",
  held: "·",
  blocked: "!",
  canary: "!",
  failed: "✘",
};
const MAX_WARNINGS = 3;
const MAX_TEXT = 500;
const CLEAR_BELOW = "\u001b[J";
/** A line with wide characters must not wrap, or the next drawing would start in the wrong row. */
const [NO_WRAP, WRAP] = ["\u001b[?7l", "\u001b[?7h"];

export class ProgressDisplay {
  readonly #write: (text: string) => void;
  readonly #terminal: Terminal | false;
  #services: readonly Line[] = [];
  #warnings: readonly string[] = [];
  #shown: readonly string[] = [];
  /** The lines of waiting services that were written without a terminal. */
  readonly #waits = new Set<string>();
  #isFinished = false;

  constructor(write: (text: string) => void, terminal: Terminal | false) {
    this.#write = write;
    this.#terminal = terminal;
  }

  /** @param warnings stand below the services */
  show(services: readonly Line[], warnings: readonly string[] = []): void {
    this.#services = services;
    this.#warnings = warnings.slice(0, MAX_WARNINGS);
    this.#draw();
  }

  /** The warning stays below the services until the next `show`. */
  warn(text: string): void {
    this.#warnings = [text];
    this.#draw();
  }

  /** Leaves all lines on a terminal, whatever its size. */
  finish(): void {
    if (this.#isFinished || this.#terminal === false) return;
    this.#isFinished = true;
    this.#write(`${this.#erase()}${joinLines(this.#lines(this.#services))}`);
  }

  #draw(): void {
    const before = this.#shown;
    if (this.#terminal === false) {
      this.#shown = this.#lines(this.#services);
      // A rolling update passes the same steps again and again, and a log needs each one once.
      const changed = this.#shown.filter(
        (line, at) => line !== before[at] && !this.#waits.has(line),
      );
      for (const [at, line] of this.#shown.entries())
        if (this.#services[at]?.state === "waiting") this.#waits.add(line);
      if (changed.length > 0) this.#write(joinLines(changed));
      return;
    }
    const lines = this.#fitted(this.#terminal);
    if (joinLines(lines) === joinLines(before)) return;
    this.#write(`${this.#erase()}${NO_WRAP}${joinLines(lines)}${WRAP}`);
    this.#shown = lines;
  }

  /** The cursor can't go back to rows that have scrolled away, so unfinished services come first. */
  #fitted({ columns, rows }: Terminal): readonly string[] {
    const room = Math.max(1, (rows || 24) - 2 - Math.max(1, this.#warnings.length));
    const isDone = ({ state }: Line): number => Number(state === "done");
    const hidden = this.#services.length - room;
    const first = this.#services.toSorted((a, b) => isDone(a) - isDone(b)).slice(0, room);
    const lines =
      hidden > 0 ? [...this.#lines(first), `  and ${hidden} more`] : this.#lines(this.#services);
    return lines.map((line) => plainLine(line, columns || 80));
  }

  #erase(): string {
    const up = this.#shown.length > 0 ? `\u001b[${this.#shown.length}A` : "";
    return `\r${up}${CLEAR_BELOW}`;
  }

  #lines(services: readonly Line[]): readonly string[] {
    const width = Math.max(0, ...services.map(({ name }) => name.length));
    const hasCounts = services.some(({ count }) => count !== "");
    const lines = services.map(
      ({ state, name, count, text }) =>
        `${MARKS[state]} ${name.padEnd(width)}  ${hasCounts ? `${count.padEnd(3)}  ` : ""}${text}`,
    );
    return [...lines, ...this.#warnings].map((line) => plainLine(line, MAX_TEXT));
  }
}
