import { describe, expect, test } from "vitest";
import type { Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { ServiceId } from "../../shared/ids.ts";
import { ModelCluster } from "../../test/lib/model-cluster.ts";
import { SETTLE_MS } from "./rebalance-loop.ts";
import { newRebalance } from "./rebalance-plan.ts";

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
