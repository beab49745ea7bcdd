import { expect, test } from "vitest";
import { chartData, describeLine, nearestLine } from "./chart-data.ts";

const chart = {
  timesMs: [1000, 2000, 3000],
  lines: [
    { id: "a", cpu: [1, 3, null], memoryBytes: [5, 6, 7] },
    { id: "b", cpu: [null, null, null], memoryBytes: [null, 1, 2] },
  ],
};

test("turns columns into the chart's rows", () => {
  expect(chartData(chart, "cpu")).toEqual([
    [1, 2, 3],
    [1, 3, null],
    [null, null, null],
  ]);
});

test("finds the line next to the pointer", () => {
  expect(nearestLine(chart, "memoryBytes", 1, 2)).toEqual({ id: "b", value: 1 });
  expect(nearestLine(chart, "memoryBytes", 1, 4)).toEqual({ id: "a", value: 6 });
  expect(nearestLine(chart, "cpu", 2, 4)).toBeUndefined();
});

test("describes a line in words", () => {
  const inCores = (value: number): string => `${value} cores`;
  expect(describeLine(chart.lines[0], "cpu", inCores)).toBe("Latest 3 cores, peak 3 cores");
  expect(describeLine(chart.lines[1], "cpu", inCores)).toBe("Nothing was measured");
  expect(describeLine(undefined, "cpu", inCores)).toBe("Nothing was measured");
});
