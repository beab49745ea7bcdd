/** Draws problems as bars and events as dots. Dragging over them shows the cluster as it was. */
import { type Signal, signal } from "@preact/signals";
import type { JSX, TargetedEvent, TargetedPointerEvent } from "preact";
import {
  TIMELINE_KINDS,
  type Timeline,
  type TimelineKind,
} from "../../../shared/features/live/protocol.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { moment, setParams } from "../../address-client.ts";
import { now } from "../../cluster.ts";
import { formatMoment } from "../../format.ts";
import { lastedAt } from "../../verdict.ts";
import { describeCounts } from "./kinds.ts";
import { shownWindow, timeline, timelineProblems } from "./timeline-client.ts";
import {
  bucketOf,
  gapsIn,
  isRecorded,
  percent,
  positionOf,
  spanStyle,
  type Window,
} from "./window.ts";

/** The strip has a lane for problems, and below it these two for events. */
const LANES: Readonly<Record<TimelineKind, number>> = {
  failure: 0,
  health: 0,
  deploy: 1,
  node: 1,
  election: 1,
};

/** The moment under the pointer. */
const pointed: Signal<Instant | undefined> = signal(undefined);

export function Lanes(): JSX.Element {
  const window = shownWindow.value;
  const at = moment.value;
  const record = timeline.value;
  const told = at === undefined ? "now" : `${formatMoment(at)}: ${describe(at)}`;
  return (
    <div
      class="lanes"
      role="slider"
      tabIndex={0}
      aria-label="Time that the page shows"
      aria-valuemin={window.fromMs}
      aria-valuemax={window.toMs}
      aria-valuenow={at ?? window.toMs}
      aria-valuetext={told}
      onKeyDown={onKey}
      onPointerDown={(event) => {
        event.currentTarget.setPointerCapture(event.pointerId);
        show(momentUnder(event));
      }}
      onPointerMove={(event) => {
        pointed.value = momentUnder(event);
        if (event.buttons === 1) show(pointed.value);
      }}
      onPointerLeave={() => {
        pointed.value = undefined;
      }}
    >
      <svg viewBox={`0 0 ${window.buckets} 2`} preserveAspectRatio="none" aria-hidden="true">
        {record !== undefined &&
          TIMELINE_KINDS.toReversed().map((kind) => (
            <path key={kind} data-kind={kind} d={marks(record, kind, window)} />
          ))}
      </svg>
      {timelineProblems.value.map(({ id, severity, startedMs, endedMs = window.toMs }) => (
        <i
          key={`${id} ${startedMs}`}
          class="span"
          data-tone={severity}
          style={spanStyle(window, startedMs, endedMs)}
        />
      ))}
      {record !== undefined &&
        gapsIn(record, window).map(([start, end]) => (
          <div
            key={start}
            class="gap"
            title="Not recorded"
            style={{ left: percent(start), width: percent(end - start) }}
          />
        ))}
      {at !== undefined && <div class="head" style={{ left: percent(positionOf(window, at)) }} />}
      <Pointed window={window} />
    </div>
  );
}

function Pointed({ window }: { readonly window: Window }): JSX.Element | null {
  const at = pointed.value;
  if (at === undefined) return null;
  const position = positionOf(window, at);
  const style = position < 0.5 ? { left: percent(position) } : { right: percent(1 - position) };
  return (
    <div class="pointed" style={style} aria-hidden="true">
      {formatMoment(at)} <span class="muted">{describe(at)}</span>
    </div>
  );
}

/** Draws a dot for each bucket with events, and a line for as long as an event kept repeating. */
function marks({ counts, events }: Timeline, kind: TimelineKind, window: Window): string {
  const y = LANES[kind] + 0.5;
  const x = (at: Instant): number => positionOf(window, at) * window.buckets;
  const dots = counts[kind].map((count, i) => (count === 0 ? "" : `M${i + 0.5} ${y}h0`));
  const lines = events.map(({ kind: own, atMs, lastMs }) =>
    own === kind && lastMs !== undefined ? `M${x(atMs)} ${y}H${x(lastMs)}` : "",
  );
  return [...dots, ...lines].join("");
}

/** Describes the problems at this moment, and the events in the bucket that contains it. */
function describe(at: Instant): string {
  const record = timeline.value;
  if (record === undefined) return "";
  if (!isRecorded(record, at)) return "not recorded";
  const [first, ...others] = timelineProblems.value.filter((problem) => lastedAt(problem, at));
  if (first !== undefined)
    return others.length === 0 ? first.title : `${first.title}, and ${others.length} more`;
  const bucket = bucketOf(shownWindow.value, at);
  return describeCounts((kind) => record.counts[kind][bucket] ?? 0);
}

function momentUnder({ currentTarget, clientX }: TargetedPointerEvent<HTMLElement>): Instant {
  const { left, width } = currentTarget.getBoundingClientRect();
  const { fromMs, toMs } = shownWindow.peek();
  const share = Math.min(1, Math.max(0, (clientX - left) / width));
  return Math.round(fromMs + share * (toMs - fromMs));
}

/** Shows the cluster at this moment. A moment within half a bucket of now makes the page live. */
function show(at: Instant): void {
  const { toMs, fromMs, buckets } = shownWindow.peek();
  const isNow = at >= now.peek() - (toMs - fromMs) / buckets / 2;
  setParams({ at: isNow ? undefined : String(at) });
}

function onKey(event: TargetedEvent<HTMLElement, KeyboardEvent>): void {
  const { fromMs, toMs, buckets } = shownWindow.peek();
  const bucketMs = (toMs - fromMs) / buckets;
  const at = moment.peek() ?? now.peek();
  const targets: Readonly<Record<string, Instant>> = {
    ArrowLeft: at - bucketMs,
    ArrowDown: at - bucketMs,
    ArrowRight: at + bucketMs,
    ArrowUp: at + bucketMs,
    PageDown: at - 10 * bucketMs,
    PageUp: at + 10 * bucketMs,
    Home: fromMs,
    End: toMs,
  };
  const target = targets[event.key];
  if (target === undefined) return;
  event.preventDefault();
  show(Math.round(Math.max(fromMs, target)));
}
