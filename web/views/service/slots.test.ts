import { expect, test } from "vitest";
import type { UpdateState } from "../../../shared/domain/objects.ts";
import type { LiveService, LiveTask } from "../../../shared/features/live/protocol.ts";
import { liveService, liveTask } from "../../testing.ts";
import { failuresOf, isOutdated, lastFailure, slotRows, updatedCount } from "./slots.ts";

const update = (state: UpdateState, replaces: number): Partial<LiveService> => ({
  update: { state, startedMs: 0, message: "", replaces },
});
const web = liveService({ version: 8 });
const nameOf = ({ slot }: LiveTask): string => `web.${slot}`;

test("shows the old and the new task of a slot side by side", () => {
  const old = liveTask({ id: "old", version: 7 });
  const next = liveTask({ id: "next", version: 8, state: "starting", createdMs: 5 });
  const other = liveTask({ id: "other", slot: 2, version: 6 });
  const rows = slotRows({ ...web, ...update("updating", 7) }, [old, other, next], nameOf);
  expect(rows).toEqual([
    { name: "web.1", current: next, before: old, past: [] },
    { name: "web.2", current: undefined, before: other, past: [] },
  ]);
  expect(updatedCount(rows)).toBe(0);
});

test("shows what stops beside what replaces it", () => {
  const old = liveTask({ id: "old", desired: "shutdown" });
  const moved = liveTask({ id: "moved", node: "n2", createdMs: 5 });
  expect(slotRows(web, [old, moved], nameOf)).toEqual([
    { name: "web.1", current: moved, before: old, past: [] },
  ]);
});

test.each<[string, Partial<LiveService>, readonly number[]]>([
  ["after a scaling", {}, []],
  ["in an update", update("updating", 5), [4, 5]],
  ["while a canary waits, also after a scaling", update("paused", 5), [4, 5]],
  ["after an update", update("completed", 5), []],
  ["in a rollback", update("rollback_started", 7), [7]],
])("knows which versions are outdated %s", (_when, fields, outdated) => {
  const service = { ...web, ...fields };
  const versions = [4, 5, 6, 7, 8];
  expect(versions.filter((version) => isOutdated(service, liveTask({ version })))).toEqual(
    outdated,
  );
});

test("lists what failed in a slot before, the newest first", () => {
  const ended = (id: string, createdMs: number, state: LiveTask["state"]): LiveTask =>
    liveTask({ id, createdMs, state, version: 8, desired: "shutdown" });
  const running = liveTask({ id: "now", version: 8, createdMs: 9 });
  const past = [ended("a", 1, "failed"), ended("b", 3, "shutdown"), ended("c", 2, "rejected")];
  const [row] = slotRows(web, [...past, running], nameOf);
  expect(row?.past.map(({ id }) => id)).toEqual(["b", "c", "a"]);
  expect(row && failuresOf(row).map(({ id }) => id)).toEqual(["c", "a"]);
});

test("keeps the last task of a slot where nothing replaces it", () => {
  const done = liveTask({ id: "done", version: 8, state: "complete", desired: "complete" });
  const scaledDown = liveTask({ id: "x", slot: 2, state: "shutdown", desired: "remove" });
  const rows = slotRows(web, [done, scaledDown], nameOf);
  expect(rows).toEqual([{ name: "web.1", current: done, before: undefined, past: [] }]);
  expect(updatedCount(rows)).toBe(1);
});

test("sorts slots by number", () => {
  const tasks = [10, 2, 1].map((slot) => liveTask({ id: `t${slot}`, slot, version: 8 }));
  expect(slotRows(web, tasks, nameOf).map(({ name }) => name)).toEqual([
    "web.1",
    "web.2",
    "web.10",
  ]);
});

const HOUR_MS = 3_600_000;
const crashed = liveTask({ id: "crashed", state: "failed", desired: "shutdown" });
const successor = liveTask({ id: "next", createdMs: 1 });

test.each([
  ["is recent", [crashed, successor], "good", [], 1_000, "crashed"],
  ["is long over", [crashed, successor], "good", [], HOUR_MS, undefined],
  ["is old, but the service is still down", [crashed], "critical", [], HOUR_MS, "crashed"],
  [
    "is old, and has not caused today's trouble",
    [crashed, successor],
    "warning",
    [],
    HOUR_MS,
    undefined,
  ],
  [
    "has its log in a problem",
    [crashed],
    "critical",
    [{ evidence: { logLines: ["x"] } }],
    1,
    undefined,
  ],
])("the last failure %s", (_, tasks, tone, problems, now, expected) => {
  expect(lastFailure(tasks, { tone, problems }, now)?.id).toBe(expected);
});
