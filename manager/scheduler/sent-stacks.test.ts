import { expect, onTestFinished, test } from "vitest";
import { decodeStackVersion } from "../../shared/domain/gen/objects.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { node, revision, service, task } from "../../test/lib/objects.ts";
import { mounting } from "../../test/lib/volume-cluster.ts";
import { clusterForTest } from "../gateway/testing/gateway.ts";
import { storeForTest } from "../store/testing.ts";
import { SchedulerLoop } from "./scheduler-loop.ts";

async function leader() {
  const clock = new HandClock(1_000_000);
  const { store } = storeForTest({ clock });
  const scheduler = new SchedulerLoop({ store, clock, logger: silentLogger });
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  await store.update((tx) => {
    tx.raiseLevel();
    tx.create("cluster", { ...clusterForTest(), waitsForVolumes: true });
    for (const id of ["a", "b"]) tx.create("node", node(id));
  });
  scheduler.start(stop.signal);
  const create = (name, { isWhole = false } = {}) =>
    store.update((tx) => {
      const Labels = { "com.docker.stack.namespace": "shop" };
      const created = { ...service(name, mounting([name], { Labels })), specSince: tx.index };
      tx.create("service", created);
      tx.create("specRevision", revision(created));
      tx.create("task", task(name, name, { slot: 1 }));
      if (isWhole) tx.create("stackVersion", decodeStackVersion({ id: "shop@1", stack: "shop" }));
    });
  const placedAfter = async (ms) => {
    await clock.advance(ms);
    return store.view((tx) => [...tx.all("task")].filter(({ nodeId }) => nodeId).length);
  };
  return { scheduler, create, placedAfter };
}

test("a new volume waits three seconds for the rest of its stack", async () => {
  const { scheduler, create, placedAfter } = await leader();
  await create("db");
  scheduler.noteSent("another");
  expect([await placedAfter(2_900), await placedAfter(200)]).toEqual([0, 1]);
});

test("the end of a client's deploy ends that wait, but not the next deploy's", async () => {
  const { scheduler, create, placedAfter } = await leader();
  await create("db");
  expect(await placedAfter(10)).toBe(0);
  scheduler.noteSent("shop");
  expect(await placedAfter(10)).toBe(1);
  await create("cache");
  expect(await placedAfter(10)).toBe(1);
});

test("a stack that arrives whole does not wait, but a service that is sent later does", async () => {
  const { create, placedAfter } = await leader();
  await create("db", { isWhole: true });
  expect(await placedAfter(10)).toBe(1);
  await create("cache");
  expect(await placedAfter(10)).toBe(1);
});
