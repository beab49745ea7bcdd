/** Draws a lane for each kind of event. Dragging over the lanes shows the cluster as it was. */
import { type Signal, signal } from "@preact/signals";
import type { JSX, TargetedEvent, TargetedPointerEvent } from "preact";
import type { Instant } from "../../../shared/clock.ts";
import { TIMELINE_KINDS } from "../../../shared/live/protocol.ts";
import { moment, setParams } from "../../address-client.ts";
import { now } from "../../cluster.ts";
import { formatMoment } from "../../format.ts";
import { describeCounts } from "./kinds.ts";
import { shownWindow, timeline } from "./timeline-client.ts";
import { bucketOf, gapsIn, positionOf, type Window } from "./window.ts";

/** Heights of a lane and of a bar in it, in units of the drawing. */
const LANE = 10;
const BAR = 8;
/** A bar reaches its full height at this many events. */
const FULL = 32;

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
      <svg
        viewBox={`0 0 ${window.buckets} ${TIMELINE_KINDS.length * LANE}`}
        preserveAspectRatio="none"
        aria-hidden="true"
      >
        {record !== undefined &&
          TIMELINE_KINDS.map((kind, lane) => (
            <path key={kind} data-kind={kind} d={bars(record.counts[kind], lane)} />
          ))}
      </svg>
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

function bars(counts: readonly number[], lane: number): string {
  const bottom = (lane + 1) * LANE;
  return counts
    .map((count, i) => {
      if (count === 0) return "";
      const height = BAR * Math.min(1, 0.6 + (0.4 * Math.log2(count)) / Math.log2(FULL));
      return `M${i} ${bottom}v-${height.toFixed(1)}h1V${bottom}z`;
    })
    .join("");
}

/** Describes the events in the bucket that contains this moment. */
function describe(at: Instant): string {
  const record = timeline.value;
  if (record === undefined) return "";
  const isMissing =
    at < record.recordedFromMs || record.gaps.some(([from, to]) => from <= at && at < to);
  if (isMissing) return "not recorded";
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

function percent(share: number): string {
  return `${(share * 100).toFixed(2)}%`;
}
