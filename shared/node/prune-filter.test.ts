import { expect, test } from "vitest";
import { type Filters, givenFiltersOf } from "./docker-query.ts";
import { labelsAllowPrune, untilOf } from "./prune-filter.ts";

const filters = (given: object): Filters =>
  givenFiltersOf(new URLSearchParams({ filters: JSON.stringify(given) }), undefined);

test.each([
  [{}, true],
  [{ label: ["keep", "tier=a=b"] }, true],
  [{ label: ["keep", "other"] }, false],
  [{ "label!": ["keep"] }, false],
  [{ "label!": { keep: true, "tier=a=b": true } }, false],
  [{ "label!": ["keep", "other"] }, true],
  [{ "label!": ["tier=a"] }, true],
  [{ "label!": { keep: false } }, false],
  [{ "label!": [] }, false],
])("the filters %j allow the prune: %s", (given, expected) => {
  expect(labelsAllowPrune(filters(given), { keep: "", tier: "a=b" })).toBe(expected);
});

const NOW = Date.UTC(2026, 0, 2);

test.each([
  ["1h30m", NOW - 5_400_000],
  ["1700000000.5", 1_700_000_000_500],
  ["2026-01-01", new Date(2026, 0, 1).getTime()],
  ["2026-01-01Z", Date.UTC(2026, 0, 1)],
  ["2026-01-01T10+02:00", Date.UTC(2026, 0, 1, 8)],
  ["2026-01-01T10:20:30.123456789Z", Date.UTC(2026, 0, 1, 10, 20, 30, 123)],
])("reads until=%s", (text, expected) => {
  expect(untilOf(filters({ until: [text] }), NOW)).toBe(expected);
});

test.each([[["soon"]], [[""]], [["2026-13-01"]], [["1h", "2h"]]])("refuses until=%j", (until) => {
  expect(() => untilOf(filters({ until }), NOW)).toThrow(/^filters: .*until/);
});
