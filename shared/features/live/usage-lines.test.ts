import { expect, test } from "vitest";
import { type UsagePoint, usageChart } from "./usage-lines.ts";

const range = { fromMs: 1_000, toMs: 2_000, points: 4 };
const points = (id: string, cpus: Readonly<Record<number, number>>): readonly UsagePoint[] =>
  Object.entries(cpus).map(([atMs, cpu]) => ({ id, atMs: Number(atMs), cpu, memoryBytes: 8 }));

test("averages each step, with the busiest line first and holes where nothing was measured", () => {
  const measured = [
    ...points("a", { 999: 9, 1000: 1, 1100: 2, 1200: 3, 1800: 4, 2000: 9 }),
    ...points("b", { 1300: 50 }),
  ];
  expect(usageChart(measured, range)).toEqual({
    timesMs: [1_000, 1_250, 1_500, 1_750],
    lines: [
      { id: "b", cpu: [null, 50, null, null], memoryBytes: [null, 8, null, null] },
      { id: "a", cpu: [2, null, null, 4], memoryBytes: [8, null, null, 8] },
    ],
  });
});

test("has no more steps than measurements", () => {
  const { timesMs, lines } = usageChart(points("a", { 1000: 1, 1400: 2, 1800: 3 }), range);
  expect(timesMs).toEqual([1_000, 1_500]);
  expect(lines[0]?.cpu).toEqual([1.5, 3]);
});
