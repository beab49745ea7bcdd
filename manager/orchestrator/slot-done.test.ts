import { describe, expect, test } from "vitest";
import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import { NOT_RUN_AGAIN } from "../../shared/domain/labels/start-condition.ts";
import type { Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { TaskState } from "../../shared/domain/task-state.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { ModelCluster } from "../../test/lib/model-cluster.ts";
import { orphanSomeTasks } from "../control/removed-nodes.ts";
import { rolledBackService } from "./next-spec.ts";
import { skipped } from "./one-shot.ts";

const ON_FAILURE = { RestartPolicy: { Condition: "on-failure" } } as const;

function seed(task: ServiceSpec["TaskTemplate"] = {}, more: ServiceSpec = {}): ServiceSpec {
  return {
    Name: "shop_seed",
    Labels: { [STACK_LABEL]: "shop" },
    TaskTemplate: { ContainerSpec: { Image: "seed:1" }, ...ON_FAILURE, ...task },
    ...more,
  };
}

const SECOND_VERSION = { ContainerSpec: { Image: "seed:2" } };

/** The service's first task runs on n1. */
async function cluster(spec: ServiceSpec): Promise<ModelCluster> {
  const model = new ModelCluster();
  await model.addNode("n1");
  await model.start();
  await model.createService("s", spec);
  await model.run(8);
  if (spec.Mode?.Global === undefined) await model.addNode("n2");
  return model;
}

/** Tasks of `which` end so, as soon as they run. */
function end(model: ModelCluster, state: TaskState, which = (_: Task) => true): void {
  model.fate = (task) => (task.status.state === "running" && which(task) ? state : undefined);
}

async function completed(spec: ServiceSpec): Promise<ModelCluster> {
  const model = await cluster(spec);
  end(model, "complete");
  await model.run(3);
  return model;
}

function states(model: ModelCluster): readonly string[] {
  return model.tasks("s").map(({ status, specVersion }) => `${status.state}@${specVersion}`);
}

async function removeNode(model: ModelCluster, id: string): Promise<void> {
  await model.store.update((tx) => {
    tx.remove("node", id as NodeId);
    orphanSomeTasks(tx, id as NodeId, model.clock.now());
  });
}

async function rollBack(model: ModelCluster): Promise<void> {
  const { service, revision } = rolledBackService(model.service("s"), undefined, model.clock.now());
  await model.store.update((tx) => {
    tx.update("service", service);
    tx.create("specRevision", revision);
  });
}

const drain = (model: ModelCluster, Availability: "drain" | "active" = "drain") =>
  model.changeNode("n1", () => ({ spec: { Availability } }));

describe("a new restart policy", () => {
  const before = seed({ RestartPolicy: {} });

  test("replaces no task of a stack, and governs its next exit", async () => {
    const model = await cluster(before);
    await model.changeService("s", () => seed());
    await model.run(20, 1_000);
    expect(states(model)).toEqual(["running@1"]);
    await model.failOver();
    end(model, "complete");
    await model.run(20, 1_000);
    expect(states(model)).toEqual(["complete@1"]);
  });

  test("that restarts always brings a completed task back", async () => {
    const model = await completed(seed());
    model.fate = () => undefined;
    await model.changeService("s", () => before);
    await model.run(10);
    expect(model.wanted("s")).toEqual(["1:running@2"]);
  });

  test("replaces the tasks of a service outside a stack, as in Swarm", async () => {
    const model = await cluster({ ...before, Labels: {} });
    await model.changeService("s", () => seed({}, { Labels: {} }));
    await model.run(20, 1_000);
    expect(states(model)).toEqual(["shutdown@1", "running@2"]);
  });
});

describe("a command that exited with 0", () => {
  const placed = seed({ Placement: { Constraints: ["node.role==worker"] } });

  test.each<[string, (model: ModelCluster) => Promise<unknown>]>([
    ["a deploy of the same spec", (model) => model.changeService("s", () => seed())],
    ["a drain", (model) => drain(model)],
    ["the loss of its node", (model) => model.nodeGoesDown("n1")],
    ["the removal of its node", (model) => removeNode(model, "n1")],
    [
      "a new placement, and then the removal of its node",
      (model) => model.changeService("s", () => placed).then(() => removeNode(model, "n1")),
    ],
    [
      "a rollback to the same task",
      (model) => model.changeService("s", () => seed()).then(() => rollBack(model)),
    ],
  ])("stays ended after %s and a change of leader", async (_, event) => {
    const model = await completed(seed());
    await event(model);
    await model.run(30, 1_000);
    await model.failOver();
    await model.run(30, 1_000);
    expect(states(model)).toEqual(["complete@1"]);
  });

  test("stays ended as a job after the removal of its node", async () => {
    const model = await completed(seed({}, { Mode: { ReplicatedJob: {} } }));
    const [done] = model.tasks("s");
    await removeNode(model, "n1");
    await model.run(30, 1_000);
    expect(model.tasks("s")).toEqual([done]);
  });

  test("stays ended when the lost node of the task that it replaced is removed", async () => {
    const model = await cluster(seed());
    await model.nodeGoesDown("n1");
    end(model, "complete");
    await model.run(40, 1_000);
    await removeNode(model, "n1");
    await model.run(30, 1_000);
    expect(states(model)).toEqual(["orphaned@1", "complete@1"]);
  });

  test.each([
    ["before", 0],
    ["after", 5],
  ])("stays ended when its lost node reports the exit %s it is back", async (_, steps) => {
    const model = await cluster(seed());
    await model.nodeGoesDown("n1");
    model.fate = ({ nodeId }) => (nodeId === "n2" ? "preparing" : undefined);
    await model.run(30, 1_000);
    expect(states(model)).toEqual(["running@1", "preparing@1"]);
    if (steps > 0) await model.nodeReturns("n1").then(() => model.run(steps));
    const [first] = model.tasks("s");
    await model.store.update((tx) => {
      tx.update("task", { ...first, status: { ...first.status, state: "complete" } });
    });
    model.fate = () => undefined;
    await model.nodeReturns("n1");
    await model.run(30, 1_000);
    expect(states(model)).toEqual(["complete@1"]);
  });

  test.each(["stop-first", "start-first"] as const)(
    "runs once for a new version, and completes a %s update",
    async (Order) => {
      const more = { Mode: { Replicated: { Replicas: 2 } }, UpdateConfig: { Order } };
      const model = await completed(seed({}, more));
      await model.changeService("s", () => seed(SECOND_VERSION, more));
      await model.run(40, 500);
      expect(states(model)).toEqual(["complete@1", "complete@2", "complete@1", "complete@2"]);
      expect(model.service("s").updateStatus?.state).toBe("completed");
    },
  );

  test("keeps saying that a rollback skipped it, after a change that needs no task", async () => {
    const model = await completed(seed());
    await model.store.update((tx) => tx.update("service", skipped(model.service("s"), 0)));
    await model.changeService("s", (spec) => ({ ...spec, Labels: { ...spec.Labels, a: "b" } }));
    await model.run(10, 1_000);
    expect(model.service("s").updateStatus?.message).toBe(NOT_RUN_AGAIN);
    expect(model.wanted("s")).toEqual([]);
  });

  test("pauses the update if it replaced a task that was running", async () => {
    const more = { Mode: { Replicated: { Replicas: 3 } } };
    const model = await cluster(seed({}, more));
    end(model, "complete", ({ specVersion }) => specVersion === 2);
    await model.changeService("s", () => seed(SECOND_VERSION, more));
    await model.run(40, 500);
    expect(model.service("s").updateStatus?.state).toBe("paused");
    expect(model.wanted("s")).toContain("3:running@1");
  });
});

describe("a server with the policy on-failure", () => {
  test("survives a short gap in which its replacement exits with 0", async () => {
    const model = await cluster(seed({}, { Labels: { "skep.failover": "3s" } }));
    await model.run(30, 1_000);
    await model.nodeGoesDown("n1");
    end(model, "complete", ({ nodeId }) => nodeId === "n2");
    await model.run(8, 1_000);
    expect(states(model)).toEqual(["running@1", "complete@1"]);
    await model.nodeReturns("n1");
    await model.run(30, 1_000);
    expect(model.wanted("s")).toEqual(["1:running@1"]);
  });

  test.each([{ Replicated: { Replicas: 1 } }, { Global: {} }])(
    "comes back after a drain in the mode %j",
    async (Mode) => {
      const model = await cluster(seed({}, { Mode }));
      await drain(model);
      await model.run(10, 1_000);
      await drain(model, "active");
      await model.run(10, 1_000);
      expect(states(model)).toEqual(["shutdown@1", "running@1"]);
    },
  );
});
