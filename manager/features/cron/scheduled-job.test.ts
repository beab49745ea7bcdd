import { expect, test } from "vitest";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { ModelCluster } from "../../../test/lib/model-cluster.ts";

const TICK_STEPS = 100;

/** A job that is due every ten seconds, which are a hundred steps. Half of the first have passed. */
async function scheduled(more: ServiceSpec = {}, nodes = 2): Promise<ModelCluster> {
  const model = new ModelCluster();
  for (let i = 1; i <= nodes; i++) await model.addNode(`n${i}`);
  await model.store.update((tx) => tx.raiseLevel());
  await model.start();
  await model.createService("j", {
    Name: "job",
    Mode: { ReplicatedJob: { MaxConcurrent: 2 } },
    TaskTemplate: { RestartPolicy: { Delay: 0 } },
    ...more,
    Labels: { "skep.cron": "*/10 * * * * *", ...more.Labels },
  });
  await model.run(TICK_STEPS / 2);
  return model;
}

const resultsOf = (model: ModelCluster) =>
  model.service("j").schedule?.runs.map(({ result }) => result);

test("runs at each tick, not when it is created or changed", async () => {
  const model = await scheduled();
  expect(model.tasks("j")).toEqual([]);
  await model.run(TICK_STEPS);
  expect(resultsOf(model)).toEqual(["complete"]);
  await model.changeService("j", (spec) => ({ ...spec, Networks: [] }));
  expect(resultsOf(model)).toEqual(["complete"]);
  await model.run(TICK_STEPS);
  expect(resultsOf(model)).toEqual(["complete", "complete"]);
  expect(model.tasks("j").map((task) => [task.slot, task.jobIteration, task.specVersion])).toEqual([
    [0, 0, 1],
    [0, 1, 2],
    [1, 0, 1],
    [1, 1, 2],
  ]);
});

test("new leaders start no run twice and lose none", async () => {
  const model = await scheduled();
  for (let i = 0; i < 30; i++) {
    await model.run(TICK_STEPS / 10);
    await model.failOver();
  }
  expect(resultsOf(model)).toEqual(["complete", "complete", "complete"]);
});

test("keeps the tasks of the last five runs", async () => {
  const model = await scheduled();
  await model.run(8 * TICK_STEPS);
  const iterations = model.tasks("j").map((task) => task.jobIteration);
  expect(iterations).toEqual([3, 4, 5, 6, 7, 3, 4, 5, 6, 7]);
});

test("fails after three restarts, unless the restart policy says otherwise", async () => {
  const model = await scheduled();
  model.fate = (task) =>
    task.status.state === "running" && task.slot === 1 ? "failed" : undefined;
  await model.run(TICK_STEPS);
  expect(resultsOf(model)).toEqual(["failed"]);
  expect(model.tasks("j").map((task) => task.slot)).toEqual([0, 1, 1, 1, 1]);
});

test("a replaced run has stopped before the next one starts", async () => {
  const model = await scheduled({ Labels: { "skep.cron.overlap": "replace" } });
  let most = 0;
  model.fate = () => {
    const tasks = model.tasks("j").filter(({ status }) => status.state === "running");
    most = Math.max(most, tasks.length);
    return "running";
  };
  await model.run(3 * TICK_STEPS);
  expect(resultsOf(model)).toEqual(["replaced", "replaced", "running"]);
  expect(most).toBe(2);
});

test("a run that exceeds its time limit is stopped, and the next one starts", async () => {
  const model = await scheduled({ Labels: { "skep.cron.timeout": "13s" } });
  const running = () => model.tasks("j").filter(({ status }) => status.state === "running");
  model.fate = () => "running";
  await model.run(1.7 * TICK_STEPS);
  expect([resultsOf(model), running().length]).toEqual([["running", "skipped"], 2]);
  await model.failOver();
  await model.run(0.5 * TICK_STEPS);
  expect([resultsOf(model), running().length]).toEqual([["timed-out", "skipped"], 0]);
  expect(model.tasks("j")).toHaveLength(2);
  model.fate = () => undefined;
  await model.run(TICK_STEPS);
  expect(resultsOf(model)).toEqual(["timed-out", "skipped", "complete"]);
});

test("a time limit holds for the run that is in progress when it is set", async () => {
  const model = await scheduled();
  model.fate = () => "running";
  await model.run(TICK_STEPS);
  const limit = { "skep.cron.timeout": "2s" };
  await model.changeService("j", (spec) => ({ ...spec, Labels: { ...spec.Labels, ...limit } }));
  await model.run(10);
  expect(resultsOf(model)).toEqual(["timed-out"]);
  expect(model.tasks("j").map(({ status }) => status.state)).toEqual(["shutdown", "shutdown"]);
});

test("a global job runs on every node, and its run is lost with one of them", async () => {
  const model = await scheduled({ Mode: { GlobalJob: {} } });
  await model.run(TICK_STEPS);
  expect(model.tasks("j").map((task) => task.nodeId)).toEqual(["n1", "n2"]);
  model.fate = (task) => (task.nodeId === "n2" ? "running" : undefined);
  await model.run(TICK_STEPS);
  expect(resultsOf(model)).toEqual(["complete", "running"]);
  await model.nodeGoesDown("n2");
  await model.run(2 * TICK_STEPS);
  expect(resultsOf(model)).toEqual(["complete", "lost", "skipped", "complete"]);
});

test("a job that gets a schedule finishes its run first", async () => {
  const model = await scheduled({ Labels: {} });
  const unscheduled = { Labels: {} };
  await model.changeService("j", (spec) => ({ ...spec, ...unscheduled }));
  expect(model.service("j").schedule).toBeUndefined();
  expect(model.wanted("j")).toHaveLength(2);
  await model.changeService("j", (spec) => ({ ...spec, Labels: { "skep.cron": "@yearly" } }));
  expect(resultsOf(model)).toEqual(["running"]);
  await model.run(10);
  expect(resultsOf(model)).toEqual(["complete"]);
});

test("a lost schedule is made again, and starts nothing", async () => {
  const model = await scheduled();
  await model.store.update((tx) => {
    const { schedule, ...service } = model.service("j");
    tx.update("service", service);
  });
  await model.run(10);
  expect([resultsOf(model), model.tasks("j")]).toEqual([[], []]);
  await model.run(TICK_STEPS);
  expect(resultsOf(model)).toEqual(["complete"]);
});
