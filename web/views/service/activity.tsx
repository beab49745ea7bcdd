/** Charts a service's requests, errors, replicas, CPU and memory over time. */
import { type Signal, useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import type { ActivityChart } from "../../../shared/features/live/activity.ts";
import type { LiveService, UsageChart } from "../../../shared/features/live/protocol.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { formatShortBytes } from "../../../shared/util/size.ts";
import { HOUR_MS } from "../../../shared/util/time-units.ts";
import { address, link, moment, setParams } from "../../address-client.ts";
import { shownAt, usageOf } from "../../cluster.ts";
import { formatCores, formatMoment, formatWhen } from "../../format.ts";
import { Card } from "../../parts/card.tsx";
import type { ServiceRow } from "../../service-state.ts";
import { useAnswer } from "../answer-client.ts";
import { Unanswered } from "../lists.tsx";
import {
  formatAmount,
  highestOf,
  lowerOf,
  pathsOf,
  type Range,
  type Series,
  SIZE,
  valueAt,
  xOf,
} from "./trend.ts";

const SPANS: ReadonlyMap<string, number> = new Map([
  ["Hour", HOUR_MS],
  ["Day", 24 * HOUR_MS],
  ["Week", 7 * 24 * HOUR_MS],
]);
/** The chart of a young service starts with the service, but is never shorter than this. */
const LEAST_SPAN_MS = 5 * 60_000;
const NOT_MEASURED = "Not measured";
const POINTS = 160;
/** The managers record at least this often. */
const RECORD_MS = 60_000;

interface ActivityProps {
  readonly service: LiveService;
  readonly state: ServiceRow;
}

interface Charts {
  readonly range: Range;
  readonly activity: ActivityChart;
  readonly usage: UsageChart;
}

export function Activity({ service, state }: ActivityProps): JSX.Element {
  const asked = address.value.params["span"];
  const [span, spanMs] = [...SPANS].find(([name]) => name.toLowerCase() === asked) ?? [
    "Hour",
    HOUR_MS,
  ];
  const [charts, problem] = useCharts(service, spanMs);
  const pointed = useSignal<Instant | undefined>(undefined);
  const aside = (
    <>
      <a href={link("/usage", { by: "services", of: service.id })}>Usage by task</a>
      <fieldset class="segments" aria-label="Time span">
        {[...SPANS.keys()].map((name) => (
          <button
            key={name}
            type="button"
            aria-pressed={name === span}
            onClick={() => setParams({ span: name.toLowerCase() })}
          >
            {name}
          </button>
        ))}
      </fieldset>
    </>
  );
  return (
    <Card title="Activity" aside={aside} flush>
      {charts === undefined || problem !== undefined ? (
        <div class="trends">
          <Unanswered what="The charts" problem={problem} />
        </div>
      ) : (
        <div class="trends">
          {trendsOf(charts, service, state).map((trend) => (
            <Figure key={trend.name} trend={trend} range={charts.range} pointed={pointed} />
          ))}
        </div>
      )}
    </Card>
  );
}

/** A long chart costs the manager more, and changes more slowly. */
function refreshOf(spanMs: number): number {
  return spanMs <= HOUR_MS ? 10_000 : spanMs <= 24 * HOUR_MS ? 60_000 : 600_000;
}

/** The last charts stay while the next ones load, so that the card does not blink. */
function useCharts(
  { id, createdMs }: LiveService,
  spanMs: number,
): readonly [charts: Charts | undefined, problem: string | undefined] {
  const isLive = moment.value === undefined;
  // In the past, this time changes only once a drag over the timeline has rested.
  const at = shownAt.value;
  const everyMs = refreshOf(Math.min(spanMs, at - createdMs));
  const endMs = isLive ? at - (at % everyMs) : at;
  const fromMs = Math.floor(
    Math.max(0, endMs - spanMs, Math.min(createdMs, endMs - LEAST_SPAN_MS)),
  );
  const toMs = Math.ceil(isLive ? endMs + everyMs : at);
  const query = `service=${id}&from=${fromMs}&to=${toMs}&points=${POINTS}` as const;
  const activity = useAnswer(`/skep/v1/live/activity?${query}`, undefined);
  const usage = useAnswer(`/skep/v1/live/usage?${query}`, undefined);
  const range = { fromMs, toMs: endMs };
  const last = useRef<readonly [Charts | undefined, string | undefined]>([undefined, undefined]);
  const problem = activity.problem ?? usage.problem;
  if (problem !== undefined) last.current = [undefined, problem];
  else if (activity.value && usage.value)
    last.current = [{ range, activity: activity.value, usage: usage.value }, undefined];
  return last.current;
}

interface Trend {
  readonly name: string;
  readonly series: Series;
  /** Is drawn as a dashed line: the wanted replicas. */
  readonly target?: Series;
  /** The value at the shown moment, if the page has a newer one than the chart's last. */
  readonly latest?: number | undefined;
  readonly format: (value: number) => string;
  /** Follows the value in small type. */
  readonly unit: (at: Instant | undefined) => string;
  /** Sums the whole range up. */
  readonly summary: string;
  readonly kind?: "errors" | "replicas";
}

function trendsOf(
  { activity, usage }: Charts,
  service: LiveService,
  state: ServiceRow,
): readonly Trend[] {
  const { timesMs, running, wanted } = activity;
  const target = { timesMs, values: wanted };
  const counts = running.flatMap((count) => count ?? []);
  const [line] = usage.lines;
  const cpu = { timesMs: usage.timesMs, values: line?.cpu ?? [] };
  const memory = { timesMs: usage.timesMs, values: line?.memoryBytes ?? [] };
  const [cores, bytes] = usageOf("services", service.id) ?? [];
  return [
    ...trafficOf(activity),
    {
      name: "Replicas",
      kind: "replicas",
      series: { timesMs, values: running },
      target,
      latest: state.running,
      format: String,
      unit: (at) => `of ${(at && valueAt(target, at, Number.POSITIVE_INFINITY)) ?? state.wanted}`,
      summary: `Lowest ${Math.min(state.running, ...counts)}`,
    },
    {
      name: "CPU",
      series: cpu,
      latest: cores,
      format: formatCores,
      unit: () => "cores",
      summary: line ? `Peak ${formatCores(Math.max(cores ?? 0, highestOf(cpu)))}` : NOT_MEASURED,
    },
    {
      name: "Memory",
      series: memory,
      latest: bytes,
      format: formatShortBytes,
      unit: () => "",
      summary: line
        ? `Peak ${formatShortBytes(Math.max(bytes ?? 0, highestOf(memory)))}`
        : NOT_MEASURED,
    },
  ];
}

function trafficOf({ timesMs, traffic }: ActivityChart): readonly Trend[] {
  if (traffic === undefined) return [];
  const { requests, errors, totalRequests, totalErrors } = traffic;
  const rate = { format: formatAmount, unit: () => "per second" };
  const share = formatAmount(Math.min(100, (100 * totalErrors) / (totalRequests || 1)));
  return [
    {
      ...rate,
      name: "Requests",
      series: { timesMs, values: requests },
      summary: `${formatAmount(totalRequests)} in all`,
    },
    {
      ...rate,
      name: "Errors (5xx)",
      ...(totalErrors > 0 && { kind: "errors" }),
      series: { timesMs, values: errors },
      summary: totalErrors === 0 ? "None" : `${formatAmount(totalErrors)} (${share}%)`,
    },
  ];
}

interface FigureProps {
  readonly trend: Trend;
  readonly range: Range;
  /** The time under the pointer, which all charts show together. */
  readonly pointed: Signal<Instant | undefined>;
}

function Figure({ trend, range, pointed }: FigureProps): JSX.Element {
  const { name, series, target, latest, format, unit, summary, kind } = trend;
  const { fromMs, toMs } = range;
  const at = pointed.value;
  const nearMs = RECORD_MS + (toMs - fromMs) / POINTS;
  const value =
    at === undefined ? (latest ?? valueAt(series, toMs, nearMs)) : valueAt(series, at, nearMs);
  const top = Math.max(highestOf(series), highestOf(target ?? series)) * 1.1;
  const { line, area } = pathsOf(series, range, top, kind === "replicas");
  const wanted = target && pathsOf(target, range, top, true);
  // The area between these two is what was wanted and did not run.
  const reached = pathsOf(lowerOf(series, target ?? series), range, top, true);
  const timeOf = ({ clientX, currentTarget }: MouseEvent): Instant => {
    const { left, width } = (currentTarget as Element).getBoundingClientRect();
    return Math.round(fromMs + ((toMs - fromMs) * (clientX - left)) / width);
  };
  return (
    <figure class={`trend ${kind ?? ""}`}>
      <figcaption>
        <span class="stat-name">{name}</span>
        <span class="muted small">{summary}</span>
        <span class="stat-value">
          <strong>{value === undefined ? "–" : format(value)}</strong>{" "}
          {value !== undefined && unit(at)}
        </span>
      </figcaption>
      {/* The caption has the numbers, and the timeline leads to a moment by keyboard too. */}
      <svg
        viewBox={`0 0 ${SIZE} ${SIZE}`}
        preserveAspectRatio="none"
        aria-hidden="true"
        onPointerMove={(event) => {
          pointed.value = timeOf(event);
        }}
        onPointerLeave={() => {
          pointed.value = undefined;
        }}
        onClick={(event) => setParams({ at: String(Math.min(timeOf(event), shownAt.peek())) })}
      >
        <path class="trend-area" d={area} />
        {wanted && (
          <path class="trend-missing" d={wanted.area + reached.area} fill-rule="evenodd" />
        )}
        {wanted && <path class="trend-target" d={wanted.line} />}
        <path class="trend-line" d={line} />
        {at !== undefined && <path class="trend-cursor" d={`M${xOf(at, range)} 0V${SIZE}`} />}
      </svg>
      <div class="trend-times" aria-hidden="true">
        <span>{at === undefined ? formatWhen(fromMs, toMs) : formatMoment(at)}</span>
        {at === undefined && (
          <span>{moment.value === undefined ? "now" : formatWhen(toMs, toMs)}</span>
        )}
      </div>
    </figure>
  );
}
