import { expect, onTestFinished, test } from "vitest";
import { cached } from "../../../shared/util/cached.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { ModelCluster } from "../../../test/lib/model-cluster.ts";
import { startPrefetching } from "./prefetch-loop.ts";

const pinned = (digit) => `app:1@sha256:${digit.repeat(64)}`;

/** Each node runs a task of a global service. */
async function open(nodes = [..."abc"]) {
  const model = new ModelCluster();
  for (const id of nodes) await model.addNode(id);
  await model.start();
  const TaskTemplate = { ContainerSpec: { Image: pinned("1") } };
  await model.createService("s", { Name: "app", Mode: { Global: {} }, TaskTemplate });
  await model.run(6);
  const reports = new Map();
  const reportsOf = (id) => cached(reports, id, () => new Map());
  let [orders, onChange] = [new Map(), undefined];
  const order = (byNode) => {
    orders = byNode;
  };
  const topics = {
    open(_topic, listener) {
      onChange = listener;
      return { order, reportsOf };
    },
  };
  const end = new AbortController();
  onTestFinished(() => end.abort());
  const { store, clock } = model;
  return {
    model,
    start: () => startPrefetching({ store, clock, topics, logger: silentLogger }, end.signal),
    update: (ContainerSpec, Placement = {}) =>
      model.changeService("s", (spec) => ({ ...spec, TaskTemplate: { ContainerSpec, Placement } })),
    async pulls() {
      await clock.advance(0);
      return Object.fromEntries([...orders].map(([id, rows]) => [id, [...rows.values()][0]]));
    },
    finish(id, error = "") {
      for (const key of orders.get(id).keys()) reportsOf(id).set(key, { error });
      onChange(id);
    },
  };
}

test("has the nodes of all old tasks pull at the commit, until the update has ended", async () => {
  const { model, start, update, pulls } = await open();
  start();
  expect(await pulls()).toEqual({});
  await update({ Image: pinned("2") });
  const order = { serviceId: "s", image: pinned("2") };
  expect(await pulls()).toEqual({ a: order, b: order, c: order });
  await model.run(100);
  expect(await pulls()).toEqual({});
});

test("gives the turn of a node that has ended or failed to the next one", async () => {
  const { start, update, pulls, finish } = await open([..."abcdefghijk"]);
  await update({ Image: pinned("2") });
  start();
  expect(Object.keys(await pulls()).join("")).toBe("abcdefgh");
  finish("a");
  finish("c", "no space");
  expect(Object.keys(await pulls()).join("")).toBe("bdefghij");
});

test.each([
  ["the same image", { Image: pinned("1"), Env: ["A=1"] }, {}, ""],
  ["a tag without a digest", { Image: "app:2" }, {}, ""],
  [
    "a node that the new spec excludes",
    { Image: pinned("2") },
    { Constraints: ["node.id!=b"] },
    "ac",
  ],
])("orders no pull for %s", async (_what, container, placement, nodes) => {
  const { start, update, pulls } = await open();
  start();
  await update(container, placement);
  expect(Object.keys(await pulls()).join("")).toBe(nodes);
});

test.each([
  [
    "gives a node the login that its task has",
    "old",
    { serviceId: "s", image: pinned("2"), registryAuth: "old" },
  ],
  ["gives a node no new login", "new", undefined],
])("%s", async (_what, login, order) => {
  const { model, start, update, pulls } = await open();
  await update({ Image: pinned("2") });
  const [registryAuth, previousRegistryAuth] = [login, "old"].map((text) => Buffer.from(text));
  const service = { ...model.service("s"), registryAuth, previousRegistryAuth };
  await model.store.update((tx) => tx.update("service", service));
  start();
  expect((await pulls()).c).toEqual(order);
});
