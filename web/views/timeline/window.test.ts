import { expect, test } from "vitest";
import type { Timeline, TimelineEvent } from "../../../shared/features/live/protocol.ts";
import { liveProblem } from "../../testing.ts";
import {
  bucketOf,
  eventsUntil,
  gapsIn,
  positionOf,
  spanStyle,
  ticksOf,
  windowOf,
  withLasting,
  withNewEvents,
  withoutEchoes,
} from "./window.ts";

const HOUR = 3_600_000;
const now = 1000 * HOUR + 12_345;
const hour = windowOf("hour", now, undefined);

test("a window ends at now, rounded up", () => {
  expect(hour).toEqual({
    range: "hour",
    fromMs: 999 * HOUR + 30_000,
    toMs: 1000 * HOUR + 30_000,
    buckets: 120,
  });
});

test.each([
  [0.5, "hour"],
  [2, "day"],
  [30, "week"],
  [500, "week"],
])("a moment %d hours ago is shown within a %s", (hours, range) => {
  expect(windowOf("hour", now, now - hours * HOUR).range).toBe(range);
});

test("positions stay within the window", () => {
  expect(positionOf(hour, hour.fromMs + HOUR / 2)).toBe(0.5);
  expect(positionOf(hour, 0)).toBe(0);
  expect(bucketOf(hour, hour.toMs)).toBe(119);
});

const event = (id: string, atMs: number): TimelineEvent => ({ id, atMs, kind: "deploy", text: id });
const none = new Array<number>(hour.buckets).fill(0);
const timeline: Timeline = {
  recordedFromMs: hour.fromMs,
  gaps: [],
  counts: { deploy: none.with(60, 1), failure: none, health: none, node: none, election: none },
  events: [event("a", hour.fromMs + HOUR / 2)],
};

test("adds new events once, and skips known ones", () => {
  const added = [event("old", hour.fromMs), event("a", hour.fromMs + HOUR / 2), event("b", now)];
  const next = withNewEvents(timeline, hour, added);
  expect(next.events.map(({ id }) => id)).toEqual(["a", "b"]);
  expect(next.counts.deploy.reduce((a, b) => a + b)).toBe(2);
  expect(next.counts.deploy[119]).toBe(1);
});

test("a later event replaces the one with its id, and counts what it adds", () => {
  const again = { ...event("a", hour.fromMs + HOUR / 2), text: "a, and 2 more", count: 3 };
  const next = withNewEvents(timeline, hour, [again]);
  expect(next.events).toEqual([again]);
  expect(next.counts.deploy[60]).toBe(3);
});

test("what was not recorded is a gap, as is the time before the record", () => {
  const from = hour.fromMs + HOUR / 4;
  const gaps = [
    [from + HOUR / 4, from + HOUR / 2],
    [0, 1],
  ] as const;
  expect(gapsIn({ ...timeline, recordedFromMs: from, gaps }, hour)).toEqual([
    [0, 0.25],
    [0.5, 0.75],
  ]);
});

test("a bar that began before the window starts at its edge", () => {
  const window = { range: "hour", fromMs: 100, toMs: 200, buckets: 10 } as const;
  expect(spanStyle(window, 0, 125)).toEqual({ right: "75.00%", width: "25.00%" });
});

test("the stream's list decides which fetched problems still last", () => {
  const fetched = [
    liveProblem({ id: "again", endedMs: 5 }),
    liveProblem({ id: "healed" }),
    liveProblem({ id: "lasts" }),
  ];
  const problems = [liveProblem({ id: "lasts" }), liveProblem({ id: "again" })];
  const all = withLasting(fetched, { cluster: "default", atMs: 9, problems });
  expect(all.map(({ id, endedMs }) => `${id} ${endedMs ?? "-"}`)).toEqual([
    "again 5",
    "healed 9",
    "lasts -",
    "again -",
  ]);
});

test("the ticks of a week are the reader's midnights", () => {
  const ticks = ticksOf(windowOf("week", 10 * 24 * HOUR + 12 * HOUR, undefined), 2 * HOUR);
  expect(ticks.map((at) => (at + 2 * HOUR) / (24 * HOUR))).toEqual([4, 5, 6, 7, 8, 9, 10]);
});

test("an update that starts right after its spec is one line, and one that waited is two", () => {
  const spec = { id: "changed-s", atMs: 0, kind: "deploy", text: "", service: "s" } as const;
  const noted = { ...spec, deploy: { version: 2, changed: ["Env"] } };
  const started = (atMs: number) => ({ ...spec, id: "updating-s", atMs });
  expect(withoutEchoes([noted, started(20)])).toEqual([noted]);
  expect(withoutEchoes([noted, started(60_000)])).toHaveLength(2);
  expect(withoutEchoes([started(20)])).toHaveLength(1);
});

test("a merged event tells nothing of what came after the shown moment", () => {
  const parts = [
    { atMs: 10, text: "web was scaled to 3" },
    { atMs: 20, text: "web was scaled to 0" },
  ];
  const merged = { id: "a", kind: "deploy", atMs: 10, lastMs: 20, count: 2, text: "both", parts };
  const textsAt = (at: number) => eventsUntil([merged], at).map(({ text }) => text);
  expect([9, 15, 20].map(textsAt)).toEqual([[], ["web was scaled to 3"], ["both"]]);
});
