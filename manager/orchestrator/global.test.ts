import { expect, test } from "vitest";
import { ModelCluster } from "../../test/lib/model-cluster.ts";

test("a mistyped constraint stops no task that an earlier update has not reached", async () => {
  const model = new ModelCluster();
  const set = (Image, Constraints = []) =>
    model.changeService("s", (spec) => ({
      ...spec,
      TaskTemplate: { ContainerSpec: { Image }, Placement: { Constraints } },
    }));
  await model.addNode("n1");
  await model.start();
  const TaskTemplate = { ContainerSpec: { Image: "web:1" } };
  await model.createService("s", { Name: "s", Mode: { Global: {} }, TaskTemplate });
  await model.run(8);
  model.fate = ({ specVersion, status: { state } }) => (specVersion === 1 ? state : "preparing");
  await set("web:2");
  await model.run(8);
  await set("web:1", ["node.labels.disk==sdd"]);
  await model.run(8);
  expect(model.tasks("s")[0]).toMatchObject({ specVersion: 1, desiredState: "running" });
});
