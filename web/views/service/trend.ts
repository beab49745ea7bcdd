/** Computes the small charts of a service: their paths, and the numbers above them. */
import type { Instant } from "../../../shared/util/clock.ts";

export interface Series {
  readonly timesMs: readonly Instant[];
  /** Null where nothing was measured. */
  readonly values: readonly (number | null)[];
}

export interface Range {
  readonly fromMs: Instant;
  readonly toMs: Instant;
}

/** The paths fill a square of this size, which the page stretches. */
export const SIZE = 100;

export function highestOf({ values }: Series): number {
  return values.reduce<number>((most, value) => Math.max(most, value ?? 0), 0);
}

/** Returns the lower value at each time of two series that have the same times. */
export function lowerOf({ timesMs, values }: Series, other: Series): Series {
  return {
    timesMs,
    values: values.map((value, at) => value && Math.min(value, other.values[at] ?? value)),
  };
}

export function xOf(at: Instant, { fromMs, toMs }: Range): number {
  return Math.min(SIZE, Math.max(0, (SIZE * (at - fromMs)) / (toMs - fromMs)));
}

/**
 * Returns a line that breaks where nothing was measured, and the area below that line.
 *
 * @param top the value at the upper edge
 * @param isStepped true for a count, which keeps its value until the next one
 */
export function pathsOf(
  { timesMs, values }: Series,
  range: Range,
  top: number,
  isStepped: boolean,
): { readonly line: string; readonly area: string } {
  const runs: (readonly [x: string, y: string])[][] = [[]];
  for (const [at, value] of values.entries()) {
    const x = xOf(timesMs[at] ?? 0, range).toFixed(2);
    if (value === null) runs.push([]);
    else runs.at(-1)?.push([x, (SIZE - (SIZE * value) / (top || 1)).toFixed(2)]);
  }
  const lines = runs.flatMap(([first, ...rest]) => {
    if (first === undefined) return [];
    const steps = rest.map(([x, y]) => (isStepped ? `H${x}V${y}` : `L${x} ${y}`));
    // "h0" makes a dot of a single value.
    return { start: first[0], path: `M${first.join(" ")}h0${steps.join("")}` };
  });
  return {
    line: lines.map(({ path }) => path).join(""),
    area: lines.map(({ start, path }) => `${path}V${SIZE}H${start}Z`).join(""),
  };
}

/** Returns the value nearest to a time, or undefined if none is near. */
export function valueAt(
  { timesMs, values }: Series,
  at: Instant,
  nearMs: number,
): number | undefined {
  let [found, distance]: [number | undefined, number] = [undefined, nearMs];
  for (const [step, time] of timesMs.entries()) {
    const value = values[step] ?? null;
    if (value !== null && Math.abs(time - at) <= distance)
      [found, distance] = [value, Math.abs(time - at)];
  }
  return found;
}

const COMPACT = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });

/** Formats a count or a rate in few digits: "0.03", "41.5", "152K". */
export function formatAmount(value: number): string {
  return value > 0 && value < 0.01
    ? "< 0.01"
    : COMPACT.format(Number(value.toFixed(value < 1 ? 2 : 1)));
}
