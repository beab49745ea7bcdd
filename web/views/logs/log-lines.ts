/** Holds the loaded log lines in order of time, and tracks which of them pass the filters. */
import type { Instant } from "../../../shared/util/clock.ts";
import type { ShownLine } from "./log-stream.ts";

export type Filter = (line: ShownLine) => boolean;

/** The page drops the oldest lines beyond this number, because more would slow the browser. */
export const MOST_LINES = 200_000;

const nothing: Filter = () => false;
const everything: Filter = () => true;

export class LogLines {
  #all: readonly ShownLine[] = [];
  #shown: readonly ShownLine[] = [];
  #found: readonly ShownLine[] = [];
  #isShown = everything;
  #isFound = nothing;

  get all(): readonly ShownLine[] {
    return this.#all;
  }

  get shown(): readonly ShownLine[] {
    return this.#shown;
  }

  /** The shown lines that match the search. */
  get found(): readonly ShownLine[] {
    return this.#found;
  }

  /** Inserts lines by time. Nodes send at their own pace, so a new line may precede held ones. */
  add(lines: readonly ShownLine[]): void {
    const sorted = lines.toSorted(byTime);
    const [first] = sorted;
    if (first === undefined) return;
    const before = (held: readonly ShownLine[]) => held.slice(0, firstAt(held, first.atMs));
    const kept = before(this.#all);
    const tail = this.#all.slice(kept.length).concat(sorted).sort(byTime);
    const shown = tail.filter(this.#isShown);
    this.#all = kept.concat(tail);
    this.#shown = before(this.#shown).concat(shown);
    this.#found = before(this.#found).concat(shown.filter(this.#isFound));
    this.#dropOldest();
  }

  filter(isShown: Filter = everything, isFound: Filter = nothing): void {
    this.#isShown = isShown;
    this.#isFound = isFound;
    this.#shown = this.#all.filter(isShown);
    this.#found = this.#shown.filter(isFound);
  }

  #dropOldest(): void {
    const [first] = this.#all.slice(-MOST_LINES);
    if (this.#all.length <= MOST_LINES || first === undefined) return;
    const after = (held: readonly ShownLine[]) => held.slice(firstAt(held, first.atMs));
    this.#all = after(this.#all);
    this.#shown = after(this.#shown);
    this.#found = after(this.#found);
  }
}

/** Returns the index of the first line at that time or later. */
export function firstAt(lines: readonly ShownLine[], atMs: Instant): number {
  let low = 0;
  let high = lines.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((lines[middle]?.atMs ?? 0) < atMs) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the index of this line among those of another reader, or -1. */
export function indexOfSame(lines: readonly ShownLine[], line: ShownLine | undefined): number {
  if (line === undefined) return -1;
  let same = -1;
  for (let at = firstAt(lines, line.atMs); lines[at]?.atMs === line.atMs; at++) {
    if (lines[at] === line) return at;
    if (same < 0 && lines[at]?.task === line.task && lines[at]?.text === line.text) same = at;
  }
  return same;
}

export interface Page {
  readonly lines: readonly ShownLine[];
  /** True if the log has no older lines. */
  readonly isFirst: boolean;
}

/**
 * Cuts the last lines of each task down to the period in which no task's lines are missing. A busy
 * task's last lines may cover one second, while those of a quiet task cover days.
 * @param most how many lines of each task were requested
 * @param groupOf names a task's node, if that many lines of each node were requested
 */
export function wholePage(
  lines: readonly ShownLine[],
  most: number,
  groupOf: (task: string) => string = (task) => task,
): Page {
  const tasks = new Map<string, { count: number; fromMs: Instant }>();
  for (const { task, atMs } of lines) {
    const own = tasks.get(groupOf(task)) ?? { count: 0, fromMs: atMs };
    tasks.set(groupOf(task), { count: own.count + 1, fromMs: Math.min(own.fromMs, atMs) });
  }
  const cut = [...tasks.values()].filter(({ count }) => count >= most);
  const fromMs = Math.max(...cut.map((own) => own.fromMs));
  return { lines: lines.filter(({ atMs }) => atMs >= fromMs), isFirst: cut.length === 0 };
}

/** Returns the time of the newest line of each task. */
export function newestOf(lines: readonly ShownLine[]): ReadonlyMap<string, Instant> {
  const newest = new Map<string, Instant>();
  for (const { task, atMs } of lines) newest.set(task, Math.max(atMs, newest.get(task) ?? 0));
  return newest;
}

function byTime(a: ShownLine, b: ShownLine): number {
  return a.atMs - b.atMs;
}
