/** Draws a chart over time. This file and uPlot are loaded only when a view shows a chart. */
import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import UPlot from "uplot";
import type { Instant } from "../../../shared/util/clock.ts";
import { formatTick } from "../../format.ts";
import { type Chart, chartData, nearestLine, type PointedLine } from "./chart-data.ts";

interface LineChartProps<Name extends string> {
  readonly chart: Chart<NoInfer<Name>>;
  readonly quantity: Name;
  readonly names: readonly string[];
  readonly format: (value: number) => string;
  /** Called while the pointer is over the chart. */
  readonly point?: (line: PointedLine | undefined) => void;
  /** Called when the user clicks on a moment in the chart. */
  readonly choose: (at: Instant) => void;
}

const HEIGHT_PX = 180;
const COLOURS = 8;
/** A longer legend would hide the chart. */
const MOST_IN_LEGEND = 8;

export function LineChart<Name extends string>(props: LineChartProps<Name>): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<UPlot | null>(null);
  const { chart, quantity, names } = props;
  const shown = useRef(chart);
  shown.current = chart;
  // Creates a new plot only when the lines or the quantity change. New data reuses the plot.
  useEffect(() => {
    const at = box.current;
    if (at === null) return;
    const drawn = new UPlot(
      optionsOf(props, at, () => shown.current),
      chartData(chart, quantity),
      at,
    );
    plot.current = drawn;
    const sized = new ResizeObserver(() =>
      drawn.setSize({ width: at.clientWidth, height: HEIGHT_PX }),
    );
    sized.observe(at);
    const stopThemes = whenThemeChanges(() => drawn.redraw(false));
    return () => {
      sized.disconnect();
      stopThemes();
      drawn.destroy();
    };
  }, [names.join(), quantity]);
  useEffect(() => plot.current?.setData(chartData(chart, quantity)), [chart]);
  return <div class="line-chart" ref={box} />;
}

/** The memory axis steps in powers of two, so that its labels are round numbers of MiB and GiB. */
const POWERS = Array.from({ length: 50 }, (_, power) => 2 ** power);
const LONG_MS = 2 * 24 * 3_600_000;

function optionsOf<Name extends string>(
  props: LineChartProps<Name>,
  at: HTMLElement,
  latest: () => Chart<Name>,
): UPlot.Options {
  const { chart, quantity, names, format, choose, point } = props;
  const isLong = (chart.timesMs.at(-1) ?? 0) - (chart.timesMs[0] ?? 0) > LONG_MS;
  const colour = (name: string) => (): string => colourOf(name, at);
  const axis = {
    stroke: colour("muted"),
    font: `11px ${getComputedStyle(at).fontFamily}`,
    ticks: { show: false },
    grid: { stroke: colour("grid"), width: 1 },
  };
  return {
    width: at.clientWidth,
    height: HEIGHT_PX,
    legend: { show: names.length > 1 && names.length <= MOST_IN_LEGEND },
    cursor: { sync: { key: "usage" }, drag: { x: false, y: false } },
    scales: { y: { range: (_plot, _low, high) => [0, (high || 1) * 1.1] } },
    axes: [
      {
        ...axis,
        size: 28,
        space: 72,
        grid: { show: false },
        values: (_plot, splits) => splits.map((at) => formatTick(at * 1000, isLong)),
      },
      {
        ...axis,
        size: 56,
        values: (_plot, splits) => splits.map((value) => format(value)),
        ...(quantity === "memoryBytes" && { incrs: POWERS }),
      },
    ],
    series: [
      { value: (_plot, at) => (at === null ? "" : new Date(at * 1000).toLocaleString()) },
      ...names.map((label, index) => ({
        label,
        stroke: colour(`colour-${index % COLOURS}`),
        ...(names.length === 1 && { fill: colour("area") }),
        width: 1.5,
        points: { show: false },
        value: (_plot: UPlot, value: number | null) => (value === null ? "–" : format(value)),
      })),
    ],
    hooks: {
      setCursor: [
        ({ cursor, posToVal }) => {
          const { idx, top = -1 } = cursor;
          const isOver = typeof idx === "number" && top >= 0;
          point?.(isOver ? nearestLine(latest(), quantity, idx, posToVal(top, "y")) : undefined);
        },
      ],
      ready: [
        (drawn) =>
          drawn.over.addEventListener("click", () =>
            choose(Math.round(drawn.posToVal(drawn.cursor.left ?? 0, "x") * 1000)),
          ),
      ],
    },
  };
}

/** Returns the text colour that a CSS class has in the current theme. */
function colourOf(name: string, at: HTMLElement): string {
  const probe = document.createElement("i");
  probe.className = name;
  at.append(probe);
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}

/** Calls `changed` when the theme changes, because a canvas does not follow the style sheet. */
function whenThemeChanges(changed: () => void): () => void {
  const chosen = new MutationObserver(changed);
  chosen.observe(document.documentElement, { attributeFilter: ["data-theme"] });
  const system = matchMedia("(prefers-color-scheme: dark)");
  system.addEventListener("change", changed);
  return () => {
    chosen.disconnect();
    system.removeEventListener("change", changed);
  };
}
