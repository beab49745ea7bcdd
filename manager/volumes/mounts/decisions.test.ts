import { expect, test } from "vitest";
import { mayInherit } from "./earlier.ts";
import { decideLeaving, staysLeft } from "./fates.ts";
import { decideParts, decideStranding } from "./leaving.ts";
import { contentFrom } from "./looks.ts";
import { decideFinding } from "./records.ts";
import { decideSecondLook } from "./second-look.ts";
import { decideMaySplit, decideSplit } from "./splits.ts";
import { decideWriter } from "./writers.ts";

test.each([
  ["A: another writer keeps them", { isKeptByOther: true }, "nothing"],
  ["B: none, and given up", { isEmpty: true, isGivenUp: true }, "nothing"],
  ["B: none, and accepted", { isEmpty: true, isAccepted: true }, "nothing"],
  ["C: none so far", { isEmpty: true }, "second-look"],
  ["D: given up", { isGivenUp: true, isAccepted: true }, "warning"],
  ["E: anything else", {}, "guard"],
])("data that a change leaves, %s", (_name, facts, verdict) => {
  expect(decideLeaving(facts)).toEqual(verdict);
});

test.each([
  ["A: settled", { isSettled: true, isReached: true, wasMissed: true }, false],
  ["B: reached by this update", { isReached: true, wasMissed: true }, true],
  ["C: reached already", { isReached: true, wasMissed: false }, false],
  ["D: superseded", { isSuperseded: true }, false],
  ["E: anything else", {}, true],
])("data that were left, %s", (_name, facts, stays) => {
  expect(staysLeft(facts)).toBe(stays);
});

test.each([
  ["A: another writer keeps them", { isKeptByOther: true, found: "data" }, "ends"],
  ["B: data", { found: "data", hasOldTask: true }, "is-left"],
  ["C: the old task runs", { found: "none", hasOldTask: true }, "stays"],
  ["C: a short doubt", {}, "stays"],
  ["D: no data", { found: "none" }, "ends"],
  ["E: a lasting doubt", { found: "unknown" }, "is-left"],
])("the second look, %s", (_name, facts, fate) => {
  expect(decideSecondLook(facts)).toBe(fate);
});

test.each([
  ["A: one node has data", ["unknown", "data"], {}, "data"],
  ["B: one node is silent", ["none", "unknown"], {}, "unknown"],
  ["C: a share", [], {}, "unknown"],
  ["C: an old copy", ["none"], { volumeCopy: [{ role: "old" }] }, "unknown"],
  ["D: gone, but backed up", ["absent"], { volumeBackup: [{}] }, "missing"],
  ["E: deleted", ["absent"], {}, "none"],
  ["E: empty", ["none", "absent"], {}, "none"],
])("the nodes' answers, %s", (_name, kinds, stored, kind) => {
  const tables = { volumeHome: [{ nodeId: "a", used: true }], ...stored };
  const tx = { by: (table) => tables[table] ?? [], get: (table) => tables[table]?.[0] };
  const answers = kinds.map((one) => ({ kind: one }));
  expect(contentFrom(tx, { name: "data" }, answers).kind).toBe(kind);
});

test.each([
  ["A: outdated", { isOutdated: true, isMounted: true }, false],
  ["A: taken", { isTaken: true, isSameProgram: true }, false],
  ["B: the same data", { isMounted: true }, true],
  ["C: the same program", { isSameProgram: true }, true],
  ["C: dropped by this request", { isReplaced: true }, true],
  ["D: only the same path", { isReplaced: false }, false],
])("a predecessor's record, %s", (_name, facts, isInherited) => {
  expect(mayInherit(facts)).toBe(isInherited);
});

test.each([
  ["A: no task", { tasks: "none", known: "split" }, "keep-record"],
  ["B: was spread", { tasks: "none", wasSpread: true }, "note-spread"],
  ["B: was spread, and has one task", { tasks: "one", wasSpread: true }, "note-spread"],
  ["B: still has one task", { tasks: "one", known: "spread" }, "note-spread"],
  ["C: was split", { tasks: "none", wasSplit: true }, "note-split"],
  ["D: accepted", { tasks: "several", known: "split", beginsToSplit: true }, "keep-record"],
  ["E: one task again", { tasks: "one", known: "split" }, "nothing"],
  ["E: spread again", { tasks: "several", known: "spread", beginsToSplit: true }, "nothing"],
  ["F: it begins", { tasks: "several", beginsToSplit: true }, "split"],
  ["G: anything else", { tasks: "several" }, "nothing"],
])("a split, %s", (_name, facts, step) => {
  expect(decideSplit(facts)).toBe(step);
});

test.each([
  ["A: one of several", { origin: "same", isTwin: true, hasCompany: true }, "orphan"],
  ["B: new, in its place", { origin: "same", isNew: true, takesItsPlace: true }, "renamed"],
  ["C: its twin", { origin: "unknown", isTwin: true }, "renamed"],
  ["D: new", { origin: "same", isNew: true }, "orphan"],
  ["E: unknown files", { origin: "unknown", isNew: true, takesItsPlace: true }, "orphan"],
  ["F: a twin", { origin: "other", isTwin: true }, "twin"],
  ["no row: other files", { origin: "other", isNew: true, takesItsPlace: true }, undefined],
])("a second writer, %s", (_name, facts, sign) => {
  expect(decideWriter(facts)).toBe(sign);
});

test.each([
  [
    "A: another image finds the data at its VOLUME",
    { needsOtherImage: true, isAtVolume: true },
    true,
  ],
  ["A: and not at their target", { needsOtherImage: true, atTarget: "the-data" }, false],
  ["B: the target has the data", { atTarget: "the-data" }, true],
  ["B: a config has taken a file's place", { atTarget: "config-or-secret" }, true],
  ["C: the target has other storage", { atTarget: "other", isElsewhere: true }, false],
  ["D: pinned data have another path", { isPinned: true, isElsewhere: true }, false],
  ["D: pinned data are at a VOLUME", { isPinned: true, isAtVolume: true }, true],
  ["E: the data have another path", { isElsewhere: true }, true],
  ["E: the data are not mounted", {}, false],
])("finding %s", (_, facts, isFound) => {
  const usual = { atTarget: "nothing", isAtVolume: false, isElsewhere: false };
  expect(decideFinding({ ...usual, ...facts })).toBe(isFound);
});

test.each([
  ["A: a record that is not reached", { isReached: false, hidesParts: true }, "all"],
  ["B: hidden parts", { hidesParts: true, hasMovedVolume: true }, "hidden-parts"],
  ["C: a moved VOLUME", { hasMovedVolume: true }, "all-for-image"],
  ["D: no change", {}, "nothing"],
])("parts %s", (_, facts, left) => {
  expect(decideParts({ isReached: true, ...facts })).toBe(left);
});

test.each([
  ["A: the task runs with the volume", { isListed: true, runsOnlyThere: true }, "none"],
  ["B: the task may run elsewhere", { isListed: true, isUncertain: true }, "left"],
  ["C: a node does not answer", { isUncertain: true }, "unseen"],
  ["D: no node has the volume", {}, "none"],
])("stranding %s", (_, facts, record) => {
  expect(decideStranding(facts)).toBe(record);
});

test.each([
  ["A: a lasting mount", { storage: "lasting-mount", awayNodes: "none" }, true],
  ["B: replicas follow their folder", { storage: "folder" }, false],
  ["C: replicas must spread", { storage: "folder", mustSpread: true }, true],
  ["C: the folder's home is not allowed", { storage: "folder", awayNodes: "all" }, true],
  ["C: another node is allowed", {}, true],
  ["C: only the home is allowed", { awayNodes: "none" }, false],
])("splitting %s", (_, facts, maySplit) => {
  const usual = { storage: "volume", awayNodes: "some" };
  expect(decideMaySplit({ ...usual, ...facts })).toBe(maySplit);
});
