import { expect, test } from "vitest";
import { PARALLELISM_LABEL } from "../../shared/domain/specs/joint-start.ts";
import { ModelCluster } from "../../test/lib/model-cluster.ts";

const MB = 2 ** 20;
const CHECK = { Test: ["CMD", "true"] };
const isNew = ({ specVersion }) => specVersion > 1;

/** Each task uses 100 MB. The update has begun when this returns. */
async function updating({
  Replicas = 3,
  free = { a: 4_000, b: 4_000 },
  usedMb = 100,
  services = ["web"],
  Labels = { [PARALLELISM_LABEL]: "auto" },
  rules = {},
  task = {},
  container = {},
} = {}) {
  const model = new ModelCluster();
  model.usage = {
    ofService: () => (usedMb ? [{ memoryBytes: MB }, { memoryBytes: usedMb * MB }] : []),
    freeBytesOn: (id) => free[id] && free[id] * MB,
  };
  for (const id of ["a", "b"]) await model.addNode(id);
  await model.start();
  const specOf = (Name, Image) => ({
    Name,
    Labels,
    Mode: { Replicated: { Replicas } },
    UpdateConfig: { Parallelism: 1, Order: "start-first", ...rules },
    TaskTemplate: { ContainerSpec: { Image, Healthcheck: CHECK, ...container }, ...task },
  });
  for (const name of services) await model.createService(name, specOf(name, "web:1"));
  await model.run(6);
  for (const name of services) await model.changeService(name, () => specOf(name, "web:2"));
  return model;
}

const serving = (model) =>
  model
    .tasks("web")
    .filter((one) => one.status.state === "running" && one.desiredState === "running");

test.each([
  [3, "three replicas", {}],
  [2, "two replicas", { Replicas: 2 }],
  [4, "twenty replicas", { Replicas: 20 }],
  [3, "room for three on the fullest node", { Replicas: 20, free: { a: 4_000, b: 700 } }],
  [1, "room for none", { free: { a: 4_000, b: 100 } }],
  [
    3,
    "a full node that is excluded",
    { free: { a: 4_000, b: 1 }, task: { Placement: { Constraints: ["node.id!=b"] } } },
  ],
  [
    2,
    "another service that needs the room",
    { Replicas: 9, free: { a: 800, b: 800 }, services: ["api", "web"] },
  ],
  [1, "a node without a measurement", { free: { a: 4_000 } }],
  [1, "tasks without a measurement", { usedMb: 0 }],
  [1, "no label", { Labels: {} }],
  [1, "stop-first", { rules: { Order: "stop-first" } }],
  [1, "a delay", { rules: { Delay: 1e9 } }],
  [3, "a parallelism of 3", { rules: { Parallelism: 3 } }],
  [
    1,
    "a canary",
    { Replicas: 9, Labels: { [PARALLELISM_LABEL]: "auto", "skep.update.canary": "3" } },
  ],
  [1, "no health check", { container: { Healthcheck: { Test: ["NONE"] } } }],
  [
    1,
    "a writable folder",
    { container: { Mounts: [{ Type: "bind", Source: "/a", Target: "/a" }] } },
  ],
  [1, "a reservation", { task: { Resources: { Reservations: { MemoryBytes: MB } } } }],
  [1, "a limit for each node", { task: { Placement: { MaxReplicas: 2 } } }],
])("starts %d at once with %s", async (count, _what, options) => {
  expect((await updating(options)).tasks("web").filter(isNew)).toHaveLength(count);
});

test.each([0, 2, 5, 7])("keeps all replicas serving, with an election at step %d", async (step) => {
  const model = await updating({ Replicas: 6 });
  for (let at = 0; at < 140; at++) {
    if (at === step) await model.failOver();
    await model.step();
    expect(new Set(serving(model).map(({ slot }) => slot)).size).toBe(6);
  }
  expect(serving(model).every(isNew)).toBe(true);
  expect(model.service("web").updateStatus.state).toBe("completed");
});

test.each([
  ["fails", "failed", "pause"],
  ["fails", "failed", "rollback"],
  ["is rejected", "rejected", "pause"],
  ["never gets healthy", "starting", "pause"],
])("stops no old task for a version that %s (%s, %s)", async (_what, fate, FailureAction) => {
  const model = await updating({ rules: { FailureAction } });
  const before = serving(model).map(({ id }) => id);
  model.fate = ({ specVersion, status }) =>
    specVersion === 2 && status.state === "starting" ? fate : undefined;
  await model.run(100, 500);
  expect(serving(model).map(({ id }) => id)).toEqual(before);
});

const crashes = [3, 5, 9].flatMap((replicas) => [0, 5, 20, 45].map((life) => [replicas, life]));

test.each([...crashes, [3, 20, 8], [5, 20, 14]])(
  "of %d replicas, one serves throughout if the version crashes after %d steps",
  async (Replicas, life, electionAt) => {
    const model = await updating({ Replicas });
    const ages = new Map();
    model.fate = (task) => {
      if (!isNew(task) || task.status.state !== "running") return undefined;
      ages.set(task.id, (ages.get(task.id) ?? 0) + 1);
      return ages.get(task.id) > life ? "failed" : undefined;
    };
    for (let at = 0; at < (electionAt === undefined ? 200 : 50); at++) {
      if (at === electionAt) await model.failOver();
      await model.step();
      expect(serving(model).some((one) => !isNew(one))).toBe(true);
    }
  },
);

test("stops the reserve after one watch, which is also the update's, despite a short timeout", async () => {
  const Labels = { [PARALLELISM_LABEL]: "auto", "skep.update.timeout": "25s" };
  const model = await updating({ Labels, rules: { Monitor: 60e9 } });
  await model.run(10);
  await model.run(58, 1_000);
  expect(serving(model).filter((one) => !isNew(one))).toHaveLength(1);
  await model.run(3, 1_000);
  expect(serving(model).every(isNew)).toBe(true);
  expect(model.service("web").updateStatus.state).toBe("completed");
});
