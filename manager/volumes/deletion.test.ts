import { expect, test } from "vitest";
import { decideDeletion } from "./deletion.ts";
import { KEEP_MS } from "./moving.ts";
import { copy, HOME, recordsWith } from "./testing.ts";

const LATER = 1_000 + KEEP_MS;
const FOUND = { size: { bytes: 0, files: 1, lastWriteMs: 0 } };
const EMPTY = { size: { bytes: 0, files: 0, lastWriteMs: 0 } };
const holder = { nodeId: "b", identity: HOME.identity };
const OLD = copy({ holder: { ...holder, usedSinceMs: 1_000 }, copiedMs: 500 });
const INCOMING = copy({ role: "incoming", holder, isTorn: true });
const RESTORED = copy({ role: "incoming", snapshot: "1a2b", copiedMs: 500 });
const WRITTEN = { size: { bytes: 1, files: 1, lastWriteMs: 501 } };

test.each([
  ["A: written since it was copied", { ...OLD, ...WRITTEN }, {}, LATER, FOUND, "unique"],
  ["A: a restore's, but written since", { ...RESTORED, ...WRITTEN }, {}, 0, FOUND, "unique"],
  ["A: disputed", { ...OLD, isDisputed: true }, {}, LATER, FOUND, "unique"],
  ["B: a restore's, with the home down", RESTORED, { down: "b" }, 0, undefined, "delete"],
  ["C: set aside by a restore", copy({}), {}, LATER, FOUND, "unique"],
  ["C: under the volume's name", copy({ role: "other" }), {}, LATER, FOUND, "unique"],
  ["C: the home is forgotten", OLD, { home: { nodeId: "" } }, LATER, FOUND, "unique"],
  ["C: the home has failed over", OLD, { home: { nodeId: "c" } }, LATER, FOUND, "unique"],
  ["C: the home has a new volume", OLD, { home: { identity: "task:2" } }, LATER, FOUND, "unique"],
  ["D: the home is down", OLD, { down: "b" }, LATER, FOUND, "unique"],
  ["D: incoming, and its source is down", INCOMING, { down: "b" }, 0, FOUND, "unique"],
  ["D: the home has lost it", OLD, { home: { fault: "missing" } }, LATER, FOUND, "unique"],
  ["E: no task has run", { ...OLD, holder }, {}, 9 * LATER, FOUND, "wait"],
  ["E: within the week", OLD, {}, LATER - 1, FOUND, "wait"],
  ["F: not measured", { ...OLD, size: undefined }, {}, LATER, FOUND, "wait"],
  ["F: during a move", OLD, { moves: [{ step: "copying" }] }, LATER, FOUND, "wait"],
  ["G: not confirmed", OLD, {}, LATER, undefined, "confirm"],
  ["G: incoming, and not confirmed", INCOMING, {}, 0, undefined, "confirm"],
  ["H: the node does not find the holder", OLD, {}, LATER, {}, "unique"],
  ["H: the holder is empty", OLD, {}, LATER, EMPTY, "unique"],
  ["I: both are empty", { ...OLD, ...EMPTY }, {}, LATER, EMPTY, "delete"],
  ["I: after the week", OLD, {}, LATER, FOUND, "delete"],
  ["I: incoming, and its source is well", INCOMING, {}, 0, FOUND, "delete"],
])("%s", (_name, one, state, now, confirmation, kind) => {
  expect(decideDeletion(recordsWith(state), one, now, confirmation).kind).toBe(kind);
});
