import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../shared/util/logger.ts";
import { ModelCluster } from "../../test/lib/model-cluster.ts";
import { SchedulerLoop } from "../scheduler/scheduler-loop.ts";

/** One replica a node, with the real scheduler. The node of one is off, and `web:2` is deployed. */
async function deployed(replicas, more = {}, { nodes = replicas, lost = 1 } = {}) {
  const model = new ModelCluster();
  model.schedules = false;
  const FromLabels = more.Labels?.["skep.lb.serve"] && { Check: { Cmd: ["ok"] } };
  if (FromLabels) model.passes = ({ slot }) => slot === replicas;
  for (let n = 1; n <= nodes; n++) await model.addNode(`n${n}`);
  await model.start();
  const end = new AbortController();
  onTestFinished(() => end.abort());
  const { store, clock } = model;
  new SchedulerLoop({ store, clock, logger: silentLogger }).start(end.signal);
  const template = (Image) => ({
    ContainerSpec: { Image, FromLabels },
    Placement: { MaxReplicas: 1 },
  });
  const Mode = { Replicated: { Replicas: replicas } };
  await model.createService("s", { Name: "web", TaskTemplate: template("web:1"), Mode, ...more });
  await model.run(8);
  const off = model.tasks("s")[lost - 1].nodeId;
  await model.nodeGoesDown(off);
  await model.run(30, 1_000);
  await model.changeService("s", (spec) => ({ ...spec, TaskTemplate: template("web:2") }));
  const serving = () =>
    model
      .tasks("s")
      .filter(({ status, nodeId }) => status.state === "running" && nodeId !== off)
      .map(({ specVersion }) => specVersion);
  /** Returns the fewest tasks that served at once. */
  const finish = async (failsOver = false) => {
    let fewest = replicas;
    for (let step = 0; step < 60; step++) {
      if (failsOver) await model.failOver();
      await model.step(1_000);
      fewest = Math.min(fewest, serving().length);
    }
    return fewest;
  };
  return { model, off, serving, finish };
}

test.each([
  ["stop-first", false],
  ["start-first", false],
  ["stop-first", true],
])("a %s update passes a replica without a node (new leaders: %s)", async (Order, failsOver) => {
  const { model, off, serving, finish } = await deployed(3, {
    UpdateConfig: { Order, Parallelism: 1 },
  });
  expect(await finish(failsOver)).toBe(1);
  expect(serving()).toEqual([2, 2]);
  expect(model.service("s").updateStatus?.state).toBe("updating");
  await model.nodeReturns(off);
  await finish();
  expect(model.wanted("s")).toEqual(["1:running@2", "2:running@2", "3:running@2"]);
  expect(model.service("s").updateStatus?.state).toBe("completed");
});

test("an update passes a replica that may not fail over", async () => {
  const { serving, finish } = await deployed(
    3,
    { Labels: { "skep.failover": "never" } },
    { nodes: 4 },
  );
  expect(await finish()).toBe(1);
  expect(serving()).toEqual([2, 2]);
});

test("a worker that is gained this way does not stop the remaining replicas together", async () => {
  const { serving, finish } = await deployed(3, { UpdateConfig: { Parallelism: 2 } });
  expect(await finish()).toBe(1);
  expect(serving()).toEqual([2, 2]);
});

test.each([
  ["stop-first", 1],
  ["stop-first", 2],
  ["start-first", 1],
])("the last serving task of a %s service stays until replica %i runs", async (Order, lost) => {
  const { model, off, serving, finish } = await deployed(
    2,
    { UpdateConfig: { Order, Parallelism: 1 } },
    { lost },
  );
  await finish();
  expect(serving()).toEqual([1]);
  await model.nodeReturns(off);
  await finish();
  expect(model.wanted("s")).toEqual(["1:running@2", "2:running@2"]);
});

test("where one task serves, the others wait for the replica without a node", async () => {
  const Labels = { "skep.lb.serve": "one", "skep.lb.check": '["ok"]' };
  const { serving, finish } = await deployed(3, { Labels });
  expect(await finish()).toBe(2);
  expect(serving()).toEqual([1, 1]);
});

test("a version that crashes stops the update at the first replica that has a node", async () => {
  const { model, serving, finish } = await deployed(4);
  model.fate = (task) =>
    task.specVersion === 2 && task.status.state === "starting" ? "failed" : undefined;
  await finish();
  expect(serving().filter((version) => version === 1).length).toBeGreaterThanOrEqual(2);
  expect(model.service("s").updateStatus?.state).toBe("paused");
});

test("the canary is a replica that has a node", async () => {
  const { model, serving, finish } = await deployed(3, { Labels: { "skep.update.canary": "1" } });
  await finish();
  expect(serving()).toEqual([2, 1]);
  expect(model.service("s").canary?.phase).toBe("waiting");
});

test("the last serving task is no canary", async () => {
  const Labels = { "skep.update.canary": "1" };
  const { serving, finish } = await deployed(2, { Labels }, { lost: 2 });
  await finish();
  expect(serving()).toEqual([1]);
});
