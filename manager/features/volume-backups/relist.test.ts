import { expect, test } from "vitest";
import { listedOf } from "./relist.ts";

const RESTORED = { backupMs: 100, atMs: 900 };
const taken = (id, takenMs, series = "s") => ({ id, takenMs, series, bytes: 1 });
const DROP = { snapshot: "c", beforeSnapshot: "b", beforeMs: 50 };

test.each([
  ["none in an empty repository", [], ""],
  ["one that was made after the cluster's backup", [taken("a", 10), taken("b", 200)], "b"],
  ["one of a series that has begun since", [taken("a", 10), taken("b", 200, "t")], "b"],
  ["one that an earlier restore of the cluster has hidden", [taken("b", 70, "t")], "b"],
  ["none of an earlier volume of the name", [taken("b", 50, "t")], ""],
  ["the known one, which a restore may have chosen", [taken("a", 10), taken("b", 50)], "a"],
  ["another one if the known one is gone", [taken("b", 50)], "b"],
  ["the one before a drop in size", [taken("b", 50), taken("c", 200)], "b", [DROP]],
])("restored managers offer %s", (_name, snapshots, snapshot, drops = []) => {
  const home = { series: "s", isRestored: true };
  const listed = listedOf(
    { last: { snapshot: "a", endedMs: 60 } },
    home,
    { snapshots, drops },
    RESTORED,
  );
  expect(listed).toMatchObject({ restoredMs: 900, snapshot, precedesDrop: drops.length > 0 });
});

test.each([
  ["the snapshot that it has left", [taken("a", 10), taken("b", 200)], "b"],
  ["no snapshot of another series", [taken("b", 200, "t")], ""],
])("after a failed run, the managers find %s", (_name, snapshots, snapshot) => {
  const record = { last: { snapshot: "a", endedMs: 60 } };
  const listed = listedOf(record, { series: "s" }, { snapshots }, { atMs: 300 });
  expect(listed).toMatchObject({ restoredMs: 300, snapshot });
});
