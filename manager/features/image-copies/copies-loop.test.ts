import { expect, onTestFinished, test } from "vitest";
import {
  HELD_IMAGES,
  IMAGE_QUESTIONS,
  IMAGE_WORK,
} from "../../../shared/features/image-copies/topics.ts";
import { cached } from "../../../shared/util/cached.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { VolumeCluster } from "../../../test/lib/volume-cluster.ts";
import { ImageCopiesLoop } from "./copies-loop.ts";

const idOf = (digit) => `sha256:${digit.repeat(64)}`;
const PINNED = `registry.example/app@${idOf("d")}`;
const SOCKET = { Type: "bind", Source: "/var/run/docker.sock", Target: "/docker.sock" };

/** The service runs on the worker a, which has its image. The other workers are b and c. */
async function open({
  Image = PINNED,
  Mounts = [],
  Constraints = [],
  isLate = false,
  isHeld = true,
} = {}) {
  const cluster = await VolumeCluster.start();
  const { store, clock, rng } = cluster;
  cluster.machine("a").folders.set(SOCKET.Source, "socket");
  const change = (table, id, fields) =>
    store.update((tx) => {
      const before = id ? tx.get(table, id) : [...tx.all(table)][0];
      tx.update(table, { ...before, ...fields(before) });
    });
  const setVersion = (id, skepVersion) =>
    change("node", id, ({ description }) => ({
      role: "worker",
      description: { ...description, skepVersion },
    }));
  for (const id of "abc") await setVersion(id, "0.7.0");
  for (const id of "bc") await cluster.setAvailability(id, "pause");
  const TaskTemplate = { ContainerSpec: { Image, Mounts }, Placement: { Constraints } };
  await cluster.create("app", { Mode: { Replicated: { Replicas: 1 } }, TaskTemplate });
  await cluster.run(3);
  for (const id of "bc") await cluster.setAvailability(id, "active");

  const [listeners, orders, rows, away] = [new Map(), new Map(), new Map(), new Set()];
  const rowsOf = (topic, id) => cached(rows, `${topic.name} ${id}`, () => new Map());
  const topics = {
    open(topic, onChange) {
      listeners.set(topic, onChange);
      const reportsOf = (id) => (away.has(id) ? undefined : rowsOf(topic, id));
      return { order: (byNode) => orders.set(topic, byNode), reportsOf };
    },
  };
  const end = new AbortController();
  onTestFinished(() => end.abort());
  const loop = new ImageCopiesLoop({ store, clock, rng, topics, logger: silentLogger }, end.signal);
  const report = (topic, id, key, row) => {
    rowsOf(topic, id).set(key, topic.parseReport(row, key));
    listeners.get(topic)(id);
  };
  const hold = (id, more = {}) => report(HELD_IMAGES, id, Image, { id: idOf("1"), ...more });
  if (isLate) await cluster.run(70);
  if (isHeld) hold("a");
  const copies = async (seconds = 3) => {
    await cluster.run(seconds);
    return [...orders.get(IMAGE_WORK)].flatMap(([on, work]) =>
      [...work].flatMap(([key, order]) => (order.kind === "copy" ? { on, key, ...order } : [])),
    );
  };
  const ask = async (id, question = {}) => {
    report(IMAGE_QUESTIONS, id, "q", { image: Image, ...question });
    await cluster.run(3);
    return orders.get(IMAGE_QUESTIONS).get(id).get("q");
  };
  const sole = () => store.view((tx) => loop.copies.soleImages(tx));
  return { cluster, loop, change, setVersion, away, report, hold, copies, ask, sole };
}

test("one other node gets a copy, and a third one when that node is drained", async () => {
  const { cluster, hold, copies, sole } = await open();
  expect(await copies()).toMatchObject([{ on: "b", image: PINNED }]);
  expect(sole()).toMatchObject([{ nodeId: "a", name: "app" }]);
  hold("b", { via: ["a"] });
  expect([await copies(), sole()]).toEqual([[], []]);
  await cluster.setAvailability("b", "drain");
  expect(await copies()).toMatchObject([{ on: "c" }]);
});

test("a node whose engine lacks a layer is a source only for itself", async () => {
  const { hold, copies, ask } = await open();
  await copies();
  expect((await ask("b")).source).toMatchObject({ nodeId: "a" });
  hold("a", { isPartial: true });
  expect((await ask("b")).source).toBeUndefined();
  expect((await ask("a")).source).toMatchObject({ nodeId: "a" });
});

test("an excluded node gets no copy", async () => {
  const { copies } = await open({ Constraints: ["node.id!=b", "node.id!=c"] });
  expect(await copies()).toEqual([]);
});

test("a failed copy goes to the next node and is retried later; only a manager gets the login", async () => {
  const { change, report, copies, sole } = await open();
  await change("service", "", () => ({ registryAuth: Buffer.from("login") }));
  await change("node", "c", () => ({ role: "manager" }));
  for (const expected of [
    ["b", undefined],
    ["c", "login"],
  ]) {
    const [{ on, key, registryAuth }] = await copies();
    expect([on, registryAuth]).toEqual(expected);
    report(IMAGE_WORK, on, key, { error: "no space" });
  }
  expect(await copies()).toEqual([]);
  expect(sole()[0].why).toBe("the copy to host-b has failed: no space");
  expect(await copies(35)).toMatchObject([{ on: "b" }]);
});

/** No node holds any image, and c is the manager. The job has never run. */
async function scheduled({ Image = PINNED, Constraints = [], login = "login" } = {}) {
  const opened = await open({ isHeld: false });
  const { cluster, change } = opened;
  await change("node", "c", () => ({ role: "manager" }));
  const TaskTemplate = { ContainerSpec: { Image }, Placement: { Constraints } };
  const Labels = { "skep.cron": "@yearly" };
  await cluster.create("job", { Labels, Mode: { ReplicatedJob: {} }, TaskTemplate });
  const [{ id }] = cluster.store.view((tx) => tx.by("service", "name", "job"));
  if (login) await change("service", id, () => ({ registryAuth: Buffer.from(login) }));
  return opened;
}

test("a manager pulls a scheduled job's image while the login is valid, and a worker fetches it", async () => {
  const { cluster, report, hold, copies, ask } = await scheduled({ Constraints: ["node.id==b"] });
  await cluster.remove("app");
  const [first] = await copies();
  expect(first).toMatchObject({ on: "c", image: PINNED, registryAuth: "login" });
  hold("c");
  report(IMAGE_WORK, "c", first.key, {});
  expect(await copies()).toMatchObject([{ on: "b" }]);
  expect((await ask("b")).source.nodeId).toBe("c");
});

test("the only node of a cluster pulls a scheduled job's image too", async () => {
  const { cluster, copies } = await scheduled();
  for (const id of "ab") await cluster.removeNode(id);
  expect(await copies()).toMatchObject([{ on: "c" }]);
});

test.each([
  ["without a login", { login: "" }],
  ["without a digest", { Image: "app:1" }],
])("a scheduled job %s gets its image at its first run", async (_what, job) => {
  expect(await (await scheduled(job)).copies()).toEqual([]);
});

test("only a node that needs an image is paired with its holder", async () => {
  const { loop, ask } = await open();
  expect(await ask("c")).toEqual({});
  expect(await ask("b", { image: PINNED.replace("registry", "other") })).toEqual({});
  const { source } = await ask("b");
  expect([...loop.transfers]).toEqual([[source.transferId, { source: "a", target: "b" }]]);
  expect((await ask("b", { tried: ["a"] })).source).toBeUndefined();
  expect(loop.transfers.size).toBe(0);
});

test("a leader calls no image missing while a node that is not down has yet to report", async () => {
  const { change, away, ask } = await open({ isHeld: false });
  away.add("c");
  expect(await ask("a")).toEqual({ isIncomplete: true });
  await change("node", "c", ({ status }) => ({ status: { ...status, state: "down" } }));
  expect(await ask("a")).toEqual({});
});

test("a leader waits for no node whose join has failed, and names the managers that are down", async () => {
  const { change, away, ask } = await open({ isHeld: false });
  away.add("b").add("c");
  await change("node", "b", () => ({
    description: undefined,
    status: { state: "unknown", message: "" },
  }));
  await change("node", "c", ({ status }) => ({
    role: "manager",
    status: { ...status, state: "down" },
  }));
  expect(await ask("a")).toEqual({ downManagers: ["c"] });
});

test("a service with access to its host gets an image only from a trusted node", async () => {
  const { change, hold, ask } = await open({ Mounts: [SOCKET] });
  expect((await ask("b")).source).toBeUndefined();
  await change("node", "a", () => ({ role: "manager" }));
  expect((await ask("b")).source.nodeId).toBe("a");
  hold("a", { via: ["c"] });
  expect((await ask("b")).source).toBeUndefined();
});

/** The task has moved from a to c, long after the election. b was chosen for the second copy. */
async function moved(options = {}) {
  const opened = await open(options);
  const { cluster } = opened;
  await cluster.run(70);
  await cluster.addNode("d");
  await opened.setVersion("d", "0.7.0");
  for (const id of "bd") await cluster.setAvailability(id, "pause");
  await cluster.setAvailability("a", "drain");
  await cluster.run(20);
  expect(cluster.nodeOf("app")).toBe("c");
  return opened;
}

test("a worker without a task supplies only the digest itself, or an id that another vouches for", async () => {
  const { away, hold, ask } = await moved();
  away.add("a");
  hold("d", { id: idOf("2"), via: ["a"] });
  expect((await ask("c")).source).toBeUndefined();
  hold("d", { services: ["other"] });
  const { held, source } = await ask("c");
  expect([source.nodeId, held.via, held.services.includes("other")]).toEqual(["d", ["a"], false]);
  hold("d", { id: idOf("d") });
  expect(await ask("c")).toMatchObject({ held: { via: [] }, source: { nodeId: "d" } });
});

test("a second copy with an id of its own is the last resort", async () => {
  const { away, hold, ask } = await moved();
  hold("b", { id: idOf("2"), via: ["a"] });
  hold("a");
  expect((await ask("c")).source.nodeId).toBe("a");
  away.add("a");
  expect((await ask("c")).source.nodeId).toBe("b");
});

test.each([
  ["shop", "a"],
  ["bank", undefined],
])("a new service of the stack %s gets an image that ran for shop from %s", async (stack, from) => {
  const { cluster, change, ask } = await open({ isLate: true });
  for (const id of "ab") await cluster.setAvailability(id, "pause");
  const TaskTemplate = { ContainerSpec: { Image: PINNED } };
  await cluster.create("job", { Mode: { Replicated: { Replicas: 1 } }, TaskTemplate });
  await cluster.run(3);
  for (const [name, label] of Object.entries({ app: "shop", job: stack }))
    await change("service", cluster.tasks(name)[0].serviceId, ({ spec }) => ({
      spec: { ...spec, Labels: { "com.docker.stack.namespace": label } },
    }));
  expect((await ask("c")).source?.nodeId).toBe(from);
});

test("a fetched image serves only the services for which it was accepted", async () => {
  const { cluster, away, hold, ask } = await moved();
  away.add("a");
  hold("c", { id: idOf("2"), via: ["removed"], services: ["other"] });
  expect((await ask("c")).source).toBeUndefined();
  hold("c", { id: idOf("2"), via: ["removed"], services: [cluster.tasks("app")[0].serviceId] });
  expect((await ask("c")).source.nodeId).toBe("c");
});

test("a tag's newest image still counts when its task has left the history", async () => {
  const Constraints = ["node.labels.retired!=yes"];
  const { cluster, change, hold, ask } = await moved({ Image: "app:1", Constraints });
  await change("node", "a", ({ spec }) => ({ spec: { ...spec, Labels: { retired: "yes" } } }));
  await cluster.store.update((tx) => {
    for (const { id } of [...tx.by("task", "node", "a")]) tx.remove("task", id);
  });
  hold("a", { namedMs: 2 });
  hold("c", { id: idOf("2"), namedMs: 1 });
  expect(await ask("c")).toMatchObject({ held: { id: idOf("1") }, source: { nodeId: "a" } });
});

test("a tag means the newest image that has run, also while its holder is away", async () => {
  const { away, hold, ask } = await open({ Image: "app:1", Constraints: ["node.id!=c"] });
  hold("b", { id: idOf("2"), namedMs: 2 });
  hold("c", { id: idOf("3"), namedMs: 3 });
  expect(await ask("a")).toMatchObject({ held: { id: idOf("2") }, source: { nodeId: "b" } });
  away.add("b");
  expect(await ask("a")).toEqual({
    held: expect.objectContaining({ id: idOf("2") }),
    isIncomplete: true,
  });
  away.delete("b");
  hold("a", { namedMs: 4, isLocal: true });
  expect(await ask("a")).toEqual({});
});

test.each([
  ["amd64", "a"],
  ["aarch64", undefined],
])(
  "a node of the architecture %s gets an image for x86_64 from %s",
  async (architecture, holder) => {
    const { change, ask } = await open();
    await change("node", "b", ({ description }) => ({
      description: { ...description, architecture },
    }));
    expect((await ask("b")).source?.nodeId).toBe(holder);
  },
);
