import { expect, test } from "vitest";
import { RequestCounter } from "./request-counter.ts";

/** Each step has the counts of the edges a and b for `web`, or undefined without a session. */
function totalsAfter(...steps) {
  const counter = new RequestCounter();
  const rowsOf = (counts) =>
    counts && new Map([["load/web", { kind: "load", total: counts[0], errors: counts[1] }]]);
  return steps.map((edges, at) => {
    const rows = new Map(Object.entries(edges).map(([id, counts]) => [id, rowsOf(counts)]));
    return counter.count(["web"], rows, 100 + at).services.web;
  });
}

test("adds up what all edges have counted since their first report", () => {
  const totals = totalsAfter(
    { a: [900, 9] },
    { a: [910, 9], b: [50, 5] },
    { a: [911, 10], b: [70, 5] },
  );
  expect(totals.map(String)).toEqual(["0,0", "10,0", "31,1"]);
});

test("goes on counting after an edge's restart", () => {
  expect(totalsAfter({ a: [900, 9] }, { a: [905, 9] }, { a: [7, 2] }).at(-1)).toEqual([12, 2]);
});

test("adds an absent edge's requests once, when it is back", () => {
  const totals = totalsAfter({ a: [900, 9] }, { a: undefined }, { a: [920, 9] });
  expect(totals.map(String)).toEqual(["0,0", "0,0", "20,0"]);
});

test("counts a new site from its first request, and no row that is no site's", () => {
  const counter = new RequestCounter();
  const load = { kind: "load", total: 4, errors: 1 };
  counter.count(["web"], new Map([["a", new Map()]]), 100);
  const rows = new Map([
    ["load/api", load],
    ["load/other", load],
  ]);
  expect(counter.count(["web", "api"], new Map([["a", rows]]), 200)).toEqual({
    sinceMs: 100,
    services: { web: [0, 0], api: [4, 1] },
  });
});
