/** Volumes with `skep.volume=follow`, with the managers' own duties and a model of the disks. */
import { afterEach, expect, test } from "vitest";
import { withFromLabels } from "../../../manager/features/devices/from-labels.ts";
import { newRebalance, planRebalance } from "../../../manager/features/rebalance/rebalance-plan.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { withSharedHome } from "../../../shared/domain/volumes/shared-home.ts";
import { MoveCluster } from "../../lib/move-cluster.ts";
import { mounting } from "../../lib/volume-cluster.ts";

const FOLLOW: ServiceSpec = { Labels: { "skep.volume": "follow" } };
const on = (...Constraints: readonly string[]): ServiceSpec => ({
  TaskTemplate: { Placement: { Constraints } },
});

let cluster: MoveCluster;

/** Runs the services on the node a. */
async function start(
  services: Readonly<Record<string, ServiceSpec>> = { db: mounting(["data"], FOLLOW) },
): Promise<void> {
  cluster = await MoveCluster.withServices(services);
}

const service = (name: string) => cluster.store.view((tx) => tx.by("service", "name", name)[0]);

afterEach(() => expect(cluster.wrong).toEqual([]));

test("a drain stops the task and its sharer only after the first copy", async () => {
  await start({ db: mounting(["data"], FOLLOW), reader: mounting(["data"], on("node.id!=b")) });
  const tasks = [cluster.tasks("db"), cluster.tasks("reader")];
  cluster.disk("c").hanging.add("fill");
  await cluster.setAvailability("a", "drain");
  await cluster.run(30);
  cluster.failOver();
  await cluster.run();
  expect([cluster.tasks("db"), cluster.tasks("reader")]).toEqual(tasks);
  cluster.disk("c").hanging.clear();
  await cluster.runTo("keeping");
  expect([cluster.nodeOf("db"), cluster.nodeOf("reader")]).toEqual(["c", "c"]);
  expect(cluster.moves().map(({ cause }) => cause)).toEqual(["drain"]);
});

test("a drain takes all replicas along that share a volume", async () => {
  const Labels = { "skep.volume": "shared,follow" };
  const spec = mounting(["data"], { Labels, Mode: { Replicated: { Replicas: 3 } } });
  await start({ web: withSharedHome(spec, true) });
  await cluster.setAvailability("a", "drain");
  await cluster.runTo("keeping");
  await cluster.run();
  const home = cluster.homes()["data"];
  expect([home === "a", cluster.nodesOf("web")]).toEqual([false, [home, home, home]]);
});

test("a drain spreads the volumes of a service's slots", async () => {
  await start({
    db: mounting(["d{{.Task.Slot}}"], { ...FOLLOW, Mode: { Replicated: { Replicas: 6 } } }),
  });
  await cluster.setAvailability("a", "drain");
  await cluster.run(30);
  expect(cluster.nodesOf("db")).toEqual(["b", "b", "b", "c", "c", "c"]);
});

test("a drain moves one member at a time, and the one that serves last", async () => {
  const Labels = { ...FOLLOW.Labels, "skep.lb.check": "cmd:ok", "skep.lb.serve": "one" };
  await start({
    db: withFromLabels(
      mounting(["d{{.Task.Slot}}"], { Labels, Mode: { Replicated: { Replicas: 3 } } }),
    ),
  });
  const primary = cluster.tasks("db").find(({ slot }) => slot === 1);
  const status = { ...primary.status, check: { passes: true, detail: "" } };
  await cluster.store.update((tx) => tx.update("task", { ...primary, status }));
  const stopped = new Set<number>();
  const onStep = cluster.onStep.bind(cluster);
  cluster.onStep = () => {
    onStep();
    const tasks = cluster.tasks("db");
    const wanted = tasks.filter(({ desiredState }) => desiredState === "running");
    for (const task of tasks)
      if (task.nodeId === "a" && !wanted.includes(task)) stopped.add(task.slot);
    expect(wanted.filter((task) => task.status.state === "running").length).toBeGreaterThan(1);
  };
  await cluster.setAvailability("a", "drain");
  await cluster.run(40);
  expect([stopped.size, [...stopped].at(-1)]).toEqual([3, 1]);
});

test("moves that wait for their turn leave their places to the move that they wait for", async () => {
  const Labels = { ...FOLLOW.Labels, "skep.lb.check": "cmd:ok", "skep.lb.serve": "one" };
  await start({
    db: withFromLabels(
      mounting(["d{{.Task.Slot}}"], { Labels, Mode: { Replicated: { Replicas: 5 } } }),
    ),
  });
  await cluster.store.update((tx) => {
    const check = { passes: true, detail: "" };
    for (const task of cluster.tasks("db").filter(({ slot }) => slot < 5))
      tx.update("task", { ...task, status: { ...task.status, check } });
  });
  await cluster.setAvailability("a", "drain");
  await cluster.run(90);
  expect(cluster.nodesOf("db").join("")).toMatch(/^[bc]{5}$/);
});

test.each([
  ["alone", 0],
  ["with a new container", 1],
])("a new constraint %s moves the volume with one stop", async (_, ForceUpdate) => {
  await start({ db: mounting(["data"], { ...FOLLOW, ...on("node.id==a") }) });
  cluster.disk("c").hanging.add("fill");
  expect(
    await cluster.update("db", { TaskTemplate: { ...on("node.id==c").TaskTemplate, ForceUpdate } }),
  ).toEqual([]);
  await cluster.run();
  expect([cluster.nodeOf("db"), service("db")?.updateStatus?.state]).toEqual(["a", "updating"]);
  cluster.disk("c").hanging.clear();
  await cluster.run(20);
  expect([cluster.nodeOf("db"), service("db")?.updateStatus?.state]).toEqual(["c", "completed"]);
  expect(cluster.tasks("db").filter(({ nodeId }) => nodeId !== "").length).toBe(2);
});

test("a node's new label moves the volume, and ends no task before that", async () => {
  await start({ db: mounting(["data"], { ...FOLLOW, ...on("node.labels.old!=yes") }) });
  await cluster.changeNode("a", ({ spec }) => ({ spec: { ...spec, Labels: { old: "yes" } } }));
  await cluster.runTo("copying");
  expect(cluster.tasks("db").map(({ status }) => status.state)).toEqual(["running"]);
  await cluster.runTo("keeping");
  expect(cluster.nodeOf("db")).not.toBe("a");
});

test("without a target the task runs on and the volume says why, until a node can take it", async () => {
  await start();
  for (const id of ["b", "c"]) await cluster.setAvailability(id, "pause");
  await cluster.setAvailability("a", "drain");
  await cluster.run();
  expect(cluster.nodeOf("db")).toBe("a");
  expect(cluster.list()[0]?.StaysBecause).toMatch(
    /^volume data stays on host-a, although it is drained: no node can take it/,
  );
  expect(cluster.events).toEqual([{ name: "data", warning: cluster.list()[0]?.StaysBecause }]);
  await cluster.setAvailability("c", "active");
  await cluster.runTo("keeping");
  expect([cluster.nodeOf("db"), cluster.list()[0]?.StaysBecause]).toEqual(["c", undefined]);
});

test.each(["drain", "constraint"])(
  "moves for a %s that fail after the stop try each node once, and the task runs again",
  async (cause) => {
    await start();
    for (const id of ["b", "c"]) cluster.disk(id).failing.set("adopt", "the disk is full");
    await (cause === "drain"
      ? cluster.setAvailability("a", "drain")
      : cluster.update("db", on("node.id!=a")));
    await cluster.run(120);
    expect(
      cluster
        .moves()
        .map(({ targetId }) => targetId)
        .sort(),
    ).toEqual(["b", "c"]);
    expect(cluster.nodeOf("db")).toBe("a");
    expect(cluster.list()[0]?.StaysBecause).toContain("the disk is full");
  },
);

test("a cancelled move does not begin again, and without the label the drain stops the task", async () => {
  await start();
  await cluster.setAvailability("a", "drain");
  await cluster.runTo("copying");
  await cluster.ask("cancel-volume-move", "data");
  await cluster.run(60);
  expect([cluster.moves().length, cluster.nodeOf("db")]).toEqual([1, "a"]);
  await cluster.update("db", { Labels: {} });
  await cluster.run();
  expect([cluster.nodesOf("db"), cluster.list()[0]?.StaysBecause]).toEqual([[], undefined]);
});

test("a home that is down keeps its volume", async () => {
  await start();
  await cluster.setState("a", "down");
  await cluster.setAvailability("a", "drain");
  await cluster.run(60);
  expect([cluster.moves(), cluster.homes()]).toEqual([[], { data: "a" }]);
  await cluster.setState("a", "ready");
  await cluster.runTo("keeping");
  expect(cluster.nodeOf("db")).not.toBe("a");
});

async function rebalance(name: string): Promise<void> {
  await cluster.store.update((tx) => {
    const [stored] = tx.by("service", "name", name);
    if (stored) tx.update("service", { ...stored, rebalance: newRebalance(cluster.clock.now()) });
  });
  await cluster.run(30);
}

test("a rebalance moves the slots' volumes, and says when one fails", async () => {
  await start({
    db: mounting(["d{{.Task.Slot}}"], { ...FOLLOW, Mode: { Replicated: { Replicas: 3 } } }),
  });
  cluster.disk("c").failing.set("fill", "the disk is full");
  await rebalance("db");
  expect(service("db")?.rebalance).toMatchObject({
    state: "failed",
    message: expect.stringContaining("the disk is full"),
  });
  cluster.disk("c").failing.clear();
  await rebalance("db");
  expect([cluster.nodesOf("db"), service("db")?.rebalance?.state]).toEqual([
    ["a", "b", "c"],
    "done",
  ]);
});

test("a rebalance leaves sharers that would only fill another node", async () => {
  await start({ db: mounting(["data"], FOLLOW), reader: mounting(["data"]) });
  expect(cluster.store.view((tx) => planRebalance(tx, [service("db")], 10, 0))).toEqual([]);
});

test("the label warns where it can move nothing", async () => {
  await start({});
  expect(await cluster.create("web", mounting([], FOLLOW))).toEqual([
    "web: skep.volume=follow moves nothing, because Skep keeps none of its volumes on one node",
  ]);
});

test.each([
  ["no node meets its constraint", "typo", /no node can take it/],
  ["the new node lacks the image", "b", /No such image/],
])("an update fails if %s, and the task survives that and a crash", async (_, id, reason) => {
  await start({ db: mounting(["data"], FOLLOW) });
  const status = () => cluster.store.view((tx) => tx.by("service", "name", "db")[0].updateStatus);
  cluster.machine("b").lacksImages = true;
  await cluster.update("db", on(`node.id==${id}`));
  await cluster.run(15);
  expect(status().state).toBe("updating");
  await cluster.run(15);
  expect(status()).toMatchObject({ state: "paused", message: expect.stringMatching(reason) });
  expect(cluster.tasks("db")).toMatchObject([{ status: { state: "running" } }]);
  cluster.machine("a").endAll(1);
  await cluster.run();
  expect([status().state, cluster.nodeOf("db"), cluster.wrong]).toEqual(["paused", "a", []]);
});

test("a drain takes the running spec along after an update has failed", async () => {
  await start();
  const Resources = { Reservations: { MemoryBytes: 2 ** 50 } };
  await cluster.update("db", { TaskTemplate: { Resources } });
  await cluster.run(30);
  expect(service("db").updateStatus.state).toBe("paused");
  await cluster.setAvailability("a", "drain");
  await cluster.run(15);
  expect([cluster.nodeOf("db"), cluster.moves().length]).toEqual([expect.stringMatching(/b|c/), 1]);
});
