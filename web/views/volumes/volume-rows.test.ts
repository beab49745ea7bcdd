import { expect, test } from "vitest";
import { volumeRows } from "./volume-rows.ts";

const volume = (Name: string, more = {}) => ({ Name, State: "ready", Services: [], ...more });

test("puts volumes in trouble first, and takes an unknown state for trouble", () => {
  const rows = volumeRows([
    volume("a"),
    volume("b", { State: "moving to w2 (copying)", Moving: { To: "w2", IsRestore: false } }),
    volume("c", { Backup: { Error: "no space" } }),
    volume("d", { State: "missing" }),
  ]);
  expect(rows.map(({ state, notes }) => [state.word, state.tone, ...notes])).toEqual([
    ["Missing", "critical"],
    ["Backup failed", "warning", "The last backup failed: no space"],
    ["Ready", "good"],
    ["Moving to w2", "busy"],
  ]);
});

test("takes the newest size, and none from a move of several volumes", () => {
  const Backup = { Last: { Bytes: 1, Time: "2026-01-02T00:00:00Z" } };
  const move = (Volumes, day) => ({ Volumes, Bytes: 2, CreatedAt: `2026-01-0${day}T00:00:00Z` });
  const volumes = [volume("a", { Backup }), volume("b", { Backup }), volume("c")];
  const rows = volumeRows(volumes, [move(["a"], 1), move(["b"], 3), move(["c", "d"], 3)]);
  expect(rows.map(({ size }) => size?.source)).toEqual(["backup", "move", undefined]);
});
