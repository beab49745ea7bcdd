import { expect, test } from "vitest";
import { counter, gauge, histogram, mergeExpositions } from "../../util/metrics.ts";
import { renderFamilies } from "./render.ts";

test("escapes labels and omits empty families", async () => {
  const text = await renderFamilies([
    gauge("a", 'with "quotes"\nand lines', [{ labels: { x: 'q"\\\n' }, value: 1.5 }]),
    counter("b_total", "none", []),
    counter("c_total", "one", 3),
  ]);
  expect(text).toBe(
    [
      '# HELP a with "quotes"\\nand lines',
      "# TYPE a gauge",
      'a{x="q\\"\\\\\\n"} 1.5',
      "# HELP c_total one",
      "# TYPE c_total counter",
      "c_total 3",
      "",
    ].join("\n"),
  );
});

test("a histogram's buckets are cumulative", async () => {
  const value = { counts: [1, 2, 3], sum: 9 };
  const text = await renderFamilies([
    histogram("h", "help", [0.1, 1], [{ labels: { m: "x" }, value }]),
  ]);
  expect(text.split("\n").slice(2)).toEqual([
    'h_bucket{m="x",le="0.1"} 1',
    'h_bucket{m="x",le="1"} 3',
    'h_bucket{m="x",le="+Inf"} 6',
    'h_sum{m="x"} 9',
    'h_count{m="x"} 6',
    "",
  ]);
});

test("a scrape keeps values that are not finite, and a family that two sources have", async () => {
  const families = [Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY].map(
    (value, at) => gauge("a", "help", [{ labels: { at: `${at}` }, value }]),
  );
  expect(mergeExpositions([await renderFamilies(families)])).toBe(
    '# HELP a help\n# TYPE a gauge\na{at="0"} Nan\na{at="1"} +Inf\na{at="2"} -Inf\n',
  );
});
