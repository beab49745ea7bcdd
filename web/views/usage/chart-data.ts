/** Converts a usage chart from the API to the data that uPlot draws, and describes it in words. */
import type { UsageLine } from "../../../shared/features/live/protocol.ts";

export type Quantity = "cpu" | "memoryBytes";

/** Each line has a value, or null, for each time and each quantity. */
export interface Chart<Name extends string> {
  readonly timesMs: readonly number[];
  readonly lines: readonly ({ readonly id: string } & Record<Name, readonly (number | null)[]>)[];
}

/** Returns the times in seconds, followed by one array of values for each line. */
export function chartData<Name extends string>(
  { timesMs, lines }: Chart<NoInfer<Name>>,
  quantity: Name,
): [number[], ...(number | null)[][]] {
  return [timesMs.map((at) => at / 1000), ...lines.map((line) => [...line[quantity]])];
}

export interface PointedLine {
  readonly id: string;
  readonly value: number;
}

/** Returns the line whose value at this step is closest to the value under the pointer. */
export function nearestLine<Name extends string>(
  { lines }: Chart<NoInfer<Name>>,
  quantity: Name,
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

/** Describes a line by its last and highest values, for users who cannot see the chart. */
export function describeLine(
  line: UsageLine | undefined,
  quantity: Quantity,
  format: (value: number) => string,
): string {
  const values = (line?.[quantity] ?? []).filter((value) => value !== null);
  const last = values.at(-1);
  if (last === undefined) return "Nothing was measured";
  const highest = values.reduce((most, value) => Math.max(most, value), last);
  return `Latest ${format(last)}, peak ${format(highest)}`;
}
