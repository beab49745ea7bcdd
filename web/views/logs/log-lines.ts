/** The lines that the page holds, by time, and which of them it shows. */
import type { Instant } from "../../../shared/clock.ts";
import type { ShownLine } from "./log-stream.ts";

export type Filter = (line: ShownLine) => boolean;

/** More would slow the browser down. */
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

  /** Those of the shown lines that a search finds. */
  get found(): readonly ShownLine[] {
    return this.#found;
  }

  /** Nodes send at their own pace, so that a line may belong before others. */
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

/** Index of the first line at that time or later. */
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

export interface Page {
  readonly lines: readonly ShownLine[];
  /** There are no older ones. */
  readonly isFirst: boolean;
}

/**
 * From the last lines of each task: what lacks none in between. A busy task's last lines are of the
 * last second, those of a quiet one of days.
 * @param most of each task
 */
export function wholePage(lines: readonly ShownLine[], most: number): Page {
  const tasks = new Map<string, { count: number; fromMs: Instant }>();
  for (const { task, atMs } of lines) {
    const own = tasks.get(task) ?? { count: 0, fromMs: atMs };
    tasks.set(task, { count: own.count + 1, fromMs: Math.min(own.fromMs, atMs) });
  }
  const cut = [...tasks.values()].filter(({ count }) => count >= most);
  const fromMs = Math.max(...cut.map((own) => own.fromMs));
  return { lines: lines.filter(({ atMs }) => atMs >= fromMs), isFirst: cut.length === 0 };
}

/** The newest line of each task. */
export function newestOf(lines: readonly ShownLine[]): ReadonlyMap<string, Instant> {
  const newest = new Map<string, Instant>();
  for (const { task, atMs } of lines) newest.set(task, Math.max(atMs, newest.get(task) ?? 0));
  return newest;
}

function byTime(a: ShownLine, b: ShownLine): number {
  return a.atMs - b.atMs;
}
