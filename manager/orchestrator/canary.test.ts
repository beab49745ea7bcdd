import { describe, expect, test } from "vitest";
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import { ModelCluster } from "../../test/lib/model-cluster.ts";
import { newReview } from "../../test/lib/review.ts";
import type { ActionContext } from "../api/action.ts";
import {
  abortUpdate,
  pauseUpdate,
  promoteUpdate,
  resumeUpdate,
  returnToVersion,
} from "../control/update-actions.ts";
import { renderService } from "../gateway/render-service.ts";
import { FEATURES } from "../process/features.ts";
import type { WriteTx } from "../store/types.ts";
import { NO_VIEWS } from "../topics/duty-views.ts";

const MINUTE_MS = 60_000;

function web(labels: Readonly<Record<string, string>>, extra: ServiceSpec = {}): ServiceSpec {
  return {
    Name: "web",
    Labels: Object.fromEntries(
      Object.entries(labels).map(([name, value]) => [`skep.update.${name}`, value]),
    ),
    TaskTemplate: { ContainerSpec: { Image: "web:1" } },
    Mode: { Replicated: { Replicas: 4 } },
    ...extra,
  };
}

async function started(spec: ServiceSpec): Promise<ModelCluster> {
  const model = new ModelCluster();
  for (const node of ["n1", "n2", "n3"]) await model.addNode(node);
  await model.start();
  await model.createService("s", spec);
  await model.run(6);
  return model;
}

async function changeImage(model: ModelCluster, image: string, steps = 20): Promise<void> {
  await model.changeService("s", (spec) => ({
    ...spec,
    TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: { Image: image } },
  }));
  await model.run(steps);
}

async function act(
  model: ModelCluster,
  action: (tx: WriteTx, service: Service, context: ActionContext) => void,
): Promise<void> {
  await model.store.update((tx) => {
    const service = tx.get("service", "s" as ServiceId);
    const context = {
      now: model.clock.now(),
      client: "",
      features: FEATURES,
      views: NO_VIEWS,
      review: newReview(),
    };
    if (service !== undefined) action(tx, service, context);
  });
  await model.clock.advance(0);
}

/** How many tasks run each image. */
function images(model: ModelCluster): Readonly<Record<string, number>> {
  const count: Record<string, number> = {};
  for (const task of model.tasks("s")) {
    if (task.desiredState !== "running" || task.status.state !== "running") continue;
    const revision = model.store.view((tx) =>
      tx.by("specRevision", "service", "s").find((one) => one.specVersion === task.specVersion),
    );
    const image = revision?.spec.TaskTemplate?.ContainerSpec?.Image ?? "?";
    count[image] = (count[image] ?? 0) + 1;
  }
  return count;
}

const stateOf = (model: ModelCluster) => model.service("s").updateStatus?.state;
const messageOf = (model: ModelCluster) => model.service("s").updateStatus?.message;
const reasonOf = (model: ModelCluster) =>
  renderService(model.service("s"), { insertDefaults: false }).UpdateStatus.SkepReason;
const fails = (image: number) => (task: { specVersion: number; status: { state: string } }) =>
  task.specVersion === image && task.status.state === "running" ? "failed" : undefined;

describe("a canary", () => {
  test.each<[string, "start-first" | "stop-first", number]>([
    ["1", "stop-first", 1],
    ["1", "start-first", 1],
    ["30%", "start-first", 2],
    ["9", "stop-first", 4],
  ])("of %s, %s, replaces that many tasks and waits", async (canary, Order, count) => {
    const model = await started(web({ canary }, { UpdateConfig: { Parallelism: 3, Order } }));
    await changeImage(model, "web:2", 60);
    expect(images(model)).toEqual({ "web:2": count, ...(count < 4 && { "web:1": 4 - count }) });
    expect(stateOf(model)).toBe("paused");
    expect(messageOf(model)).toContain(`${count} of 4 tasks`);
    expect(messageOf(model)).toContain("skep update promote web");
    expect(reasonOf(model)).toEqual({ kind: "canary-waits" });
    await act(model, promoteUpdate);
    await model.run(100);
    expect(images(model)).toEqual({ "web:2": 4 });
    expect(stateOf(model)).toBe("completed");
    expect(model.service("s").canary).toBeUndefined();
  });

  test("goes on by itself after its time of health, over a change of leader", async () => {
    const model = await started(web({ canary: "1", "canary.wait": "10m" }));
    await changeImage(model, "web:2");
    await model.clock.advance(9 * MINUTE_MS);
    await model.failOver();
    expect(images(model)).toEqual({ "web:1": 3, "web:2": 1 });
    await model.clock.advance(0.9 * MINUTE_MS);
    expect(stateOf(model)).toBe("paused");
    await model.clock.advance(0.1 * MINUTE_MS);
    expect(stateOf(model)).toBe("updating");
  });

  test("starts its time of health again when its task is replaced", async () => {
    const model = await started(web({ canary: "1", "canary.wait": "10m" }));
    await changeImage(model, "web:2");
    await model.clock.advance(9 * MINUTE_MS);
    const canary = model.tasks("s").find((task) => task.specVersion === 2);
    await model.changeNode(canary?.nodeId ?? "", (n) => ({
      status: { ...n.status, state: "down" },
    }));
    await model.run(10);
    expect(images(model)).toEqual({ "web:1": 3, "web:2": 1 });
    await model.clock.advance(9 * MINUTE_MS);
    expect(stateOf(model)).toBe("paused");
    await model.clock.advance(MINUTE_MS);
    expect(stateOf(model)).toBe("updating");
  });

  test("that fails while it waits pauses the update for good", async () => {
    const model = await started(web({ canary: "1", "canary.wait": "1m" }));
    await changeImage(model, "web:2");
    model.fate = fails(2);
    await model.step();
    model.fate = () => undefined;
    await model.run(100, 1_000);
    expect(messageOf(model)).toMatch(/^update paused due to failure or early termination of task/);
    expect(reasonOf(model)).toEqual({ kind: "task-failed", taskId: expect.any(String) });
    expect(images(model)).toEqual({ "web:1": 3, "web:2": 1 });
    await act(model, resumeUpdate);
    await model.run(100, 1_000);
    expect(stateOf(model)).toBe("completed");
  });

  test("that fails is rolled back with FailureAction rollback", async () => {
    const UpdateConfig = { Parallelism: 1, FailureAction: "rollback", MaxFailureRatio: 1 } as const;
    const model = await started(web({ canary: "1" }, { UpdateConfig }));
    await changeImage(model, "web:2");
    model.fate = fails(2);
    await model.run(100);
    expect(images(model)).toEqual({ "web:1": 4 });
    expect(stateOf(model)).toBe("rollback_completed");
  });

  test("does not spread by lost nodes, failures and scaling", async () => {
    const model = await started(web({ canary: "1" }));
    await changeImage(model, "web:2");
    await model.changeNode("n1", (n) => ({ status: { ...n.status, state: "down" } }));
    await model.run(10);
    await model.changeNode("n1", (n) => ({ status: { ...n.status, state: "ready" } }));
    expect(images(model)).toEqual({ "web:1": 3, "web:2": 1 });
    model.fate = (task) =>
      task.specVersion === 1 && task.status.state === "running" ? "failed" : undefined;
    await model.step();
    model.fate = () => undefined;
    await model.run(80);
    expect(images(model)).toEqual({ "web:1": 3, "web:2": 1 });
    await model.changeService("s", (spec) => ({ ...spec, Mode: { Replicated: { Replicas: 9 } } }));
    await model.run(20);
    expect(images(model)).toEqual({ "web:1": 8, "web:2": 1 });
    expect(stateOf(model)).toBe("paused");
    await act(model, abortUpdate);
    await model.run(100);
    expect(images(model)).toEqual({ "web:1": 9 });
  });

  test("after another one takes its place, and both go back to what ran before", async () => {
    const model = await started(web({ canary: "1" }));
    await changeImage(model, "web:2");
    await changeImage(model, "web:3");
    expect(images(model)).toEqual({ "web:1": 3, "web:3": 1 });
    expect(model.service("s").previousSpec?.TaskTemplate?.ContainerSpec?.Image).toBe("web:1");
    await act(model, abortUpdate);
    await model.run(100);
    expect(images(model)).toEqual({ "web:1": 4 });
    expect(stateOf(model)).toBe("rollback_completed");
    // Another rollback would bring it to all tasks.
    expect(model.service("s").previousSpec).toBeUndefined();
  });

  test("after an update that failed goes back to what ran before that", async () => {
    const model = await started(web({}));
    model.fate = fails(2);
    await changeImage(model, "web:2");
    model.fate = () => undefined;
    expect(stateOf(model)).toBe("paused");
    const { Labels, ...careful } = web({ canary: "1" });
    await model.changeService("s", () => ({
      ...careful,
      Labels: Labels ?? {},
      TaskTemplate: { ContainerSpec: { Image: "web:3" } },
    }));
    await model.run(20);
    await act(model, abortUpdate);
    await model.run(100);
    expect(images(model)).toEqual({ "web:1": 4 });
  });

  test("of a global service replaces the tasks of some nodes", async () => {
    const model = await started(web({ canary: "1" }, { Mode: { Global: {} } }));
    await changeImage(model, "web:2");
    await model.addNode("n4");
    await model.run(6);
    expect(images(model)).toEqual({ "web:1": 3, "web:2": 1 });
    await act(model, promoteUpdate);
    await model.run(100);
    expect(images(model)).toEqual({ "web:2": 4 });
  });

  test("is no matter for a change that replaces no task", async () => {
    const model = await started(web({ canary: "1" }));
    await model.changeService("s", (spec) => ({ ...spec, Labels: { ...spec.Labels, a: "b" } }));
    await model.run(3);
    expect(model.service("s")).toMatchObject({ history: [1, 2] });
    expect(stateOf(model)).toBeUndefined();
  });
});

describe("an update", () => {
  test("can be paused, resumed and aborted without a canary", async () => {
    const model = await started(web({}));
    await changeImage(model, "web:2", 7);
    await act(model, pauseUpdate);
    const before = images(model);
    await model.run(50);
    expect(messageOf(model)).toBe("paused by a user. Go on: skep update resume web");
    expect(Object.keys(before)).toEqual(["web:2", "web:1"]);
    await act(model, resumeUpdate);
    expect(stateOf(model)).toBe("updating");
    await act(model, abortUpdate);
    await model.run(100);
    expect(images(model)).toEqual({ "web:1": 4 });
    await expect(act(model, abortUpdate)).rejects.toThrow(
      "web is rollback_completed: expected an unfinished update",
    );
    await expect(act(model, promoteUpdate)).rejects.toThrow("expected an update with a canary");
  });

  test("that a user has paused stays paused when the service is scaled", async () => {
    const model = await started(web({}));
    await changeImage(model, "web:2", 7);
    await act(model, pauseUpdate);
    await model.run(50);
    const old = images(model)["web:1"];
    await model.changeService("s", (spec) => ({ ...spec, Mode: { Replicated: { Replicas: 6 } } }));
    await model.run(100);
    expect(stateOf(model)).toBe("paused");
    expect(images(model)).toEqual({ "web:1": old, "web:2": 6 - old });
    await act(model, resumeUpdate);
    await model.run(100);
    expect(images(model)).toEqual({ "web:2": 6 });
  });

  test("that was scaled in between and fails is rolled back to what ran before", async () => {
    const UpdateConfig = { Parallelism: 1, FailureAction: "rollback" } as const;
    const model = await started(web({}, { UpdateConfig }));
    await changeImage(model, "web:2", 7);
    model.fate = fails(3);
    await model.changeService("s", (spec) => ({ ...spec, Mode: { Replicated: { Replicas: 5 } } }));
    await model.run(150);
    expect(stateOf(model)).toBe("rollback_completed");
    expect(images(model)).toEqual({ "web:1": 5 });
  });

  test("that was scaled in between is aborted to what ran before, with today's replicas", async () => {
    const model = await started(web({}));
    await changeImage(model, "web:2", 7);
    await model.changeService("s", (spec) => ({ ...spec, Mode: { Replicated: { Replicas: 5 } } }));
    await model.run(3);
    await act(model, abortUpdate);
    await model.run(150);
    expect(images(model)).toEqual({ "web:1": 5 });
  });

  test.each(["pause", "continue", "rollback"] as const)(
    "without progress ends, also after a change of leader: %s",
    async (FailureAction) => {
      const UpdateConfig = { Parallelism: 1, FailureAction };
      const model = await started(web({ timeout: "10m" }, { UpdateConfig }));
      for (const node of ["n1", "n2", "n3"]) {
        await model.changeNode(node, (n) => ({ spec: { ...n.spec, Availability: "pause" } }));
      }
      await changeImage(model, "web:2");
      await model.clock.advance(9 * MINUTE_MS);
      await model.failOver();
      expect(stateOf(model)).toBe("updating");
      expect(images(model)).toEqual({ "web:1": 4 });
      await model.clock.advance(MINUTE_MS);
      const because = "because no new task began to run for 10m: pending task scheduling";
      const rolls = FailureAction === "rollback";
      expect(messageOf(model)).toBe(`update ${rolls ? "rolled back" : "paused"} ${because}`);
      expect(images(model)).toEqual({ "web:1": 4 });
    },
  );

  test("has its whole timeout once the service's first start waits no longer", async () => {
    const model = await started(web({ timeout: "10m" }));
    const change = (to: (service: Service) => Service): Promise<void> =>
      model.store.update((tx) => tx.update("service", to(model.service("s"))));
    await change((service) => ({ ...service, waitsFor: "waits for db: healthy" }));
    for (const node of ["n1", "n2", "n3"]) {
      await model.changeNode(node, (n) => ({ spec: { ...n.spec, Availability: "pause" } }));
    }
    await changeImage(model, "web:2");
    await model.clock.advance(60 * MINUTE_MS);
    await change(({ waitsFor, ...released }) => released);
    await model.clock.advance(9 * MINUTE_MS);
    expect(stateOf(model)).toBe("updating");
    await model.clock.advance(MINUTE_MS);
    expect(stateOf(model)).toBe("paused");
  });

  test("with long delays is no update without progress", async () => {
    const UpdateConfig = { Parallelism: 1, Delay: 900e9 };
    const model = await started(web({ timeout: "10m" }, { UpdateConfig }));
    await changeImage(model, "web:2");
    for (let i = 0; i < 4; i++) {
      await model.clock.advance(15 * MINUTE_MS);
      await model.run(6);
    }
    expect(images(model)).toEqual({ "web:2": 4 });
  });
});

describe("the history", () => {
  const versions = (model: ModelCluster): readonly number[] =>
    model.store
      .view((tx) => tx.by("specRevision", "service", "s").map((one) => one.specVersion))
      .toSorted((a, b) => a - b);

  test("keeps ten versions that ran, and no failed ones", async () => {
    const model = await started(web({}));
    for (let version = 2; version <= 12; version++) await changeImage(model, `web:${version}`, 80);
    await model.changeService("s", (spec) => ({ ...spec, Mode: { Replicated: { Replicas: 2 } } }));
    model.fate = fails(14);
    await changeImage(model, "bad");
    model.fate = () => undefined;
    await changeImage(model, "web:15", 80);
    expect(model.service("s").history).toEqual([5, 6, 7, 8, 9, 10, 11, 12, 13, 15]);
    expect(versions(model)[0]).toBe(5);
  });

  test("keeps at most 1 MiB of specs that nothing runs", async () => {
    const model = await started(web({}, { Mode: { Replicated: { Replicas: 0 } } }));
    const large = "x".repeat(400_000);
    for (let version = 2; version <= 6; version++) await changeImage(model, large + version, 1);
    expect(versions(model)).toEqual([4, 5, 6]);
  });

  test("brings a version back with today's number of replicas", async () => {
    const model = await started(web({}));
    await changeImage(model, "web:2", 80);
    await changeImage(model, "web:3", 80);
    await model.changeService("s", (spec) => ({ ...spec, Mode: { Replicated: { Replicas: 6 } } }));
    await act(model, (tx, service, context) => returnToVersion(tx, service, context, { To: 1 }));
    await model.run(150);
    expect(images(model)).toEqual({ "web:1": 6 });
    expect(model.service("s").history).toEqual([1, 2, 3, 4, 5]);
    const wrong = act(model, (tx, service, context) =>
      returnToVersion(tx, service, context, { To: 7 }),
    );
    await expect(wrong).rejects.toThrow("has no version 7. `skep service history");
  });
});
