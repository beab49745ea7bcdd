import { expect, test } from "vitest";
import { liveMaps } from "../../../shared/features/live/live-tables.ts";
import { activityChart, replicasOf, sampleOf } from "./activity.ts";

const record = (seconds, counts, sinceMs = 0) => ({
  atMs: seconds * 1_000,
  replicas: { web: [1, 2] },
  ...(counts && { requests: { sinceMs, services: { web: counts } } }),
});
const chartOf = (records, id = "web") =>
  activityChart(
    records.map((one) => sampleOf(id, one)),
    60_000,
  );

test("gives the rates between records, and their sums", () => {
  expect(chartOf([record(10, [5, 0]), record(20, [105, 0]), record(40, [145, 10])])).toEqual({
    timesMs: [10_000, 20_000, 40_000],
    running: [1, 1, 1],
    wanted: [2, 2, 2],
    traffic: {
      requests: [null, 10, 2],
      errors: [null, 0, 0.5],
      totalRequests: 140,
      totalErrors: 10,
    },
  });
});

test("takes a new leader's counts from the time when it began", () => {
  const records = [record(10, [900, 9]), record(20, [0, 0], 20_000), record(50, [50, 0], 40_000)];
  expect(chartOf(records).traffic).toMatchObject({ requests: [null, null, 5], totalRequests: 50 });
});

test("breaks the lines where nothing was recorded", () => {
  expect(chartOf([record(10), record(500)]).running).toEqual([1, null, 1]);
});

test("has no traffic without routes, and no values for other names or in an old history", () => {
  expect(chartOf([record(10), record(20)])).not.toHaveProperty("traffic");
  expect(chartOf([record(10, [1, 0]), { atMs: 20_000 }], "constructor")).toEqual({
    timesMs: [10_000, 20_000],
    running: [null, null],
    wanted: [null, null],
  });
});

test("counts only healthy tasks on nodes that are up as running", () => {
  const task = (id, more = {}) => ({
    id,
    service: "web",
    node: "up",
    state: "running",
    desired: "running",
    ...more,
  });
  const maps = liveMaps({
    nodes: [
      { id: "up", state: "ready" },
      { id: "gone", state: "down" },
    ],
    services: [
      { id: "web", mode: "replicated", replicas: 5 },
      { id: "agent", mode: "global" },
    ],
    tasks: [
      task("a"),
      task("b", { unhealthy: true }),
      task("c", { node: "gone" }),
      task("d", { desired: "shutdown" }),
      task("e", { service: "agent", state: "starting" }),
    ],
  });
  expect(replicasOf(maps)).toEqual({ web: [1, 5], agent: [0, 1] });
});
