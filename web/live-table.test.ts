import { effect } from "@preact/signals";
import { expect, test } from "vitest";
import { LiveTable } from "./live-table.ts";
import { liveTask } from "./testing.ts";

function tableOf(...ids: readonly string[]): LiveTable<ReturnType<typeof liveTask>> {
  const table = new LiveTable<ReturnType<typeof liveTask>>(["node"]);
  table.change(new Map(ids.map((id) => [id, liveTask({ id })])));
  return table;
}

/** Counts the runs of a reader. */
function runsOf(read: () => unknown): () => number {
  let runs = 0;
  effect(() => {
    read();
    runs++;
  });
  return () => runs;
}

test("a change wakes only the readers of its object", () => {
  const table = tableOf("a", "b");
  const a = runsOf(() => table.get("a"));
  const b = runsOf(() => table.get("b"));
  table.change(new Map([["a", liveTask({ id: "a", state: "failed" })]]));
  expect([a(), b()]).toEqual([2, 1]);
});

test("an equal object notifies no subscriber", () => {
  const table = tableOf("a");
  const runs = runsOf(() => [table.get("a"), table.all.value]);
  table.change(new Map([["a", liveTask({ id: "a" })]]));
  expect(runs()).toBe(1);
});

test("who asked for an object that is missing learns when it appears, and when it goes", () => {
  const table = tableOf();
  const seen: (string | undefined)[] = [];
  effect(() => {
    seen.push(table.get("a")?.id);
  });
  table.change(new Map([["a", liveTask({ id: "a" })]]));
  table.change(new Map([["a", undefined]]));
  expect(seen).toEqual([undefined, "a", undefined]);
});

test("objects are found by an indexed field, also after they moved", () => {
  const table = tableOf("a", "b");
  const here = runsOf(() => table.idsWith("node", "n1"));
  table.change(new Map([["a", liveTask({ id: "a", state: "starting" })]]));
  expect(here()).toBe(1);
  table.change(new Map([["a", liveTask({ id: "a", node: "n2" })]]));
  expect(here()).toBe(2);
  expect(table.with("node", "n1").map(({ id }) => id)).toEqual(["b"]);
  expect(table.with("node", "n2").map(({ id }) => id)).toEqual(["a"]);
});

test("a field without an index is refused", () => {
  expect(() => tableOf().idsWith("state", "running")).toThrow("no index by state");
});

test("an effect may change a table without waking itself", () => {
  const table = tableOf();
  const runs = runsOf(() => table.change(new Map([["a", liveTask({ id: "a" })]])));
  table.change(new Map([["b", liveTask({ id: "b" })]]));
  expect(runs()).toBe(1);
});
