import { expect, onTestFinished, test } from "vitest";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { ModelCluster } from "../../test/lib/model-cluster.ts";
import { explainName } from "../features/plan/why.ts";
import { SchedulerLoop } from "../scheduler/scheduler-loop.ts";
import { inPlaceWarnings } from "./slot-successor.ts";

const ORDER = { Order: "start-first", Parallelism: 1, Monitor: 1e9 } as const;
const SPEC: ServiceSpec = {
  Name: "web",
  TaskTemplate: { ContainerSpec: { Image: "web:1" } },
  Mode: { Replicated: { Replicas: 2 } },
  EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 80, PublishMode: "host" }] },
  UpdateConfig: { ...ORDER, FailureAction: "rollback" },
  RollbackConfig: ORDER,
};
const GLOBAL: ServiceSpec = { ...SPEC, Mode: { Global: {} } };

/** With the real scheduler. The update to `web:2` has begun. */
async function updating(spec: ServiceSpec, nodes = 2): Promise<ModelCluster> {
  const model = new ModelCluster();
  model.schedules = false;
  for (let n = 1; n <= nodes; n++) await model.addNode(`n${n}`);
  await model.start();
  const end = new AbortController();
  onTestFinished(() => end.abort());
  new SchedulerLoop({ store: model.store, clock: model.clock, logger: silentLogger }).start(
    end.signal,
  );
  await model.createService("s", spec);
  await model.run(8);
  await model.changeService("s", (one) => ({
    ...one,
    TaskTemplate: { ContainerSpec: { Image: "web:2" } },
  }));
  return model;
}

const running = (model: ModelCluster) =>
  model.tasks("s").filter(({ status }) => ["starting", "running"].includes(status.state));

/** Returns the fewest tasks that ran at once. */
async function finish(model: ModelCluster, failsOver = false): Promise<number> {
  let fewest = Number.POSITIVE_INFINITY;
  for (let step = 0; step < 80; step++) {
    if (failsOver) await model.failOver();
    await model.step(failsOver ? 2_000 : 100);
    const nodes = running(model).map(({ nodeId }) => nodeId);
    expect(new Set(nodes).size, "one task a node").toBe(nodes.length);
    fewest = Math.min(fewest, nodes.length);
  }
  return fewest;
}

test.each([
  ["replicated", SPEC, false],
  ["global", GLOBAL, false],
  ["replicated, under changing leaders,", SPEC, true],
])("a %s service is updated in place, one task at a time", async (_, spec, failsOver) => {
  const model = await updating(spec);
  expect(await finish(model, failsOver)).toBe(1);
  expect(running(model).map(({ specVersion }) => specVersion)).toEqual([2, 2]);
  expect(model.service("s").updateStatus?.state).toBe("completed");
});

test("with one free node, every task starts first", async () => {
  const model = await updating(SPEC, 3);
  expect(await finish(model)).toBe(2);
  expect(model.service("s").updateStatus?.state).toBe("completed");
});

test.each([SPEC, GLOBAL])("a task that can't be prepared ends no old one", async (spec) => {
  const model = await updating(spec);
  const before = running(model);
  model.fate = (task) => (task.specVersion === 2 ? "rejected" : undefined);
  await finish(model);
  expect(running(model)).toEqual(before);
  expect(model.service("s").updateStatus?.state).toBe("rollback_completed");
});

test("a jump of the clock does not shorten a new task's wait for a node", async () => {
  const model = await updating(SPEC);
  await finish(model);
  await model.changeService("s", (one) => ({
    ...one,
    TaskTemplate: { ...one.TaskTemplate, Placement: { Constraints: ["node.labels.a==b"] } },
  }));
  await model.run(2, 1_000);
  model.clock.set(3_600_000);
  await model.setAvailability("n2", "pause");
  await model.run(19, 1_000);
  expect(model.service("s").updateStatus?.state).toBe("updating");
  await model.run(10, 1_000);
  expect(model.service("s").updateStatus?.state).toBe("rollback_completed");
});

test("a rollback takes the place back", async () => {
  const model = await updating(SPEC);
  // The second slot's task fails once it has started.
  model.fate = ({ specVersion, slot, status }) =>
    specVersion === 2 && slot === 2 && status.state === "starting" ? "failed" : undefined;
  await finish(model);
  expect(running(model).map(({ specVersion }) => specVersion)).toEqual([3, 3]);
  expect(model.service("s").updateStatus?.state).toBe("rollback_completed");
});

test("`skep why` names the order while the new task is prepared", async () => {
  const model = await updating(SPEC);
  model.fate = (task) => (task.specVersion === 2 ? "preparing" : undefined);
  await model.run(5, 60_000);
  expect(running(model)).toHaveLength(2);
  const { Waiting } = model.store.view((tx) => explainName(tx, "web", model.clock.now()));
  expect(Waiting[0]?.Reason).toContain("start-first runs as stop-first");
});

test.each<[ServiceSpec, readonly string[]]>([
  [
    GLOBAL,
    ["web: start-first runs as stop-first, because two tasks can't share host-mode port 80"],
  ],
  [
    { ...SPEC, EndpointSpec: {}, TaskTemplate: { Placement: { MaxReplicas: 1 } } },
    [
      "web: start-first runs as stop-first where no other node is free, because a node takes at most 1 of its tasks",
    ],
  ],
  [{ ...SPEC, EndpointSpec: { Ports: [{ TargetPort: 80, PublishMode: "host" }] } }, []],
  [{ ...SPEC, UpdateConfig: {}, RollbackConfig: {} }, []],
])("a spec that may need it gets a warning: %#", (spec, warnings) => {
  expect(inPlaceWarnings(spec)).toEqual(warnings);
});
