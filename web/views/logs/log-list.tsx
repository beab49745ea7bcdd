/** Draws only the visible lines of a log, so that 100,000 lines scroll as smoothly as ten. */
import type { Signal } from "@preact/signals";
import type { JSX, RefObject } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { type Layout, layOut, lineAt, rowCount } from "./log-layout.ts";
import { firstAt } from "./log-lines.ts";
import { LogRow, type RowLook } from "./log-row.tsx";
import type { ShownLine } from "./log-stream.ts";

export interface LogListProps extends RowLook {
  readonly lines: readonly ShownLine[];
  readonly wraps: boolean;
  readonly chosen: Signal<ShownLine | undefined>;
  /** While this is true, the list scrolls to its end whenever lines arrive. */
  readonly follows: Signal<boolean>;
  readonly reachedTop: () => void;
}

/** The list draws this many extra rows above and below the visible ones. */
const SPARE_ROWS = 15;

interface Size {
  readonly rowPx: number;
  readonly heightPx: number;
  /** The number of characters that fit in a row beside the time and the task's name. */
  readonly columns: number;
}

export function LogList(props: LogListProps): JSX.Element {
  const { lines, wraps, chosen, follows, taskColumns, slotColumns } = props;
  const box = useRef<HTMLDivElement>(null);
  const [topPx, setTopPx] = useState(0);
  const { rowPx, heightPx, columns } = useSize(box, taskColumns);
  const wrapAt = wraps ? columns : undefined;
  const layout = useMemo(() => layOut(lines, wrapAt), [lines, wrapAt]);
  const hold = useAnchor(box, props, layout, rowPx);
  useSight(box, lines, chosen.value, layout, rowPx);
  const first = lineAt(layout, Math.floor(topPx / rowPx) - SPARE_ROWS);
  const last = lineAt(layout, Math.ceil((topPx + heightPx) / rowPx) + SPARE_ROWS);
  const scrolled = (): void => {
    const at = box.current;
    if (at === null) return;
    setTopPx(at.scrollTop);
    hold(at.scrollTop);
    follows.value = at.scrollHeight - at.scrollTop - at.clientHeight < rowPx;
    if (at.scrollTop < SPARE_ROWS * rowPx && !follows.value) props.reachedTop();
  };
  return (
    <div
      class="log"
      ref={box}
      onScroll={scrolled}
      onKeyDown={(event) => moveChoice(event, lines, chosen)}
      role="log"
      aria-label="Lines"
      aria-live="off"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard scrolls it
      tabIndex={0}
      style={{ "--task-columns": `${taskColumns}ch`, "--slot-columns": `${slotColumns}ch` }}
    >
      <div class="log-probe" aria-hidden="true">
        <LogRow line={PROBE} look={props} isChosen={false} wrapAt={undefined} />
      </div>
      <div class="log-rows" style={{ height: `${rowCount(layout) * rowPx}px` }}>
        <div style={{ transform: `translateY(${(layout[first] ?? 0) * rowPx}px)` }}>
          {lines.slice(first, last + 1).map((line, index) => (
            <LogRow
              key={first + index}
              line={line}
              look={props}
              isChosen={line === chosen.value}
              wrapAt={wrapAt}
              onClick={() => {
                chosen.value = line === chosen.value ? undefined : line;
              }}
            />
          ))}
        </div>
      </div>
    </div>
  );
}

const PROBE_COLUMNS = 100;
const PROBE: ShownLine = { atMs: 0, task: "", isError: false, text: "0".repeat(PROBE_COLUMNS) };

/** Measures the list's height, and uses a hidden row to measure the row height and the columns. */
function useSize(box: RefObject<HTMLDivElement | null>, taskColumns: number): Size {
  const [size, setSize] = useState<Size>({ rowPx: 20, heightPx: 0, columns: 80 });
  useLayoutEffect(() => {
    const at = box.current;
    const text = at?.querySelector(".log-probe .log-text");
    if (!at || !text) return;
    const measure = (): void => {
      const { left, width, height } = text.getBoundingClientRect();
      const room = at.getBoundingClientRect().left + at.clientWidth - left;
      const columns = Math.max(10, Math.floor(room / (width / PROBE_COLUMNS)) - 1);
      setSize({ rowPx: height, heightPx: at.clientHeight, columns });
    };
    const observer = new ResizeObserver(measure);
    observer.observe(at);
    return () => observer.disconnect();
  }, [box, taskColumns]);
  return size;
}

/**
 * Keeps the scroll position when lines are added or filtered out: at the end while the list follows
 * the log, and otherwise at the line that was at the top.
 * @returns a function that remembers the top line; the caller must call it on every scroll
 */
function useAnchor(
  box: RefObject<HTMLDivElement | null>,
  { lines, follows }: LogListProps,
  layout: Layout,
  rowPx: number,
): (topPx: number) => void {
  const held = useRef<{ readonly line: ShownLine; readonly offsetPx: number } | null>(null);
  useLayoutEffect(() => {
    const at = box.current;
    if (at === null) return;
    if (follows.value) at.scrollTop = at.scrollHeight;
    else if (held.current !== null) {
      const { line, offsetPx } = held.current;
      at.scrollTop = (layout[indexOf(lines, line)] ?? 0) * rowPx + offsetPx;
    }
  }, [box, follows.value, lines, layout, rowPx]);
  return (topPx) => {
    const index = lineAt(layout, Math.floor(topPx / rowPx));
    const line = lines[index];
    held.current = line ? { line, offsetPx: topPx - (layout[index] ?? 0) * rowPx } : null;
  };
}

/** Scrolls to the chosen line if it is out of sight, for example when a search chose it. */
function useSight(
  box: RefObject<HTMLDivElement | null>,
  lines: readonly ShownLine[],
  chosen: ShownLine | undefined,
  layout: Layout,
  rowPx: number,
): void {
  useLayoutEffect(() => {
    const at = box.current;
    if (at === null || chosen === undefined) return;
    const topPx = (layout[indexOf(lines, chosen)] ?? 0) * rowPx;
    const isSeen = topPx >= at.scrollTop && topPx + rowPx <= at.scrollTop + at.clientHeight;
    if (!isSeen) at.scrollTop = topPx - at.clientHeight / 2;
  }, [chosen]);
}

/** Returns the index of the line, or of the next line if a filter hides this one. */
function indexOf(lines: readonly ShownLine[], line: ShownLine): number {
  const first = firstAt(lines, line.atMs);
  let index = first;
  while (lines[index]?.atMs === line.atMs && lines[index] !== line) index++;
  return lines[index] === line ? index : first;
}

function moveChoice(
  event: KeyboardEvent,
  lines: readonly ShownLine[],
  chosen: Signal<ShownLine | undefined>,
): void {
  const by = { ArrowUp: -1, ArrowDown: 1 }[event.key];
  const at = chosen.value === undefined ? -1 : lines.indexOf(chosen.value);
  if (event.key === "Enter" && at < 0) chosen.value = lines.at(-1);
  else if (event.key === "Escape" && at >= 0) chosen.value = undefined;
  else if (by !== undefined && at >= 0) chosen.value = lines[at + by] ?? chosen.value;
  else return;
  event.preventDefault();
}
