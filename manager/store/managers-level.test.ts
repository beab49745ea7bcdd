import { describe, expect, test } from "vitest";
import { skep } from "../../proto/messages.ts";
import { FEATURE_LEVEL } from "../../shared/domain/feature-level.ts";
import { decodeNetwork } from "../../shared/domain/gen/objects.ts";
import type { Node, NodeRole, NodeState } from "../../shared/domain/objects.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import type { LogIndex, ServiceId, Term } from "../../shared/util/ids.ts";
import { LABELS_WITH_NEWEST, NEWEST_LABEL } from "../../test/lib/newest-label.ts";
import { META, node, service, task } from "../../test/lib/objects.ts";
import { isStoreBatch, whyLater } from "./entry-form.ts";
import { raisedLevel, raisingEntry } from "./entry-level.ts";
import { imageChunks, readImage } from "./image.ts";
import { checkMayManage, levelWarnings } from "./managers-level.ts";
import { encodeStoreObject } from "./schema.ts";
import { State } from "./state.ts";
import { type StoreForTest, storeForTest } from "./testing.ts";
import type { WriteTx } from "./types.ts";

interface Traits {
  readonly role?: NodeRole;
  readonly wanted?: NodeRole;
  readonly state?: NodeState;
}

function running(id: string, skepVersion: string | undefined, traits: Traits = {}): Node {
  const { role = "manager", wanted = role, state = "ready" } = traits;
  const { description, ...bare } = node(id, { state });
  const described = description && skepVersion && { description: { ...description, skepVersion } };
  return { ...bare, ...described, role, spec: { Role: wanted } };
}

async function clusterOf(...nodes: readonly Node[]): Promise<StoreForTest> {
  const made = storeForTest({ labels: LABELS_WITH_NEWEST });
  await made.store.update((tx) => {
    for (const one of nodes) tx.create("node", one);
  });
  return made;
}

const labelled = (Labels: Record<string, string>) => service("db", { Labels });

const addNewest = (tx: WriteTx): void => tx.create("service", labelled({ [NEWEST_LABEL]: "on" }));
const raisedBy = (entries): number[] => entries.flatMap(({ data }) => raisedLevel(data) || []);

test.each([0, 3, 5])("the first write raises level %i to the base level", async (level) => {
  const state = new State();
  state.level = level;
  const { store, entries } = storeForTest();
  await store.restore(0 as LogIndex, streamOf(imageChunks(state.freeze())));
  expect((await readImage(streamOf(store.image().chunks()))).level).toBe(level);
  for (const id of ["t1", "t2"]) await store.update((tx) => tx.create("task", task(id, "web")));
  expect(raisedBy(entries)).toEqual([6]);
  expect((await readImage(streamOf(store.image().chunks()))).level).toBe(6);
});

describe("a label of this build's level", () => {
  test("is refused beside an older manager, and the rest of its batch is stored", async () => {
    const { store, entries } = await clusterOf(running("a", SKEP_VERSION), running("b", "0.6.0"));
    const [before, refused, after] = await Promise.allSettled([
      store.update((tx) => tx.create("task", task("t1", "web"))),
      store.update(addNewest),
      store.update((tx) => tx.create("task", task("t2", "web"))),
    ]);
    expect([before.status, after.status]).toEqual(["fulfilled", "fulfilled"]);
    expect(refused).toMatchObject({
      reason: {
        code: "FAILED_PRECONDITION",
        message:
          `the label ${NEWEST_LABEL} needs feature level 7 on every manager, but the manager host-b runs ` +
          "Skep 0.6.0 (level 6): upgrade it to Skep 0.7.0 or later, or demote it",
      },
    });
    expect(store.view((tx) => [tx.count("task"), tx.level])).toEqual([2, 6]);
    expect(raisedBy(entries)).toEqual([6]);
  });

  test("raises the level in use, on followers and in snapshots too", async () => {
    const { store, entries } = await clusterOf(running("a", SKEP_VERSION));
    await store.update(addNewest);
    const follower = storeForTest().store;
    follower.apply(entries);
    expect([...follower.image().chunks()]).toEqual([...store.image().chunks()]);
    expect((await readImage(streamOf(follower.image().chunks()))).level).toBe(7);
  });
});

test.each([
  [
    "a manager that is down",
    running("b", "0.6.0", { state: "down" }),
    "0.6.0 (level 6) and is down",
  ],
  ["a manager without a description", running("b", undefined), "b has not reported its version"],
  ["a manager with any text for a version", running("b", "next"), "runs Skep next: upgrade"],
  ["a promoted worker", running("b", "0.6.0", { role: "worker", wanted: "manager" }), "host-b"],
  ["a demoted manager in Raft", running("b", "0.6.0", { wanted: "worker" }), "host-b"],
])("%s holds the level back", async (_what, other, words) => {
  const { store } = await clusterOf(running("a", SKEP_VERSION), other);
  await expect(store.update(addNewest)).rejects.toThrow(words);
});

test.each([
  ["an older worker", running("b", "0.6.0", { role: "worker" })],
  ["a manager of a later release", running("b", "1.0.0")],
  ["a manager of a release candidate", running("b", "0.10.0-rc.1")],
])("%s does not hold the level back", async (_what, other) => {
  const { store } = await clusterOf(running("a", SKEP_VERSION), other);
  await store.update(addNewest);
  expect(store.view((tx) => tx.level)).toBe(FEATURE_LEVEL);
});

test("a manager that is stored as 0.5.0 counts as 0.6.0, with which it may come back", async () => {
  const { store } = await clusterOf(running("a", SKEP_VERSION), running("b", "0.5.0"));
  await store.update((tx) =>
    tx.create("service", service("web", { Labels: { "skep.backup": "none" } })),
  );
  await expect(store.update(addNewest)).rejects.toThrow("host-b runs Skep 0.5.0");
});

test("the leader's own outdated description refuses nothing", async () => {
  const { store } = await clusterOf(running("loopback", "0.6.0"));
  await store.update(addNewest);
  expect(store.view((tx) => tx.level)).toBe(7);
});

test("the level stays in use after the last such object has gone", async () => {
  const { store, entries } = await clusterOf(running("a", SKEP_VERSION));
  await store.update(addNewest);
  await store.update((tx) => tx.remove("service", "db"));
  await store.update((tx) => tx.create("node", running("joining", undefined)));
  expect(store.view((tx) => tx.level)).toBe(7);
  await store.update(addNewest);
  expect(raisedBy(entries)).toEqual([6, 7]);
});

test("only a node of the level in use may manage, and `docker info` names one below it", async () => {
  const { store } = await clusterOf(running("a", SKEP_VERSION));
  const admit = (version: string) => () =>
    store.view((tx) => checkMayManage(tx, "node b", version));
  expect(admit("0.6.0")).not.toThrow();
  await store.update(addNewest);
  expect(admit("0.7.1")).not.toThrow();
  expect(admit("0.6.0")).toThrow("node b runs Skep 0.6.0 (level 6) and cannot be a manager");
  expect(admit("")).toThrow("node b has not reported its version");
  expect(store.view(levelWarnings)).toEqual([]);
  await store.update((tx) => tx.create("node", running("b", "0.6.0")));
  expect(store.view(levelWarnings)).toEqual([expect.stringContaining("host-b runs Skep 0.6.0")]);
});

test("a closure that throws raises no level", async () => {
  const { store } = await clusterOf(running("a", SKEP_VERSION));
  const failing = store.update((tx) => {
    addNewest(tx);
    throw new Error("changed its mind");
  });
  await Promise.allSettled([failing, store.update((tx) => tx.create("task", task("t", "web")))]);
  expect(store.view((tx) => [tx.count("task"), tx.level])).toEqual([1, 6]);
});

test("a field raises the level in use to its own, if it has a value", async () => {
  const { store } = await clusterOf(running("a", SKEP_VERSION));
  const network = decodeNetwork({ id: "n", meta: META });
  await store.update((tx) => tx.create("network", { ...network, keepsPlainMtu: false }));
  expect(store.view((tx) => tx.level)).toBe(6);
  await store.update((tx) =>
    tx.update("network", { ...tx.get("network", "n"), keepsPlainMtu: true }),
  );
  expect(store.view((tx) => tx.level)).toBe(7);
});

test("a label that 0.1.0 stored keeps its service changeable, but gets no new value", async () => {
  const state = new State();
  state.put("node", running("b", "0.6.0"));
  state.put("service", labelled({ [NEWEST_LABEL]: "ssd" }));
  const { store } = storeForTest({ labels: LABELS_WITH_NEWEST });
  await store.restore(0 as LogIndex, streamOf(imageChunks(state.freeze())));
  const relabel = (Labels: Record<string, string>): Promise<void> =>
    store.update((tx) => {
      const db = tx.get("service", "db" as ServiceId) ?? expect.unreachable();
      tx.update("service", { ...db, spec: { ...db.spec, Labels } });
    });
  await relabel({ [NEWEST_LABEL]: "ssd", tier: "1" });
  await relabel({});
  await relabel({ [NEWEST_LABEL]: "ssd" }); // as a rollback does
  await expect(relabel({ [NEWEST_LABEL]: "on" })).rejects.toThrow(
    `the label ${NEWEST_LABEL} needs`,
  );
});

describe("what a later release wrote", () => {
  const later = FEATURE_LEVEL + 1;
  const known = skep.v1.StoreBatch.encode({
    actions: [{ create: encodeStoreObject("task", task("t", "web")) }],
  }).finish();

  test.each([
    ["a level", raisingEntry(later, known), `needs feature level ${later}, and this is Skep`],
    // StoreBatch.actions { create { 99: "" } }
    ["a kind", Uint8Array.of(...known, 0x0a, 5, 0x0a, 3, 0x9a, 6, 0), "has an object of kind 99"],
    // StoreBatch.actions { 5: "" }
    ["an action", Uint8Array.of(...known, 0x0a, 2, 0x2a, 0), "has an action of kind 5"],
  ])("an entry with such %s is neither applied nor skipped", (_what, data, words) => {
    expect(isStoreBatch(data)).toBe(true);
    expect(whyLater(data)).toContain(words);
    const { store } = storeForTest();
    const entry = { index: 2 as LogIndex, term: 1 as Term, data };
    expect(() => store.apply([entry])).toThrow(`entry 2 ${words}`);
    expect(store.view((tx) => [tx.index, tx.count("task")])).toEqual([1, 0]);
  });

  test("an image of such a level is refused", async () => {
    const state = new State();
    state.level = later;
    await expect(readImage(streamOf(imageChunks(state.freeze())))).rejects.toThrow(
      `this state needs feature level ${later}`,
    );
  });
});

async function* streamOf(chunks: Iterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield* chunks;
}
