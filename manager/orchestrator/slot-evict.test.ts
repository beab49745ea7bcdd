import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../shared/util/logger.ts";
import { ModelCluster } from "../../test/lib/model-cluster.ts";
import { SchedulerLoop } from "../scheduler/scheduler-loop.ts";

/** A single stop-first replica, whose node n1 has just been drained. The scheduler is the real one. */
async function draining(template = {}, fate = () => undefined, others = ["n2"]) {
  const model = new ModelCluster();
  model.schedules = false;
  await model.addNode("n1");
  await model.start();
  const end = new AbortController();
  onTestFinished(() => end.abort());
  const { store, clock } = model;
  new SchedulerLoop({ store, clock, logger: silentLogger }).start(end.signal);
  const TaskTemplate = { ContainerSpec: { Image: "web:1" }, ...template };
  await model.createService("s", { Name: "web", TaskTemplate });
  await model.run(6);
  for (const id of others) await model.addNode(id);
  model.fate = (task) => (task.nodeId === "n1" ? undefined : fate(task));
  await model.setAvailability("n1", "drain");
  await model.step();
  return model;
}

const running = (model) =>
  model
    .tasks("s")
    .filter(({ status }) => ["starting", "running"].includes(status.state))
    .map(({ nodeId }) => nodeId);

test("a drained task runs while its successor pulls, and never beside it", async () => {
  const model = await draining({}, () => "preparing");
  await model.run(25, 1_000);
  await model.failOver();
  await model.run(25, 1_000);
  expect(running(model)).toEqual(["n1"]);
  model.fate = () => undefined;
  for (let step = 0; step < 5; step++) {
    await model.step();
    expect(running(model).length).toBeLessThan(2);
  }
  expect(model.wanted("s")).toEqual(["1:running@1"]);
  expect(running(model)).toEqual(["n2"]);
  expect(model.service("s").updateStatus).toBeUndefined();
});

test.each(["preparing", "rejected"])(
  "it waits a minute for successors that are %s",
  async (state) => {
    const model = await draining({}, () => state);
    await model.run(58, 1_000);
    expect(running(model)).toEqual(["n1"]);
    await model.run(3, 1_000);
    expect(running(model)).toEqual([]);
    model.fate = () => undefined;
    await model.run(15, 1_000);
    expect(running(model)).toEqual(["n2"]);
  },
);

test("a rejected successor is tried again, and uses up no restart", async () => {
  const model = await draining({ RestartPolicy: { MaxAttempts: 1 } }, () => "rejected");
  await model.run(20, 1_000);
  model.fate = () => undefined;
  await model.run(12, 1_000);
  expect(model.tasks("s").map(({ status }) => status.state)).toEqual(["shutdown", "running"]);
});

test("a successor whose node is lost is made again elsewhere", async () => {
  const model = await draining({}, () => "preparing", ["n2", "n3"]);
  const first = model.tasks("s")[1].nodeId;
  await model.nodeGoesDown(first);
  model.fate = () => undefined;
  await model.run(12, 1_000);
  expect(running(model)).toEqual(["n1"]);
  await model.run(8, 1_000);
  expect(running(model)).toEqual([first === "n2" ? "n3" : "n2"]);
});

test.each([
  ["no node can take it", { Placement: { Constraints: ["node.id==n1"] } }],
  ["it is not restarted", { RestartPolicy: { Condition: "none" } }],
  [
    "it has a volume there",
    { ContainerSpec: { Image: "db", Mounts: [{ Type: "volume", Source: "data", Target: "/d" }] } },
  ],
])("a task stops at once if %s", async (_, template) => {
  const model = await draining(template, () => "preparing");
  await model.run(3);
  expect(running(model)).toEqual([]);
});

test("a drain that is taken back in time stops nothing", async () => {
  const model = await draining({}, () => "preparing");
  const [old] = model.tasks("s");
  await model.setAvailability("n1", "active");
  await model.run(70, 1_000);
  expect(model.tasks("s")[0]).toEqual(old);
  expect(model.wanted("s")).toEqual(["1:running@1"]);
});

test("an update during the wait replaces the successor", async () => {
  const model = await draining({}, () => "preparing");
  await model.changeService("s", (spec) => ({
    ...spec,
    TaskTemplate: { ContainerSpec: { Image: "web:2" } },
  }));
  await model.run(10, 1_000);
  expect(running(model)).toEqual(["n1"]);
  model.fate = () => undefined;
  await model.run(15, 1_000);
  expect(model.wanted("s")).toEqual(["1:running@2"]);
  expect(model.service("s").updateStatus?.state).toBe("completed");
});
