import { describe, expect, test } from "vitest";
import { skep } from "../../proto/messages.ts";
import { BASE_LEVEL, FEATURE_LEVEL } from "../../shared/domain/feature-level.ts";
import type { Node, NodeState } from "../../shared/domain/objects.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import type { LogIndex, ServiceId, Term } from "../../shared/util/ids.ts";
import { LABELS_WITH_NEWEST, NEWEST_LABEL } from "../../test/lib/newest-label.ts";
import { node, service, task } from "../../test/lib/objects.ts";
import { writeFirstCluster } from "../ca/bootstrap.ts";
import { clusterForTest } from "../gateway/testing/gateway.ts";
import { checkNodeLevel, describeRise } from "./cluster-level.ts";
import { isStoreBatch, whyLater } from "./entry-form.ts";
import { raisedLevel, raisingEntry } from "./entry-level.ts";
import { imageChunks, readImage } from "./image.ts";
import { encodeStoreObject } from "./schema.ts";
import { State } from "./state.ts";
import { type StoreForTest, storeForTest } from "./testing.ts";
import type { WriteTx } from "./types.ts";

function running(id: string, skepVersion: string | undefined, state: NodeState = "ready"): Node {
  const { description, ...bare } = node(id, { state });
  return skepVersion ? { ...bare, description: { ...description, skepVersion } } : bare;
}

/** A cluster that the previous release has made. */
async function clusterOf(...nodes: readonly Node[]): Promise<StoreForTest> {
  const made = storeForTest({ labels: LABELS_WITH_NEWEST });
  await made.store.update((tx) => {
    tx.create("cluster", clusterForTest());
    for (const one of nodes) tx.create("node", one);
  });
  return made;
}

const labelled = (Labels: Record<string, string>) => service("db", { Labels });

const addNewest = (tx: WriteTx): void => tx.create("service", labelled({ [NEWEST_LABEL]: "on" }));
const raisedBy = (entries): number[] => entries.flatMap(({ data }) => raisedLevel(data) || []);

test.each([0, 3, 6])("the first write raises level %i to the base level", async (level) => {
  const state = new State();
  state.level = level;
  const { store, entries } = storeForTest();
  await store.restore(0 as LogIndex, streamOf(imageChunks(state.freeze())));
  await store.update(() => {});
  expect((await readImage(streamOf(store.image().chunks()))).level).toBe(level);
  for (const id of ["t1", "t2"]) await store.update((tx) => tx.create("task", task(id, "web")));
  expect(raisedBy(entries)).toEqual([BASE_LEVEL]);
  expect((await readImage(streamOf(store.image().chunks()))).level).toBe(BASE_LEVEL);
});

test("a new cluster starts at this build's level", async () => {
  const { store, entries } = storeForTest();
  await store.update((tx) => writeFirstCluster(tx, { cluster: clusterForTest(), node: node("a") }));
  expect(raisedBy(entries)).toEqual([FEATURE_LEVEL]);
  expect(store.view(describeRise)).toBeUndefined();
});

describe("a label of this build's level", () => {
  test("is refused before the rise, and the rest of its batch is stored", async () => {
    const { store, entries } = await clusterOf(running("a", SKEP_VERSION));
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
          `the label ${NEWEST_LABEL} needs feature level 8, which this swarm gets when all nodes have ` +
          "run Skep 0.8.0 or later for 10 minutes. `skep info` shows the time that is left",
      },
    });
    expect(store.view((tx) => tx.count("task"))).toBe(2);
    expect(raisedBy(entries)).toEqual([BASE_LEVEL]);
  });

  test("is stored after the rise, which followers and snapshots have too", async () => {
    const { store, entries } = await clusterOf(running("a", SKEP_VERSION));
    await store.update((tx) => tx.raiseLevel());
    await store.update(addNewest);
    await store.update((tx) => tx.raiseLevel());
    expect(raisedBy(entries)).toEqual([BASE_LEVEL, FEATURE_LEVEL]);
    const follower = storeForTest().store;
    follower.apply(entries);
    expect([...follower.image().chunks()]).toEqual([...store.image().chunks()]);
    expect((await readImage(streamOf(follower.image().chunks()))).level).toBe(FEATURE_LEVEL);
  });
});

test.each([
  ["an older worker", [running("b", "0.7.0")], "host-b runs Skep 0.7.0 (level 7)"],
  [
    "an older node that is down",
    [running("b", "0.7.0", "down")],
    "host-b runs Skep 0.7.0 (level 7) and is down",
  ],
  ["an upgraded node that is down", [running("b", SKEP_VERSION, "down")], "host-b is down"],
  ["a node without a description", [running("b", undefined)], "b has not reported its version"],
  ["a node with any text for a version", [running("b", "next")], "host-b runs Skep next"],
  [
    "the first of several nodes",
    [running("b", "0.7.0"), running("c", "0.7.0")],
    "host-b runs Skep 0.7.0 (level 7). 2 nodes hold the level",
  ],
])("`skep info` and a refusal name %s", async (_what, others, words) => {
  const { store } = await clusterOf(running("a", SKEP_VERSION), ...others);
  expect(store.view(describeRise)).toBe(`does not rise to 8 while ${words}`);
  await expect(store.update(addNewest)).rejects.toThrow(`for 10 minutes, but ${words}`);
});

test.each(["1.0.0", "0.10.0-rc.1"])("a node of %s does not hold the level", async (version) => {
  const { store } = await clusterOf(running("a", SKEP_VERSION), running("b", version));
  expect(store.view((tx) => describeRise(tx, { leftMs: 61_000 }))).toBe("rises to 8 in 2 min");
});

test("a node of the previous release takes part until the level rises", async () => {
  const { store } = await clusterOf(running("a", SKEP_VERSION));
  const admit = (version: string) => () => store.view((tx) => checkNodeLevel(tx, "b", version));
  expect(admit("0.7.0")).not.toThrow();
  await store.update((tx) => tx.raiseLevel());
  expect(admit("0.8.1")).not.toThrow();
  expect(admit("0.7.0")).toThrow(
    "b runs Skep 0.7.0 (level 7), but this swarm uses feature level 8: upgrade it to Skep 0.8.0 or later",
  );
  expect(admit("")).toThrow("b has not reported its version");
});

test("a closure that throws raises no level", async () => {
  const { store } = await clusterOf(running("a", SKEP_VERSION));
  const failing = store.update((tx) => {
    tx.raiseLevel();
    throw new Error("changed its mind");
  });
  await Promise.allSettled([failing, store.update((tx) => tx.create("task", task("t", "web")))]);
  expect(store.view((tx) => [tx.count("task"), tx.level])).toEqual([1, BASE_LEVEL]);
});

test("a label that 0.1.0 stored keeps its service changeable, but gets no new value", async () => {
  const state = new State();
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
