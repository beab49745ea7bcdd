/** Time that the leader's clock skips or repeats counts for no deadline of an update. */
import { describe, expect, test } from "vitest";
import { ModelCluster } from "../../test/lib/model-cluster.ts";

const MINUTE_MS = 60_000;
const MINUTE = 60e9;

/** The update of two replicas to `web:2` has run for 10 s. */
async function updating({ Labels = {}, ...config }, fate = () => undefined) {
  const model = new ModelCluster();
  await model.addNode("n1");
  await model.start();
  const TaskTemplate = { ContainerSpec: { Image: "web:1" } };
  const UpdateConfig = { Parallelism: 1, FailureAction: "pause", ...config };
  const Mode = { Replicated: { Replicas: 2 } };
  await model.createService("s", { Name: "web", Labels, Mode, TaskTemplate, UpdateConfig });
  await model.run(8);
  model.fate = fate;
  await model.changeService("s", (spec) => ({
    ...spec,
    TaskTemplate: { ContainerSpec: { Image: "web:2" } },
  }));
  await model.run(40, 250);
  return model;
}

const stateOf = (model) => model.service("s").updateStatus?.state;
const newTasks = (model) => model.tasks("s").filter(({ specVersion }) => specVersion === 2);
const pulling = ({ specVersion }) => (specVersion === 2 ? "preparing" : undefined);
const TIMEOUT = { Labels: { "skep.update.timeout": "2m" } };

describe.each([
  ["far ahead", 60 * MINUTE_MS],
  ["just past the deadline", 2 * MINUTE_MS],
  ["almost to the deadline", 100_000],
  ["back", -60 * MINUTE_MS],
])("after the clock jumps %s", (_where, byMs) => {
  /** Expects that `read` changes to `after` at two minutes after the jump, and no sooner. */
  async function expectWait(model, read, after) {
    const before = read(model);
    model.clock.set(byMs);
    await model.run(11, 10_000);
    expect(read(model)).toEqual(before);
    await model.run(20, 1_000);
    expect(read(model)).toEqual(after);
  }

  test("skep.update.timeout begins again", async () => {
    await expectWait(await updating(TIMEOUT, pulling), stateOf, "paused");
  });

  test("the last tasks are monitored for the whole time", async () => {
    await expectWait(await updating({ Monitor: 2 * MINUTE }), stateOf, "completed");
  });

  test("a failure within the monitor's time still counts", async () => {
    const model = await updating({ Monitor: 2 * MINUTE });
    model.clock.set(byMs);
    await model.run(3, 10_000);
    model.fate = () => "failed";
    await model.run(2);
    expect(stateOf(model)).toBe("paused");
  });

  test("the next slot waits for the whole delay", async () => {
    await expectWait(await updating({ Delay: 2 * MINUTE }), (model) => newTasks(model).length, 2);
  });

  test("a canary has to be healthy for its whole time", async () => {
    const Labels = { "skep.update.canary": "1", "skep.update.canary.wait": "2m" };
    await expectWait(await updating({ Labels }), (model) => newTasks(model).length, 2);
  });
});

test("skep.update.timeout leaves a new leader the time to hear of its tasks", async () => {
  const model = await updating(TIMEOUT, pulling);
  model.clock.set(60 * MINUTE_MS);
  await model.failOver();
  await model.run(18, 1_000);
  expect(stateOf(model)).toBe("updating");
  await model.run(4, 1_000);
  expect(stateOf(model)).toBe("paused");
});

test("skep.update.timeout ends on time while the clock is left alone", async () => {
  const model = await updating(TIMEOUT, pulling);
  await model.run(10, 10_000);
  expect(stateOf(model)).toBe("updating");
  await model.run(11, 1_000);
  expect(stateOf(model)).toBe("paused");
});
