import { expect, test } from "vitest";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { META, node, service } from "../../../test/lib/objects.ts";
import { clusterForTest } from "../../gateway/testing/gateway.ts";
import { storeForTest } from "../../store/testing.ts";
import { newCopy } from "../../volumes/copies.ts";
import { copy, HOME } from "../../volumes/testing.ts";
import { changesOf } from "./reconcile.ts";

const DAY_MS = 24 * 3_600_000;
const JOINED_MS = 30 * DAY_MS;
const FOUND = { name: "data", role: "other", identity: "task:2", isTorn: false };
const RESTORED = { restoredMs: JOINED_MS + 1, home: { isRestored: true } };
const HOMELESS = { ...RESTORED, home: { nodeId: "" } };
const AT_HOME = { home: { nodeId: "a", identity: FOUND.identity } };
const IN_USE = { isDisputed: true, isInUse: true };
const HEARD_TASK = { ...RESTORED, isHeard: true, hasUnknownTask: true };
const MOVE = { id: "m", meta: META, step: "copying", sourceId: "b", targetId: "a" };

/** Returns what the list of node a changes. Its machine was the node "former" before. */
async function changesAfter(records, state) {
  const { home = {}, listed = [{}], restoredMs, isHeard, hasUnknownTask, Replicas = 1 } = state;
  const { store } = storeForTest({ clock: new HandClock(JOINED_MS) });
  const description = { ...node("a", { runtime: "docker" }).description, networkHost: "1" };
  const ContainerSpec = { Mounts: [{ Type: "volume", Source: "data", Target: "/data" }] };
  const spec = { Mode: { Replicated: { Replicas } }, TaskTemplate: { ContainerSpec } };
  const copies = listed.map((fields) => ({ ...FOUND, ...fields }));
  const changes = await store.update((tx) => {
    tx.create("cluster", { ...clusterForTest(), restored: restoredMs && { atMs: restoredMs } });
    tx.create("node", { ...node("a"), description, heardRestoreMs: isHeard && restoredMs });
    tx.create("node", { ...node("former", { state: "down" }), description });
    tx.create("service", service("db", spec));
    if (home !== null) tx.create("volumeHome", { ...HOME, ...home });
    if (state.isMoving) tx.create("volumeMove", { ...MOVE, volumes: [{ name: "data" }] });
    for (const fields of records) {
      tx.create("volumeCopy", newCopy(copy({ ...FOUND, ...fields }), node));
    }
    return changesOf(tx, tx.get("node", "a"), new Map([["data", { copies, hasUnknownTask }]]));
  });
  return changes.map(describeChange).join("; ");
}

function describeChange({ kind, copy: record }): string {
  if (kind === "remove") return `remove ${record.id}`;
  const fields = ["isDisputed", "isInUse", "isTorn", "size"].filter((name) => record[name]);
  return [kind, record.nodeId, ...fields].join(" ");
}

test.each([
  ["A: repeats a disputed record", [{}, { id: "c2", isDisputed: true }], {}, "remove c1"],
  ["B: no longer listed", [{}], { listed: [] }, "remove c1"],
  ["B: has become the home's", [{}], AT_HOME, "remove c1"],
  ["B: replaced by a namesake", [{ identity: "task:3" }], {}, "remove c1; create a"],
  ["C: listed after a restore", [{}], RESTORED, "update a isDisputed"],
  ["D: its task has ended", [IN_USE], {}, "update a isDisputed"],
  ["E: a task turns up", [{ isDisputed: true }], HEARD_TASK, "update a isDisputed isInUse size"],
  ["F: of the machine's former node", [{ nodeId: "former" }], {}, "update a size"],
  ["F: torn", [{}], { listed: [{ isTorn: true }] }, "update a isTorn size"],
  ["G: still in use", [IN_USE], HEARD_TASK, ""],
  ["G: undisputed beside a task", [{}], HEARD_TASK, ""],
  ["G: gone, with a fate", [{ fate: "delete" }], { listed: [] }, ""],
  ["G: gone during a move", [{}], { listed: [], isMoving: true }, ""],
  ["H: the home's own", [], AT_HOME, ""],
  ["I: recorded", [{}], {}, ""],
  ["I: on a move's target", [], { isMoving: true }, ""],
  ["J: unknown to the backup", [], { ...RESTORED, home: null }, "create a isDisputed"],
  ["K: no home", [], { home: null }, ""],
  ["L: a home elsewhere", [], {}, "create a"],
  ["L: no home, but another copy", [{ nodeId: "c" }], { home: null }, "create a"],
  ["L: an old copy without a home", [], { home: null, listed: [{ role: "old" }] }, "create a"],
  ["M: incoming", [], { ...RESTORED, listed: [{ role: "incoming" }] }, "create a"],
  ["M: in a later list", [], HEARD_TASK, "create a"],
  ["M: on a late newcomer", [], { ...RESTORED, restoredMs: JOINED_MS - 8 * DAY_MS }, "create a"],
  ["N: in use", [], { ...RESTORED, home: {}, hasUnknownTask: true }, "create a isDisputed isInUse"],
  ["O: a new home", [], { ...RESTORED, home: {} }, "create a"],
  ["O: a newcomer's task", [], { restoredMs: JOINED_MS - 1, hasUnknownTask: true }, "create a"],
  ["P: made by hand", [], { ...HOMELESS, listed: [{ identity: "created:1" }] }, "create a"],
  ["Q: of a replica", [], { ...RESTORED, Replicas: 2 }, "create a"],
  ["R: a restored home", [], RESTORED, "create a isDisputed"],
  ["R: a forgotten home", [], HOMELESS, "create a isDisputed"],
])("%s", async (_name, records, state, expected) => {
  expect(await changesAfter(records, state)).toBe(expected);
});
