/** The API's answer in the shape that uPlot draws, and in words. */
import type { UsageChart, UsageLine } from "../../../shared/live/protocol.ts";

export type Quantity = "cpu" | "memoryBytes";

/** Seconds, then the values of each line. */
export function chartData(
  { timesMs, lines }: UsageChart,
  quantity: Quantity,
): [number[], ...(number | null)[][]] {
  return [timesMs.map((at) => at / 1000), ...lines.map((line) => [...line[quantity]])];
}

export interface PointedLine {
  readonly id: string;
  readonly value: number;
}

/** The line next to the pointer. */
export function nearestLine(
  { lines }: UsageChart,
  quantity: Quantity,
  step: number,
  pointed: number,
): PointedLine | undefined {
  let nearest: PointedLine | undefined;
  for (const line of lines) {
    const value = line[quantity][step];
    if (value === null || value === undefined) continue;
    const distance = Math.abs(value - pointed);
    if (nearest === undefined || distance < Math.abs(nearest.value - pointed))
      nearest = { id: line.id, value };
  }
  return nearest;
}

/** For those who don't see the chart. */
export function describeLine(
  line: UsageLine | undefined,
  quantity: Quantity,
  format: (value: number) => string,
): string {
  const values = (line?.[quantity] ?? []).filter((value) => value !== null);
  const last = values.at(-1);
  if (last === undefined) return "nothing was measured";
  const highest = values.reduce((most, value) => Math.max(most, value), last);
  return `last ${format(last)}, at most ${format(highest)}`;
}
