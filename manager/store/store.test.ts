import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { skep } from "../../proto/messages.ts";
import type { Service, Task } from "../../shared/domain/objects.ts";
import type { LogIndex, NodeId, ServiceId, TaskId, Term } from "../../shared/util/ids.ts";
import { SERVICE_LABELS } from "../process/features.ts";
import { LoopbackConsensus } from "../raft/host/loopback-consensus.ts";
import { encodeStoreObject } from "./schema.ts";
import { RaftStore } from "./store.ts";
import { storeForTest } from "./testing.ts";
import type { ChangeBatch } from "./types.ts";

const meta = { versionIndex: 0, createdMs: 0, updatedMs: 0 };

function service(id: string, name: string): Service {
  return { id: id as ServiceId, meta, spec: { Name: name }, specVersion: 1 };
}

function task(id: string, fields: Partial<Task> = {}): Task {
  return {
    id: id as TaskId,
    meta,
    serviceId: "svc" as ServiceId,
    serviceName: "web",
    slot: 1,
    nodeId: "" as NodeId,
    specVersion: 1,
    desiredState: "running",
    status: { state: "new", timestampMs: 0, message: "created" },
    networks: [],
    endpointPorts: [],
    assignedGeneric: [],
    ...fields,
  };
}

const outOfSequence = { code: "UNKNOWN", message: "update out of sequence" };

test("a rehearsal is seen inside, and undone without the writes around it", async () => {
  const { store } = storeForTest();
  const ids = (tx) => tx.by("service", "name", "web").map(({ id }) => id);
  const seen = await store.update((tx) => {
    tx.create("service", service("a", "web"));
    const inside = tx.rehearse(() => {
      tx.create("service", service("b", "web"));
      tx.rehearse(() => tx.remove("service", "b"));
      tx.remove("service", "a");
      return ids(tx);
    });
    tx.create("service", service("c", "web"));
    return inside;
  });
  expect([seen, store.view(ids)]).toEqual([["b"], ["a", "c"]]);
});

test("a resolved write is visible and has the entry's index as version", async () => {
  const { store } = storeForTest();
  await store.update((tx) => tx.create("service", service("a", "Web")));
  await store.update((tx) => tx.create("service", service("b", "db")));
  expect(store.view((tx) => tx.get("service", "b" as ServiceId)?.meta.versionIndex)).toBe(3);
  expect(store.view((tx) => tx.by("service", "name", "web").map((s) => s.id))).toEqual(["a"]);
});

test("refuses an update of an old version, with its closure's other writes", async () => {
  const { store } = storeForTest();
  const stored = await created(store, service("a", "one"));
  await store.update((tx) => tx.update("service", { ...stored, spec: { Name: "two" } }));
  const stale = store.update((tx) => {
    tx.create("service", service("b", "other"));
    tx.update("service", { ...stored, spec: { Name: "three" } });
  });
  await expect(stale).rejects.toMatchObject(outOfSequence);
  expect(store.view((tx) => [...tx.all("service")].map((s) => s.spec.Name))).toEqual(["two"]);
});

test("closures of the same turn see each other's writes and share one entry", async () => {
  const { store, entries } = storeForTest();
  const stored = await created(store, service("a", "one"));
  const results = await Promise.allSettled([
    store.update((tx) => tx.update("service", { ...stored, spec: { Name: "two" } })),
    store.update((tx) => tx.by("service", "name", "two").length),
    store.update((tx) => {
      tx.remove("service", "a");
      throw new RangeError("dropped");
    }),
    // Read before the first closure, so it has the committed version.
    store.update((tx) => tx.update("service", { ...stored, spec: { Name: "late" } })),
    store.update((tx) => tx.create("service", service("b", "three"))),
  ]);
  expect(results.map((r) => r.status)).toEqual([
    "fulfilled",
    "fulfilled",
    "rejected",
    "rejected",
    "fulfilled",
  ]);
  expect(results[1]).toMatchObject({ value: 1 });
  expect(results[3]).toMatchObject({ reason: outOfSequence });
  expect(entries).toHaveLength(3);
  expect(store.view((tx) => [...tx.all("service")].map((s) => s.spec.Name))).toEqual([
    "two",
    "three",
  ]);
});

test("refuses writes without leadership, and those with an unknown outcome", async () => {
  const { store, consensus } = storeForTest();
  const inFlight = store.update((tx) => tx.create("service", service("a", "one")));
  // Loses the lead between the proposal and the commit.
  queueMicrotask(() => consensus.loseLead());
  await expect(inFlight).rejects.toMatchObject({ code: "UNAVAILABLE" });
  await expect(store.update(() => 1)).rejects.toMatchObject({ code: "ABORTED" });
  consensus.becomeLeader();
  await expect(store.update((tx) => tx.count("service"))).resolves.toBe(0);
});

test("writes a status change as a delta that keeps the task's other fields", async () => {
  const { store, entries } = storeForTest();
  await store.update((tx) => tx.create("task", task("t1", { startAfterMs: 9 })));
  await store.update((tx) => {
    const stored = tx.get("task", "t1" as TaskId);
    if (stored === undefined) throw new Error("lost");
    tx.update("task", {
      ...stored,
      nodeId: "n1" as NodeId,
      status: { state: "assigned", timestampMs: 5, message: "scheduler assigned task to node" },
    });
  });
  expect(entries.at(-1)?.data.length).toBeLessThan(60);
  expect(store.view((tx) => tx.by("task", "node", "n1"))).toMatchObject([
    { id: "t1", startAfterMs: 9, desiredState: "running", status: { state: "assigned" } },
  ]);
});

test("stores a message that was cut in the middle of a character", async () => {
  const { store } = storeForTest();
  await store.update((tx) => tx.create("task", task("t1")));
  await store.update((tx) => {
    const stored = tx.get("task", "t1" as TaskId);
    if (stored === undefined) throw new Error("lost");
    const status = { state: "failed", timestampMs: 1, message: "cut \ud83d" } as const;
    tx.update("task", { ...stored, status });
  });
  const now = store.view((tx) => tx.get("task", "t1" as TaskId));
  expect(now?.status.message).toBe("cut \ufffd");
});

test("skips and reports an unreadable entry, then applies the next one", () => {
  const unreadable: string[] = [];
  const store = new RaftStore({
    labels: SERVICE_LABELS,
    clock: { now: () => 0, after: () => ({ cancel() {} }) },
    onUnreadable: ({ index, term }, error) => unreadable.push(`${index}/${term}: ${error}`),
  });
  const heard: number[] = [];
  store.watch(
    () => undefined,
    (batch) => heard.push(batch.index),
  );
  const batch = (...actions: skep.v1.StoreAction.$Properties[]): Uint8Array =>
    skep.v1.StoreBatch.encode({ actions }).finish();
  const created = (id: string): skep.v1.StoreAction.$Properties => ({ create: { task: { id } } });
  const spec = new TextEncoder().encode('{"Name":"s","Networks":5}');
  const entries = [
    batch({ create: encodeStoreObject("task", task("t1")) }),
    Uint8Array.of(0xde, 0xad, 0xbe, 0xef, 0x00, 0x01),
    batch({ remove: { table: "task", id: "t1" } }, { remove: { table: "nonsense", id: "a" } }),
    batch({ create: encodeStoreObject("task", task("t2")) }, created("t3")),
    batch({ create: { service: { id: "s", specJson: spec } } }),
    batch({ create: encodeStoreObject("task", task("t4")) }),
  ];
  store.apply(entries.map((data, i) => ({ index: (i + 1) as LogIndex, term: 7 as Term, data })));
  expect(store.view((tx) => [...tx.all("task")].map(({ id }) => id))).toEqual(["t1", "t4"]);
  expect(store.view((tx) => tx.by("task", "service", "svc").length)).toBe(2);
  expect(store.view((tx) => [...tx.all("service")])).toEqual([]);
  expect(store.view((tx) => tx.index)).toBe(6);
  expect(heard).toEqual([1, 6]);
  expect(unreadable.map((line) => line.slice(0, 4))).toEqual(["2/7:", "3/7:", "4/7:", "5/7:"]);
});

test("a watcher receives every change after its snapshot once, in order", async () => {
  const { store } = storeForTest();
  await store.update((tx) => tx.create("service", service("a", "one")));
  const heard: ChangeBatch[] = [];
  const { initial, subscription } = store.watch(
    (tx) => [...tx.all("service")].map((s) => s.id),
    (batch) => heard.push(batch),
  );
  await store.update((tx) => {
    tx.create("service", service("b", "two"));
    tx.remove("service", "a");
  });
  subscription.close();
  await store.update((tx) => tx.create("service", service("c", "three")));
  expect(initial).toEqual(["a"]);
  expect(heard.map((b) => b.changes.map((c) => [c.kind, (c.after ?? c.before)?.id]))).toEqual([
    [
      ["create", "b"],
      ["remove", "a"],
    ],
  ]);
});

test("a snapshot is unaffected by later writes and restores an equal store", async () => {
  const first = storeForTest();
  const ids = Array.from({ length: 600 }, (_, i) => `t${String(i).padStart(3, "0")}`);
  await first.store.update((tx) => {
    for (const id of ids) tx.create("task", task(id));
  });
  const image = first.store.image();
  await first.store.update((tx) => {
    for (const id of ids.slice(0, 300)) tx.remove("task", id);
  });
  const second = storeForTest();
  let resets = 0;
  second.store.watch(
    () => {},
    (batch) => (resets += batch.reset ? 1 : 0),
  );
  await second.store.restore(image.index, crumbs(image.chunks(), 777));
  expect(resets).toBe(1);
  expect(second.store.view((tx) => [...tx.all("task")].map((t) => t.id))).toEqual(ids);
  expect(bytes(second.store.image().chunks())).toEqual(bytes(image.chunks()));
});

async function created(store: ReturnType<typeof storeForTest>["store"], object: Service) {
  await store.update((tx) => tx.create("service", object));
  const stored = store.view((tx) => tx.get("service", object.id));
  if (stored === undefined) throw new Error(`${object.id} was not created`);
  return stored;
}

function bytes(chunks: Iterable<Uint8Array>): Buffer {
  return Buffer.concat([...chunks]);
}

async function* crumbs(chunks: Iterable<Uint8Array>, size: number): AsyncIterable<Uint8Array> {
  const all = bytes(chunks);
  for (let at = 0; at < all.length; at += size) yield all.subarray(at, at + size);
}

/** A write of one task overtakes. `order` names the writes as their closures run. */
function storeThatGivesWay(giveWay: () => Promise<void>) {
  const order: string[] = [];
  const clock = { now: () => 0, after: () => ({ cancel() {} }) };
  const store = new RaftStore({ labels: SERVICE_LABELS, clock, giveWay });
  store.attach(new LoopbackConsensus(store));
  const create = (name: string, count: number): Promise<void> =>
    store.update(
      (tx) => {
        order.push(name);
        for (let at = 0; at < count; at++) tx.create("task", task(`${name}${at}`));
      },
      undefined,
      count === 1,
    );
  return { order, create };
}

test("a small write that arrives during a large entry overtakes the next one", async () => {
  const { order, create } = storeThatGivesWay(async () => {
    await setImmediate();
    if (!order.includes("small")) void create("small", 1);
  });
  await create("first", 100);
  await create("second", 100);
  expect(order).toEqual(["first", "small", "second"]);
});

test("the answer to a write that has overtaken goes out before the backlog goes on", async () => {
  const { order, create } = storeThatGivesWay(() => setImmediate().then(() => setImmediate()));
  await create("first", 100);
  const second = create("second", 100);
  await create("small", 1);
  await setImmediate();
  order.push("answer");
  await second;
  expect(order).toEqual(["first", "small", "answer", "second"]);
});

test("only the backlog waits while the store gives way", async () => {
  const { order, create } = storeThatGivesWay(() => new Promise(() => {}));
  await create("first", 100);
  void create("second", 100);
  await setImmediate();
  await create("small", 1);
  expect(order).toEqual(["first", "small"]);
});
