/** Where tasks go, and which of them wait, once their sizes are measured. */
import { expect, onTestFinished, test, vi } from "vitest";
import { createNetwork, INGRESS_SPEC } from "../../../manager/control/network-writes.ts";
import { MEMORY } from "../../../manager/features/memory/feature.ts";
import { shortagesIn } from "../../../manager/features/plan/shortage.ts";
import { newRebalance, planRebalance } from "../../../manager/features/rebalance/rebalance-plan.ts";
import { Placer } from "../../../manager/scheduler/placer.ts";
import { app, MemoryCluster, MIB, on } from "./memory-cluster.ts";

async function clusterOf(...sizes) {
  const cluster = await MemoryCluster.of(...sizes);
  onTestFinished(() => cluster.stop());
  return cluster;
}

/** Each node is about 70% full. */
async function shop(web = app(6)) {
  const cluster = await clusterOf(1_000, 1_000, 1_000);
  await cluster.add("db", 100, app(1, on("a")));
  await cluster.add("web", 320, web);
  await cluster.pass(40);
  expect(cluster.nodesOf("web")).toBe("aabbcc");
  return cluster;
}

async function lose(cluster, id) {
  await cluster.nodeGoesDown(id);
  await cluster.pass(30);
}

const update = (cluster, name, Image = "app:2") =>
  cluster.changeService(name, (spec) => ({
    ...spec,
    TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: { Image } },
  }));
const highest = (cluster) => Math.max(...cluster.peaks.values());

test("names what a loss would not fit, with one number everywhere", async () => {
  const cluster = await shop();
  const report = await cluster.without("c");
  expect(report.headline).toBe("the cluster would lack 640 MiB of memory without host-c");
  expect(report.costs).toContainEqual({
    kind: "memory",
    text: "2 replicas of web would wait for 640 MiB",
  });
  expect(report.costs.find(({ kind }) => kind === "degraded").text).toMatch(/4 of 6 replicas/);
  expect(cluster.failover().text).toBe(
    "it can't lose host-a (needed by db), and would lack memory without " +
      "host-a (640 MiB), host-b (640 MiB) or host-c (640 MiB)",
  );
  const [, missing] = cluster.store.view((tx) =>
    MEMORY.metrics().families(tx, true, 0, cluster.views),
  );
  expect(missing.samples.map(({ value }) => value / MIB)).toEqual([640, 640, 640]);
});

test("rehearses only the losses whose tasks have few nodes with room", async () => {
  const cluster = await clusterOf(1_000, 1_000, 1_000, 1_000, 1_000);
  await cluster.add("web", 400, app(5));
  await cluster.pass(40);
  const place = vi.spyOn(Placer.prototype, "place");
  onTestFinished(() => place.mockRestore());
  const shortages = () => cluster.store.view((tx) => shortagesIn(tx, cluster.clock.now()));
  expect(shortages()).toEqual([]);
  expect(place).not.toHaveBeenCalled();
  for (const id of "abcd") cluster.machines.get(id).otherMib = 300;
  await cluster.pass(5);
  expect(shortages().map(({ nodeId }) => nodeId)).toEqual(["e"]);
});

test("lets extra replicas wait after a loss, under any leader, until the node returns", async () => {
  const cluster = await shop();
  await cluster.failOver();
  await lose(cluster, "c");
  expect(cluster.nodesOf("web")).toBe("aabb");
  const reason =
    "no suitable node (insufficient memory on 2 nodes; 1 node not available for new tasks): " +
    "it needs 320 MiB, and the node with the most free memory lacks 10 MiB";
  expect(cluster.waiting("web")).toEqual([reason, reason]);
  await cluster.boot("c");
  await cluster.pass(15);
  expect(cluster.nodesOf("web")).toBe("aabbcc");
  expect(highest(cluster)).toBeLessThan(0.8);
});

test.each(["start-first", "stop-first"])("overfills no node in a drain, %s", async (Order) => {
  const cluster = await shop(app(6, {}, { UpdateConfig: { Order } }));
  await cluster.setAvailability("c", "drain");
  await cluster.pass(90);
  expect(highest(cluster)).toBeLessThan(0.8);
  expect(cluster.waiting("web")).toHaveLength(2);
  await cluster.setAvailability("c", "active");
  await cluster.pass(30);
  expect([cluster.nodesOf("web"), cluster.waiting("web")]).toEqual(["aabbcc", []]);
});

test("moves a drained node's only replica although it fits nowhere", async () => {
  const cluster = await clusterOf(1_000, 1_000);
  await cluster.add("x", 700, app(1, on("a")));
  await cluster.add("mail", 280);
  await cluster.pass(40);
  await cluster.setAvailability("b", "drain");
  await cluster.pass(30);
  expect(cluster.nodesOf("mail")).toBe("a");
});

test("keeps room for a single replica, which fails over later than the others", async () => {
  const cluster = await clusterOf(1_000, 1_000);
  await cluster.setAvailability("a", "pause");
  await cluster.add("mail", 300);
  await cluster.setAvailability("a", "active");
  await cluster.add("web", 200, app(4));
  await cluster.pass(40);
  await lose(cluster, "b");
  expect([cluster.nodesOf("mail"), cluster.nodesOf("web")]).toEqual(["a", "aaa"]);
  expect(highest(cluster)).toBeLessThan(0.95);
});

test("starts an only replica on the roomiest node, and says beforehand that it overfills", async () => {
  const cluster = await clusterOf(1_000, 1_000, 1_000);
  await cluster.add("x", 800, app(1, on("a")));
  await cluster.add("y", 700, app(1, on("b")));
  await cluster.add("mail", 400);
  await cluster.pass(40);
  expect(cluster.nodesOf("mail")).toBe("c");
  const { isIndispensable, costs } = await cluster.without("c");
  expect(isIndispensable).toBe(true);
  expect(costs.find(({ kind }) => kind === "memory").text).toMatch(
    /^host-b would get 154 MiB more/,
  );
  expect(cluster.failover().nodes).toContain("host-c");
  await lose(cluster, "c");
  expect(cluster.nodesOf("mail")).toBe("b");
});

test("restarts replicas on their own overfull node, and gives their room to no other", async () => {
  const cluster = await clusterOf(1_000);
  await cluster.add("web", 490, app(2));
  await cluster.add("small", 5);
  await cluster.pass(40);
  await cluster.scale("small", 2);
  await cluster.pass(5);
  await cluster.end((task) => task.serviceId === "web" && task.slot === 2);
  await cluster.pass(15);
  expect([cluster.nodesOf("web"), cluster.nodesOf("small")]).toEqual(["aa", "a"]);
  await lose(cluster, "a");
  await cluster.boot("a");
  await cluster.pass(20);
  expect([cluster.nodesOf("web"), cluster.nodesOf("small")]).toEqual(["aa", "a"]);
});

test("starts a global service's task on a full node", async () => {
  const cluster = await clusterOf(1_000);
  await cluster.add("agent", 100, app(1, {}, { Mode: { Global: {} } }));
  await cluster.pass(40);
  await cluster.addMachine(50, "b");
  await cluster.pass(10);
  expect(cluster.nodesOf("agent")).toBe("ab");
});

test.each(["start-first", "stop-first"])("updates %s on full nodes", async (Order) => {
  const cluster = await shop(app(6, {}, { UpdateConfig: { Order, Parallelism: 1 } }));
  await update(cluster, "web");
  let fewest = 6;
  for (let second = 0; second < 90; second++) {
    await cluster.pass(1);
    fewest = Math.min(fewest, cluster.nodesOf("web").length);
  }
  expect(cluster.service("web").updateStatus.state).toBe("completed");
  expect(fewest).toBe(Order === "start-first" ? 6 : 5);
});

test.each([
  ["stops each old task first while another replica runs", 2, 1, false],
  ["keeps an only replica running", 1, 1, true],
  ["keeps replicas running that it replaces all at once", 2, 0, true],
])("a start-first update without room %s", async (_how, count, Parallelism, overfills) => {
  const cluster = await clusterOf(...Array(count).fill(1_000));
  const UpdateConfig = { Order: "start-first", Parallelism };
  await cluster.add("web", 600, app(count, {}, { UpdateConfig }));
  await cluster.pass(40);
  await update(cluster, "web");
  for (let second = 0; second < 40; second++) {
    await cluster.pass(1);
    expect(cluster.nodesOf("web")).not.toBe("");
  }
  expect(cluster.service("web").updateStatus.state).toBe("completed");
  expect(highest(cluster) > 1).toBe(overfills);
});

test.each([
  ["starts first where two tasks fit", 2_000, 1],
  ["stops first where its successor would overfill the node", 1_000, 0],
])("a site's only replica without an update order %s", async (_how, nodeMib, fewest) => {
  const cluster = await clusterOf(nodeMib);
  await cluster.store.update((tx) => createNetwork(tx, "ingress", INGRESS_SPEC, []));
  await cluster.add("worker", 450);
  await cluster.add("web", 350, app(1, {}, { Labels: { "skep.http": "shop.test:80" } }));
  await cluster.pass(40);
  await update(cluster, "web");
  const running = [];
  for (let second = 0; second < 40; second++) {
    await cluster.pass(1);
    running.push(cluster.nodesOf("web").length);
  }
  expect([cluster.wanted("web"), cluster.waiting("web")]).toEqual([["1:running@2"], []]);
  expect(cluster.service("web").updateStatus.state).toBe("completed");
  expect(highest(cluster)).toBeLessThan(1);
  expect(Math.min(...running)).toBe(fewest);
});

test.each([
  ["start-first", "a loss"],
  ["stop-first", "a loss"],
  ["start-first", "a scaling"],
  ["stop-first", "a scaling"],
])("completes an update %s while replicas wait after %s", async (Order, cause) => {
  const cluster = await shop(app(6, {}, { UpdateConfig: { Order, Parallelism: 1 } }));
  if (cause === "a loss") await cluster.nodeGoesDown("c");
  else await cluster.scale("web", 8);
  await cluster.pass(30);
  const running = cluster.nodesOf("web").length;
  await update(cluster, "web");
  await cluster.pass(120);
  const { updateStatus, specVersion } = cluster.service("web");
  expect(updateStatus.state).toBe("completed");
  const updated = cluster.wanted("web").filter((one) => one.endsWith(`running@${specVersion}`));
  // A successor may end in a node's margin, and so leave room for one more replica.
  expect([running, running + 1]).toContain(updated.length);
  expect(updated.length + cluster.waiting("web").length).toBe(running + 2);
  if (Order === "stop-first") expect(highest(cluster)).toBeLessThan(0.8);
});

test("places as without measurements while everything fits", async () => {
  const play = async (mib) => {
    const cluster = await clusterOf(4_000, 8_000, 16_000);
    for (const name of ["x", "y", "z"]) await cluster.add(name, mib, app(2));
    await cluster.pass(40);
    await cluster.scale("x", 7);
    await cluster.end((task) => task.serviceId === "y");
    await lose(cluster, "b");
    return ["x", "y", "z"].map((name) => cluster.nodesOf(name));
  };
  expect(await play(100)).toEqual(await play(undefined));
});

test("ranks by limits before any measurement, and holds nothing back for them", async () => {
  const cluster = await clusterOf(24_576, 24_576);
  await cluster.add("idle", undefined, app(3, on("a")));
  const limited = { Resources: { Limits: { MemoryBytes: 14 * 1_024 * MIB } } };
  await cluster.add("one", 10, app(1, limited));
  await cluster.pass(10);
  await cluster.add("two", 10, app(1, limited));
  await cluster.add("many", 10, app(4, limited));
  await cluster.pass(10);
  expect(["one", "two", "many"].map((name) => cluster.nodesOf(name))).toEqual(["b", "a", "aabb"]);
});

test("spreads a new service's replicas whatever the limits of its neighbours", async () => {
  const cluster = await clusterOf(4_096, 4_096);
  const limited = (mib) => ({ Resources: { Limits: { MemoryBytes: mib * MIB } } });
  await cluster.add("db", 100, app(1, limited(3_072)));
  await cluster.pass(3);
  await cluster.add("web", 50, app(2, limited(1_024)));
  await cluster.pass(10);
  expect(cluster.nodesOf("web")).toBe("ab");
});

test("counts other programs, a larger reservation, and no more than the limit", async () => {
  const cluster = await clusterOf(1_000);
  cluster.machines.get("a").otherMib = 400;
  const Resources = { Reservations: { MemoryBytes: 200 * MIB } };
  await cluster.add("reserved", 10, app(1, { Resources }));
  await cluster.add("swapping", 150, app(1, { Resources: { Limits: { MemoryBytes: 100 * MIB } } }));
  await cluster.pass(40);
  expect(cluster.survey.rooms.get("a") / MIB).toBe(1_000 - 50 - 400 - 200 - 100);
});

test("counts the memory of nodes on one machine once", async () => {
  const cluster = await clusterOf();
  await cluster.addMachine(1_000, "a", "b", "c");
  await cluster.add("web", 200, app(3));
  await cluster.pass(40);
  await cluster.scale("web", 9);
  await cluster.pass(20);
  expect(cluster.nodesOf("web")).toHaveLength(4);
});

test("forgets a peak within half an hour, and writes nothing while sizes only waver", async () => {
  const cluster = await clusterOf(1_000);
  await cluster.add("web", (_task, ageMs) =>
    ageMs > 60_000 && ageMs < 70_000 ? 800 : 99 + Math.sin(ageMs),
  );
  await cluster.pass(100);
  await cluster.scale("web", 2);
  await cluster.pass(10);
  expect(cluster.waiting("web")).toHaveLength(1);
  cluster.uses.set("web", (_task, ageMs) => 99 + Math.sin(ageMs));
  await cluster.pass(36 * 60, 10_000);
  expect(cluster.nodesOf("web")).toBe("aa");
  const index = cluster.store.view((tx) => tx.index);
  await cluster.pass(3_600, 10_000);
  expect(cluster.store.view((tx) => tx.index)).toBe(index);
});

test("gives a new version the old size until it is measured", async () => {
  const cluster = await clusterOf(2_000);
  await cluster.add("web", (task) => (task.specVersion === 1 ? 800 : 100));
  await cluster.pass(40);
  await update(cluster, "web");
  await cluster.pass(20);
  expect(cluster.sizesOf("web").at(-1)).toBe(800);
  await cluster.pass(30);
  expect(cluster.sizesOf("web")).toEqual([100]);
});

test("needs room for the peak of a start, also after that peak has faded", async () => {
  const cluster = await clusterOf(1_000);
  cluster.machines.get("a").otherMib = 400;
  await cluster.add("jvm", (_task, ageMs) => (ageMs < 10_000 ? 512 : 100));
  await cluster.pass(40);
  await cluster.pass(36 * 60, 10_000);
  expect(cluster.sizesOf("jvm")).toEqual([100]);
  await cluster.scale("jvm", 2);
  await cluster.pass(10);
  expect(cluster.waiting("jvm")).toEqual([expect.stringContaining("it needs 512 MiB")]);
});

test("names a leaking service before its node runs out, and remembers the kill", async () => {
  const cluster = await clusterOf(1_000);
  await cluster.add("db", 600);
  await cluster.add("leaker", (_task, ageMs) => 20 + ageMs / 500);
  await cluster.pass(60);
  expect(cluster.findings()).toEqual([]);
  await cluster.pass(30);
  expect(cluster.findings()).toMatchObject([
    {
      title: "The memory of host-a is about to run out",
      cause: expect.stringMatching(
        /^About 2\d\d MiB .* leaker has grown by 1\d\d MiB to \d+ MiB\.$/,
      ),
    },
  ]);
  const reason = { kind: "exit", code: 137, cause: "out-of-memory" };
  await cluster.end((task) => task.serviceId === "leaker", { err: "killed", reason });
  await cluster.pass(5);
  await cluster.failOver();
  await cluster.pass(5);
  expect(cluster.findings().map(({ text }) => text)).toEqual([
    expect.stringContaining("the kernel killed a task of leaker on host-a"),
  ]);
});

test("forgets a kill once the service has another limit", async () => {
  const cluster = await clusterOf(1_000);
  const limited = (mib) => app(1, { Resources: { Limits: { MemoryBytes: mib * MIB } } });
  await cluster.add("web", 30, limited(32));
  await cluster.pass(5);
  const reason = { kind: "exit", code: 137, cause: "out-of-memory" };
  await cluster.end(() => true, { err: "killed", reason });
  await cluster.scale("web", 2);
  await cluster.pass(10);
  expect(cluster.findings()).toMatchObject([{ text: expect.stringContaining("limit of 32") }]);
  await cluster.changeService("web", (spec) => ({ ...spec, ...limited(256) }));
  await cluster.pass(5);
  expect(cluster.findings()).toEqual([]);
});

test("advises a rebalance that spreads a service again after its node's return", async () => {
  const cluster = await clusterOf(1_000, 1_000);
  await cluster.add("web", 230, app(4));
  await cluster.pass(40);
  expect(cluster.findings()).toEqual([]);
  await lose(cluster, "b");
  await cluster.boot("b");
  await cluster.pass(15);
  expect(cluster.findings().map(({ text }) => text)).toEqual([
    "`skep rebalance` would relieve host-a, whose memory is full, and spread web over the nodes again.",
  ]);
  await cluster.store.update((tx) =>
    tx.update("service", {
      ...tx.get("service", "web"),
      rebalance: newRebalance(cluster.clock.now()),
    }),
  );
  await cluster.pass(30);
  expect([cluster.nodesOf("web"), cluster.findings()]).toEqual(["aabb", []]);
});

test("rebalances only into room, and out of an overfull node although the counts are even", async () => {
  const cluster = await clusterOf(1_000, 1_000);
  await cluster.setAvailability("b", "pause");
  await cluster.add("web", 400, app(2));
  await cluster.pass(40);
  await cluster.setAvailability("b", "active");
  const moves = () =>
    cluster.store
      .view((tx) => planRebalance(tx, tx.all("service"), 10, cluster.clock.now()))
      .map(({ service, to }) => `${service.id} to ${to.id}`);
  cluster.machines.get("b").otherMib = 700;
  await cluster.pass(5);
  expect(moves()).toEqual([]);
  cluster.machines.get("b").otherMib = 0;
  await cluster.scale("web", 1);
  await cluster.add("pinned", 10, app(1, on("b")));
  await cluster.pass(10);
  expect(moves()).toEqual([]);
  cluster.machines.get("a").otherMib = 580;
  await cluster.pass(5);
  expect(moves()).toEqual(["web to b"]);
});
