/** Charts the usage over time of the cluster, or of the node or service chosen in the table. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { UsageChart } from "../../../shared/features/live/protocol.ts";
import { formatShortBytes } from "../../../shared/util/size.ts";
import { HOUR_MS } from "../../../shared/util/time-units.ts";
import { address, moment, setParams } from "../../address-client.ts";
import { api } from "../../api-client.ts";
import { nodes, services, shownAt, taskName, tasks } from "../../cluster.ts";
import { formatCores } from "../../format.ts";
import { isYoung } from "../timeline/timeline-client.ts";
import { useLineChart } from "./chart-client.ts";
import { describeLine, type PointedLine, type Quantity } from "./chart-data.ts";
import { type ChartSubject, partName, subjectQuery } from "./chart-subject.ts";

const RANGES = {
  "15 minutes": HOUR_MS / 4,
  "1 hour": HOUR_MS,
  "6 hours": 6 * HOUR_MS,
  "1 day": 24 * HOUR_MS,
  "1 week": 7 * 24 * HOUR_MS,
};
type Range = keyof typeof RANGES;
const POINTS = 240;
const QUANTITIES = { cpu: "CPU", memoryBytes: "Memory" } as const;
const FORMATS = {
  cpu: (value: number) => `${formatCores(value)} ${formatCores(value) === "1" ? "core" : "cores"}`,
  memoryBytes: formatShortBytes,
};

function firstRange(): Range {
  return isYoung.value ? "15 minutes" : "1 hour";
}

export function UsageHistory(): JSX.Element {
  const range = useSignal<Range | undefined>(undefined);
  const shown = range.value ?? firstRange();
  const subject = subjectOf(address.value.params);
  const part = partName(subject);
  const answer = useChart(subject, RANGES[shown]);
  return (
    <section class="stack" aria-label="Over time">
      <div class="row">
        <h2 class="chart-subject">
          {subject.id === "" ? "The whole cluster" : nameOf(subject.id)}
        </h2>
        {part !== undefined && (
          <label class="row switch">
            <input
              type="checkbox"
              checked={subject.isSplit}
              onChange={() => setParams({ each: subject.isSplit ? undefined : "1" })}
            />
            A line for each {part}
          </label>
        )}
        <select
          aria-label="Range"
          value={shown}
          onChange={({ currentTarget }) => {
            range.value = currentTarget.value as Range;
          }}
        >
          {Object.keys(RANGES).map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
        {subject.id !== "" && (
          <button type="button" onClick={() => setParams({ of: undefined })}>
            Show the whole cluster
          </button>
        )}
      </div>
      {answer.problem !== undefined && <p class="problem">{answer.problem}</p>}
      <Charts chart={answer.chart} />
    </section>
  );
}

/** Charts the recent usage of one node. */
export function NodeCharts({ id }: { readonly id: string }): JSX.Element {
  const { chart, problem } = useChart(
    { kind: "node", id, isSplit: false, by: "node" },
    RANGES[firstRange()],
  );
  return problem === undefined ? <Charts chart={chart} /> : <p class="problem">{problem}</p>;
}

function Charts({ chart }: { readonly chart: UsageChart | undefined }): JSX.Element {
  const Chart = useLineChart();
  const pointed = {
    cpu: useSignal<PointedLine | undefined>(undefined),
    memoryBytes: useSignal<PointedLine | undefined>(undefined),
  };
  const names = (chart?.lines ?? []).map(({ id }) => nameOf(id));
  return (
    <div class="charts">
      {(Object.keys(QUANTITIES) as Quantity[]).map((quantity) => (
        <figure key={quantity}>
          <figcaption>
            <strong>{QUANTITIES[quantity]}</strong>{" "}
            <span class="muted">
              {chart !== undefined && captionOf(chart, quantity, pointed[quantity].value)}
            </span>
          </figcaption>
          {Chart !== undefined && chart !== undefined && (
            <Chart
              chart={chart}
              quantity={quantity}
              names={names}
              format={quantity === "cpu" ? formatCores : formatShortBytes}
              point={(line) => {
                pointed[quantity].value = line;
              }}
              choose={(at) => setParams({ at: String(at) })}
            />
          )}
        </figure>
      ))}
    </div>
  );
}

function captionOf(
  chart: UsageChart,
  quantity: Quantity,
  pointed: PointedLine | undefined,
): string {
  const format = FORMATS[quantity];
  if (pointed !== undefined) return `${nameOf(pointed.id)}: ${format(pointed.value)}`;
  const [first] = chart.lines;
  const name = chart.lines.length > 1 ? `${nameOf(first?.id ?? "")} uses the most. ` : "";
  return `${name}${describeLine(first, quantity, format)}`;
}

function subjectOf(params: Readonly<Record<string, string>>): ChartSubject {
  const { of: id = "", each, by } = params;
  const own = services.get(id) === undefined ? "node" : "service";
  return {
    kind: id === "" ? "cluster" : own,
    id,
    isSplit: each !== undefined,
    by: by === "services" ? "service" : "node",
  };
}

function nameOf(id: string): string {
  const task = tasks.peek(id);
  if (task !== undefined) return taskName(task);
  return (nodes.get(id) ?? services.get(id))?.name ?? (id || "Cluster");
}

interface ChartAnswer {
  readonly chart?: UsageChart;
  readonly problem?: string;
}

/** Fetches the chart, and fetches it again whenever the time has advanced by one point. */
function useChart(subject: ChartSubject, rangeMs: number): ChartAnswer {
  const [answer, setAnswer] = useState<ChartAnswer>({});
  const stepMs = rangeMs / POINTS;
  const until = moment.value ?? Math.ceil(shownAt.value / stepMs) * stepMs;
  const range = `from=${Math.round(until - rangeMs)}&to=${Math.round(until)}&points=${POINTS}`;
  const path = `/skep/v1/live/usage?${range}&${subjectQuery(subject)}` as const;
  // Until the cluster's state has loaded, the page cannot tell a node's id from a service's.
  const isLoaded = nodes.ids.value.length > 0;
  useEffect(() => {
    if (!isLoaded) return;
    const stop = new AbortController();
    api("GET", path, { signal: stop.signal }).then(
      (chart) => setAnswer({ chart }),
      (error: Error) => {
        if (!stop.signal.aborted) setAnswer({ problem: error.message });
      },
    );
    return () => stop.abort();
  }, [path, isLoaded]);
  return answer;
}
