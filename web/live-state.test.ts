import { expect, test } from "vitest";
import { LineReader } from "./line-reader.ts";
import { LiveObjects } from "./live-state.ts";
import { liveNode, liveService, liveTask } from "./testing.ts";

const state = { nodes: [liveNode()], services: [liveService()], tasks: [liveTask()] };

test("patches change fields, and null removes them", () => {
  const live = new LiveObjects();
  live.replace(state);
  live.takeChanged();
  live.apply({ set: { tasks: [{ id: "t1", state: "failed", message: "exit code 1" }] } });
  expect(live.tables.tasks.get("t1")).toMatchObject({ state: "failed", message: "exit code 1" });
  live.apply({ set: { tasks: [{ id: "t1", message: null }] } });
  expect(live.tables.tasks.get("t1")).toEqual(liveTask({ state: "failed" }));
  expect([...live.takeChanged().tasks]).toEqual(["t1"]);
  expect([...live.takeChanged().tasks]).toEqual([]);
});

test("a new object replaces a removed one within the same changes", () => {
  const live = new LiveObjects();
  live.replace(state);
  live.apply({ removed: { tasks: ["t1"] }, set: { tasks: [liveTask({ id: "t2" })] } });
  expect([...live.tables.tasks.keys()]).toEqual(["t2"]);
});

test("a whole state removes what it lacks", () => {
  const live = new LiveObjects();
  live.replace(state);
  live.takeChanged();
  live.replace({ ...state, tasks: [] });
  expect(live.tables.tasks.size).toBe(0);
  expect(live.takeChanged().tasks).toContain("t1");
});

test("lines are put together from chunks that split them, also within a character", () => {
  const bytes = new TextEncoder().encode('{"a":"é"}\n{"a":"b"}\n{"a"');
  const reader = new LineReader<{ a: string }>();
  const split = bytes.indexOf(0xc3) + 1;
  expect(reader.read(bytes.subarray(0, split))).toEqual([]);
  expect(reader.read(bytes.subarray(split))).toEqual([{ a: "é" }, { a: "b" }]);
  expect(reader.read(new TextEncoder().encode(':"c"}\n'))).toEqual([{ a: "c" }]);
});
