import { describe, expect, test } from "vitest";
import type { Task } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { ModelCluster } from "../../../test/lib/model-cluster.ts";
import { SETTLE_MS } from "./rebalance-loop.ts";
import { newRebalance, planRebalance } from "./rebalance-plan.ts";

const spec = (replicas: number, extra: ServiceSpec = {}): ServiceSpec => ({
  Name: "web",
  TaskTemplate: { ContainerSpec: { Image: "nginx:1" } },
  Mode: { Replicated: { Replicas: replicas } },
  ...extra,
});

/** All replicas run on n1, and n2 has just joined. */
async function afterJoin(replicas: number, extra: ServiceSpec = {}): Promise<ModelCluster> {
  const model = new ModelCluster();
  await model.addNode("n1");
  await model.start();
  await model.createService("s", spec(replicas, extra));
  await model.run(6);
  await model.addNode("n2");
  return model;
}

const ask = (model: ModelCluster): Promise<void> =>
  model.store.update((tx) => {
    const service = tx.get("service", "s" as ServiceId);
    const rebalance = newRebalance(model.clock.now());
    if (service !== undefined) tx.update("service", { ...service, rebalance });
  });

const runningOn = (model: ModelCluster, node: string): readonly Task[] =>
  model
    .tasks("s")
    .filter((task) => task.nodeId === node && task.status.state === "running")
    .filter((task) => task.desiredState === "running");

describe("a rebalance", () => {
  test("moves half of the tasks to a new node, and never runs fewer than wanted", async () => {
    const model = await afterJoin(12);
    await ask(model);
    for (let step = 0; step < 40; step++) {
      await model.step();
      const tasks = model.tasks("s");
      expect(tasks.filter((task) => task.status.state === "running").length).toBeGreaterThan(11);
      // Four at a time.
      expect(tasks.filter((task) => task.desiredState === "running").length).toBeLessThan(17);
      if (step % 7 === 0) await model.failOver();
    }
    expect([runningOn(model, "n1").length, runningOn(model, "n2").length]).toEqual([6, 6]);
    expect(model.service("s").rebalance).toMatchObject({ state: "done", moved: 6 });
    expect(model.service("s").updateStatus).toBeUndefined();
    await ask(model);
    await model.run(10);
    expect(model.service("s").rebalance).toMatchObject({ state: "done", moved: 0 });
  });

  test("ends with the reason when a task does not start on the new node", async () => {
    const model = await afterJoin(2);
    model.fate = (task) => (task.nodeId === "n2" ? "rejected" : undefined);
    await ask(model);
    await model.run(20);
    expect(runningOn(model, "n1")).toHaveLength(2);
    const { state, message } = model.service("s").rebalance ?? {};
    expect([state, message]).toEqual(["failed", "web.2 did not start on n2: rejected"]);
  });

  test("lets an update take over", async () => {
    const model = await afterJoin(4);
    await ask(model);
    await model.run(2);
    const TaskTemplate = { ContainerSpec: { Image: "nginx:2" } };
    await model.changeService("s", () => spec(4, { TaskTemplate }));
    await model.run(200);
    expect(model.wanted("s")).toEqual([1, 2, 3, 4].map((slot) => `${slot}:running@2`));
    expect(model.service("s").updateStatus?.state).toBe("completed");
  });

  test("keeps a drained node's tasks until the new ones run, if the order is start-first", async () => {
    const model = await afterJoin(4, { UpdateConfig: { Order: "start-first" } });
    await ask(model);
    await model.run(2);
    await model.changeNode("n1", ({ spec: old }) => ({ spec: { ...old, Availability: "drain" } }));
    for (let step = 0; step < 20; step++) {
      const running = model.tasks("s").filter((task) => task.status.state === "running");
      expect(new Set(running.map(({ slot }) => slot)).size).toBe(4);
      await model.step();
    }
    expect(runningOn(model, "n2")).toHaveLength(4);
  });

  test("replaces a task that ends during its move by the new one", async () => {
    const model = await afterJoin(2);
    await ask(model);
    await model.run(2);
    model.fate = (task) => (task.replaces === undefined && task.slot === 2 ? "failed" : undefined);
    await model.run(10);
    expect(runningOn(model, "n2").map(({ slot }) => slot)).toEqual([2]);
    expect(model.tasks("s")).toHaveLength(3);
  });
});

describe("the moves of several services", () => {
  const IDS = ["s", "t", "u"];

  /** The services' tasks are on n1 and n2, and three nodes have just joined. */
  async function crowded(): Promise<ModelCluster> {
    const model = new ModelCluster();
    for (const id of ["n1", "n2"]) await model.addNode(id);
    await model.start();
    for (const [at, id] of IDS.entries()) {
      await model.createService(id, spec(4 + 3 * at, { Name: id }));
    }
    await model.run(6);
    for (const id of ["n3", "n4", "n5"]) await model.addNode(id);
    return model;
  }

  const dryRun = (model: ModelCluster) =>
    model.store.view((tx) => planRebalance(tx, tx.all("service"), 100, model.clock.now()));

  /** Starts the services one after the other, as the CLI does. */
  async function start(model: ModelCluster, moves?: ReturnType<typeof dryRun>): Promise<void> {
    for (const id of IDS.toReversed()) {
      const chosen = moves
        ?.filter(({ service }) => service.id === id)
        .map(({ task, to }) => ({ taskId: task.id, nodeId: to.id }));
      const rebalance = newRebalance(model.clock.now(), chosen);
      await model.store.update((tx) => tx.update("service", { ...model.service(id), rebalance }));
      await model.step();
    }
  }

  const successors = (model: ModelCluster): readonly Task[] =>
    IDS.flatMap((id) => model.tasks(id)).filter(({ replaces }) => replaces !== undefined);
  const made = (model: ModelCluster): string[] =>
    successors(model).map(({ replaces, nodeId }) => `${replaces} ${nodeId}`);
  const shown = (moves: ReturnType<typeof dryRun>): string[] =>
    moves.map(({ task, to }) => `${task.id} ${to.id}`);

  test("are those of the dry run, also under new leaders", async () => {
    const model = await crowded();
    const moves = dryRun(model);
    await start(model, moves);
    for (let round = 0; round < 10; round++) {
      await model.failOver();
      await model.run(5);
    }
    expect(made(model).sort()).toEqual(shown(moves).sort());
    expect(dryRun(model)).toEqual([]);
    for (const id of IDS) expect(model.service(id).rebalance?.state).toBe("done");
  });

  test("leave out a node that was paused after the dry run", async () => {
    const model = await crowded();
    const moves = dryRun(model);
    await model.changeNode("n5", () => ({ spec: { Availability: "pause" } }));
    await start(model, moves);
    await model.run(50);
    expect(made(model).sort()).toEqual(shown(moves.filter(({ to }) => to.id !== "n5")).sort());
    for (const id of IDS) expect(model.service(id).rebalance?.state).toBe("done");
  });

  test("move no task twice if the leader chooses them", async () => {
    const model = await crowded();
    await start(model);
    await model.run(8);
    await model.addNode("n6");
    await model.run(80);
    const slots = successors(model).map(({ serviceId, slot }) => `${serviceId}.${slot}`);
    expect(slots.length).toBeGreaterThan(10);
    expect(new Set(slots).size).toBe(slots.length);
  });
});

describe("skep.rebalance=auto", () => {
  const Labels = { "skep.rebalance": "auto" };

  test("moves tasks once a new node has been ready for five minutes", async () => {
    const model = await afterJoin(4, { Labels });
    await model.run(10, SETTLE_MS / 20);
    expect(runningOn(model, "n2")).toHaveLength(0);
    await model.run(20, SETTLE_MS / 20);
    expect(runningOn(model, "n2")).toHaveLength(2);
  });

  test("moves nothing to a node that restarts again and again", async () => {
    const model = await afterJoin(4, { Labels });
    for (let round = 0; round < 10; round++) {
      for (const state of ["down", "ready"] as const) {
        await model.changeNode("n2", ({ status }) => ({ status: { ...status, state } }));
        await model.run(5, SETTLE_MS / 10);
      }
    }
    expect(model.tasks("s").every((task) => task.nodeId === "n1")).toBe(true);
  });
});
