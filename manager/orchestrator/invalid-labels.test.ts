/** Version 0.1.0 stored `skep.*` labels with any value. Those that are invalid today do nothing. */
import { expect, test } from "vitest";
import type { Labels, ServiceSpec } from "../../shared/domain/spec.ts";
import { ModelCluster } from "../../test/lib/model-cluster.ts";

async function running(Labels: Labels, more: ServiceSpec): Promise<ModelCluster> {
  const model = new ModelCluster();
  await model.start();
  await model.addNode("n1");
  await model.createService("s", { Name: "s", Labels, ...more });
  await model.run(10);
  return model;
}

const toImage = (Image: string) => (spec: ServiceSpec) => ({
  ...spec,
  TaskTemplate: { ContainerSpec: { Image } },
});

const TWO: ServiceSpec = {
  Mode: { Replicated: { Replicas: 2 } },
  UpdateConfig: { Monitor: 1e8, FailureAction: "rollback" },
};

const ON_SERVICES: readonly Labels[] = [
  { "skep.update.canary": "junk" },
  { "skep.update.canary": "0" },
  { "skep.update.timeout": "1ms" },
  { "skep.cron": "@daily" },
  { "skep.failover": "junk", "skep.volume": "x", "skep.after": "junk" },
];

test.each(ON_SERVICES)("an update reaches all tasks of a service with %j", async (labels) => {
  const model = await running(labels, TWO);
  await model.changeService("s", toImage("app:2"));
  await model.run(60);
  expect(model.wanted("s")).toEqual(["1:running@2", "2:running@2"]);
  expect(model.service("s").updateStatus?.state).toBe("completed");
});

test.each(ON_SERVICES)("a failed update rolls back a service with %j", async (labels) => {
  const model = await running(labels, TWO);
  model.fate = ({ specVersion }) => (specVersion === 2 ? "failed" : undefined);
  await model.changeService("s", toImage("app:2"));
  await model.run(200);
  expect(model.service("s").updateStatus?.state).toBe("rollback_completed");
});

test.each<Labels>([{ "skep.cron": "junk" }, { "skep.cron": "" }, { "skep.update.canary": "1" }])(
  "a job with %j runs at each update",
  async (labels) => {
    const model = await running(labels, { Mode: { ReplicatedJob: {} } });
    expect(model.wanted("s")).toEqual(["n1:complete@1"]);
    await model.changeService("s", toImage("app:2"));
    await model.run(10);
    expect(model.wanted("s")).toEqual(["n1:complete@2"]);
  },
);
