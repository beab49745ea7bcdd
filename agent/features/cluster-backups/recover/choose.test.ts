import { expect, test } from "vitest";
import { SKEP_VERSION } from "../../../../shared/domain/version.ts";
import {
  chooseBackup,
  chooseForVolume,
  chooseRepository,
  dumpStateOf,
  refuseNewer,
} from "./choose.ts";

const snapshot = (letter: string, takenMs: number, more = {}) => ({
  id: letter.repeat(64),
  takenMs,
  bytes: 1000,
  series: "own",
  clusterId: "shop",
  ...more,
});
const [A, B] = [snapshot("a", 10), snapshot("b", 20)];
const known = ({ id, takenMs }, endedMs = takenMs + 1) => ({
  series: "own",
  last: { snapshot: id, endedMs },
});

const NOW = 100;
const FUTURE = snapshot("f", 1e9);
const choose = (all, wanted?: string, damage?: string) => chooseBackup(all, wanted, damage, NOW);

test("takes a cluster's newest backup, and asks where that could be the wrong one", () => {
  const empty = snapshot("c", 30, { clusterId: "empty" });
  expect(choose([A, B])).toBe(B);
  expect(() => choose([A, B, empty])).toThrow(/2 clusters.*cccccccc.*bbbbbbbb/);
  expect(() => choose([A], undefined, "bad")).toThrow(/damaged.*--snapshot aaaaaaaa/);
  expect(choose([A, B, empty], "aaaa", "bad")).toBe(A);
  expect(() => choose([A], "ffff")).toThrow("no backup ffff");
  expect(() => choose([])).toThrow("no backup of a cluster");
  expect(() => choose([A, B, FUTURE])).toThrow(/in the future.*ffffffff.*bbbbbbbb/);
});

test("takes the backup of a recovered cluster, unless the old one has made backups beside it", () => {
  const [early, late] = [
    snapshot("c", 15, { series: "copy" }),
    snapshot("d", 30, { series: "copy" }),
  ];
  expect(choose([A, B, late])).toBe(late);
  expect(() => choose([A, early, B, late])).toThrow(
    /restored copy.*bbbbbbbb.*dddddddd|restored copy.*dddddddd.*bbbbbbbb/,
  );
});

test("refuses a later release and a later layout, but no later patch", () => {
  refuseNewer({ skepVersion: SKEP_VERSION.replace(/\d+$/, "99"), layout: 1 });
  expect(() => refuseNewer({ skepVersion: "9.0.0", layout: 1 })).toThrow("newer version");
  expect(() => refuseNewer({ skepVersion: SKEP_VERSION, layout: 2 })).toThrow("newer version");
});

const OTHER = snapshot("c", 30, { series: "new" });
const SMALL = snapshot("c", 30, { bytes: 1 });

test.each([
  ["one that the state does not know yet", known(A), [A, B], {}, B],
  ["not those whose data a restore has replaced", known(A, 25), [A, B], {}, A],
  ["a first one that followed the state", {}, [snapshot("c", 5, { series: "old" }), B], {}, B],
  [
    "the one that a person has named",
    known(A),
    [A, SMALL],
    { wanted: "cccc", damage: "bad" },
    SMALL,
  ],
])("a volume gets %s", (_, volume, history, facts, expected) => {
  expect(chooseForVolume(volume, history, { backupMs: 15, now: NOW, ...facts })).toEqual({
    snapshot: expected,
  });
});

test.each([
  ["a later volume of the name", known(A), [A, OTHER], {}, [A, OTHER], undefined],
  ["only an earlier volume of the name", {}, [A], {}, [A], undefined],
  ["a drop in size", known(A), [A, SMALL], {}, [SMALL, A], undefined],
  ["a last backup that is gone", known(B), [A], {}, [A], true],
  ["a damaged snapshot", known(A), [A], { damage: "bad" }, [A], true],
  ["a snapshot from the future", known(B), [A, B, FUTURE], {}, [B, FUTURE], true],
])("a person chooses after %s", (_, volume, history, facts, choices, isFaulty) => {
  const choice = chooseForVolume(volume, history, { backupMs: 15, now: NOW, ...facts });
  expect([choice.choices, choice.isFaulty]).toEqual([choices, isFaulty]);
});

const UNREAD = { note: "cannot read its backups", isFaulty: true };

test.each([
  ["the new one's later snapshot", { snapshot: B }, undefined, { snapshot: B }],
  ["the old one's if that is later", { snapshot: snapshot("c", 5) }, undefined, { snapshot: A }],
  ["a named snapshot of the old one", UNREAD, "aaaa", { snapshot: A }],
  ["a named snapshot of the new one", { snapshot: B }, "bbbb", { snapshot: B }],
  [
    "a question if the new one can't be read",
    UNREAD,
    undefined,
    { snapshot: A, choices: [A], isFaulty: true, note: expect.stringContaining("new repository") },
  ],
])("a volume whose repository has changed gets %s", (_, present, wanted, expected) => {
  expect(chooseRepository({ snapshot: A }, present, wanted)).toEqual(expected);
});

test.each([
  ["saved", "still", undefined],
  [undefined, "dump", "saved"],
  ["saved", undefined, "saved"],
  ["restored", "still", "restored"],
])(
  "a volume whose dump is %s, with a snapshot taken as %s, has the state %s",
  (dump, how, state) => {
    expect(dumpStateOf({ dump }, { ...A, how })).toBe(state);
  },
);
