import { expect, test } from "vitest";
import { formatAmount, lowerOf, pathsOf, valueAt } from "./trend.ts";

const series = { timesMs: [0, 10, 20, 30], values: [1, 2, null, 4] };
const range = { fromMs: 0, toMs: 40 };
const short = (path: string) => path.replaceAll(".00", "");

test("a line breaks where nothing was measured", () => {
  const { line, area } = pathsOf(series, range, 4, false);
  expect(short(line)).toBe("M0 75h0L25 50M75 0h0");
  expect(short(area)).toBe("M0 75h0L25 50V100H0ZM75 0h0V100H75Z");
});

test("a count keeps its value until the next one, and zeros lie on the axis", () => {
  expect(short(pathsOf(series, range, 4, true).line)).toContain("H25V50");
  expect(short(pathsOf({ timesMs: [0], values: [0] }, range, 0, true).line)).toBe("M0 100h0");
});

test("surplus replicas do not count as reached", () => {
  expect(lowerOf(series, { ...series, values: [3, 1, null, 0] }).values).toEqual([1, 1, null, 0]);
});

test("finds the nearest value, but none that is far", () => {
  expect([9, 22, 100].map((at) => valueAt(series, at, 10))).toEqual([2, 4, undefined]);
});

test("a few errors never read as 0", () => {
  expect([0, 0.001, 0.033, 41.53, 152_400].map(formatAmount)).toEqual([
    "0",
    "< 0.01",
    "0.03",
    "41.5",
    "152K",
  ]);
});
