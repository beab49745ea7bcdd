/** Draws one line of a log. */
import type { JSX } from "preact";
import type { Search } from "./log-search.ts";
import type { ShownLine } from "./log-stream.ts";
import { formatLogTime } from "./log-time.ts";

export interface TaskLabel {
  /** What all tasks of the log share: `shop_web`, or `shop_` in a stack's log. */
  readonly service: string;
  /** The rest of the task's name, such as `.1`. */
  readonly slot: string;
  /** Selects one of the CSS classes `colour-0` to `colour-7`. */
  readonly colour: number;
}

export interface RowLook {
  readonly search: Search | undefined;
  readonly isUtc: boolean;
  readonly labelOf: (task: string) => TaskLabel;
  /** The width of the column of task names, in characters. */
  readonly taskColumns: number;
  readonly slotColumns: number;
}

interface LogRowProps {
  readonly line: ShownLine;
  readonly look: RowLook;
  readonly isChosen: boolean;
  /** The number of characters at which the text wraps, or undefined if it does not wrap. */
  readonly wrapAt: number | undefined;
  readonly onClick?: () => void;
}

export function LogRow({ line, look, isChosen, wrapAt, onClick }: LogRowProps): JSX.Element {
  const { day, time, millis } = formatLogTime(line.atMs, look.isUtc);
  const task = look.labelOf(line.task);
  const parts = look.search?.split(line.text) ?? [line.text];
  const text = parts.map((part, index) => (index % 2 === 1 ? <mark>{part}</mark> : part));
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: the list has keys that choose a line
    // biome-ignore lint/a11y/noStaticElementInteractions: as above
    <div class={`log-row ${line.level ?? ""} ${isChosen ? "chosen" : ""}`} onClick={onClick}>
      <span class="log-time">
        <span class="log-day">{day} </span>
        {time}
        <span class="log-millis">{millis}</span>
      </span>
      <span class={`log-task clip colour-${task.colour}`}>
        <span class="log-service">{task.service}</span>
        {task.slot}
      </span>
      {wrapAt === undefined ? (
        <span class="log-text">{text}</span>
      ) : (
        // The extra half column keeps rounding from wrapping a line too early.
        <span class="log-text wraps" style={{ width: `${wrapAt + 0.5}ch` }}>
          {text}
        </span>
      )}
    </div>
  );
}
