/** What follows a task whose container was removed before its node saw the exit code. */
import { expect, test } from "vitest";
import { INTERRUPTED } from "../../shared/domain/tasks/interrupted.ts";
import { ModelCluster } from "../../test/lib/model-cluster.ts";
import { failedForGood, meetsNow } from "../features/start-order/present-spec.ts";

const NO_CONTAINER = "No such container";
const TaskTemplate = { ContainerSpec: { Image: "app:1" } };
const ON_FAILURE = {
  TaskTemplate: { ...TaskTemplate, RestartPolicy: { Condition: "on-failure" } },
};
const ContainerSpec = { Image: "app:1", Healthcheck: { Test: ["CMD", "true"] } };
const CHECKED = { TaskTemplate: { ...ON_FAILURE.TaskTemplate, ContainerSpec } };
const JOB = { Mode: { ReplicatedJob: {} } };

async function interrupted(spec, { err = NO_CONTAINER, isAwaited = false } = {}) {
  const model = new ModelCluster();
  await model.addNode("n1");
  await model.start();
  model.fate = ({ status }) => (status.state === "running" ? "running" : undefined);
  await model.createService("s", { Name: "migrate", TaskTemplate, ...spec });
  const Labels = { "skep.after": "migrate:completed" };
  if (isAwaited) await model.createService("app", { Name: "app", Labels, TaskTemplate });
  await model.run(8);
  const [task] = model.tasks("s");
  const status = { ...task.status, state: "failed", message: INTERRUPTED, err };
  await model.store.update((tx) => tx.update("task", { ...task, status }));
  await model.run(10, 2_000);
  await model.failOver();
  await model.run(10, 2_000);
  return model;
}

const statesOf = (model) => model.tasks("s").map(({ status }) => status.state);

test.each([
  ["a job", JOB, false],
  ["a job with a health check", { ...JOB, ...CHECKED }, false],
  ["a global job", { Mode: { GlobalJob: {} } }, false],
  ["a command", ON_FAILURE, false],
  ["a global command", { ...ON_FAILURE, Mode: { Global: {} } }, false],
  ["an awaited command with a health check", CHECKED, true],
])("%s does not run again, and has not completed", async (_, spec, isAwaited) => {
  const model = await interrupted(spec, { isAwaited });
  expect(statesOf(model)).toEqual(["failed"]);
  model.store.view((tx) => {
    expect(meetsNow(tx, model.service("s"), "completed")).toBe(false);
    expect(failedForGood(tx, model.service("s"))).toBeDefined();
  });
  await model.changeService("s", (one) => ({
    ...one,
    TaskTemplate: { ...one.TaskTemplate, ForceUpdate: 1 },
  }));
  await model.run(10, 2_000);
  expect(statesOf(model)).toContain("running");
});

test.each([
  ["a service that always restarts", {}, NO_CONTAINER],
  ["a server that restarts on failure", CHECKED, NO_CONTAINER],
  ["a job that a power cut has ended", JOB, "task: non-zero exit (255)"],
])("%s gets another task", async (_, spec, err) => {
  expect(statesOf(await interrupted(spec, { err }))).toEqual(["failed", "running"]);
});
