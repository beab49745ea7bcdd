/** Slow ends of old tasks, and the beginnings of jobs, with the real loops on virtual time. */
import { describe, expect, test } from "vitest";
import { on, ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";

const SECOND_NS = 1e9;
const never = () => new Promise(() => {});
const verdictOf = (cluster) => cluster.manager().verdicts()[0];

describe("a stop within a long grace period", () => {
  async function stoppingFor(seconds: number) {
    const cluster = await ProblemCluster.withManagers();
    const Resources = { Reservations: { NanoCPUs: 3e9 } };
    const ContainerSpec = { Image: "app", StopGracePeriod: 200 * SECOND_NS };
    await cluster.addNode("e", { nanoCpus: 4e9 });
    cluster.machine("e").stopMs = seconds * 1_000;
    await cluster.add("web", on("e", { TaskTemplate: { ContainerSpec, Resources } }));
    return cluster;
  }

  test("is no problem when a second update replaces the task that waits for it", async () => {
    const cluster = await stoppingFor(150);
    await cluster.restart("web");
    await cluster.run(5);
    await cluster.restart("web");
    await cluster.run(135);
    expect(verdictOf(cluster).reason).toBe("its last task still stops on host-e");
    await cluster.run(30);
    expect([cluster.news, verdictOf(cluster).state]).toEqual([[], "well"]);
  });

  test("is no problem for a new replica that needs its room", async () => {
    const cluster = await stoppingFor(150);
    await cluster.scale("web", 0);
    await cluster.run(2);
    await cluster.scale("web", 1);
    await cluster.run(140);
    expect(cluster.reasonOf("web")).toContain("insufficient resources");
    await cluster.run(30);
    expect([cluster.news, verdictOf(cluster).state]).toEqual([[], "well"]);
  });

  test("is a problem two minutes after that period", async () => {
    const cluster = await stoppingFor(1_000);
    await cluster.scale("web", 0);
    await cluster.run(2);
    await cluster.scale("web", 1);
    await cluster.run(330);
    expect(cluster.news).toEqual(["+ web makes no progress with its start"]);
  });
});

test("a replacement without room is a problem, although it is held for its dependencies", async () => {
  const cluster = await ProblemCluster.withManagers();
  await cluster.addNode("e", { nanoCpus: 4e9 });
  await cluster.add("db", on("a"));
  const Placement = { Constraints: ["a", "b", "c", "d"].map((id) => `node.id!=${id}`) };
  const TaskTemplate = { Placement, Resources: { Reservations: { NanoCPUs: 3e9 } } };
  await cluster.add("web", on("e", { Labels: { "skep.after": "db:started" }, TaskTemplate }));
  await cluster.addNode("f", { nanoCpus: 1e9 });
  await cluster.setAvailability("e", "drain");
  await cluster.run(60);
  expect(cluster.reasonOf("web")).toContain("insufficient resources");
  expect(cluster.problems()).toMatchObject([{ kind: "waiting-tasks" }]);
});

describe("a job has not ended", () => {
  test("before it has a task on any node", async () => {
    const cluster = await ProblemCluster.withManagers();
    await cluster.create("job", on("d", { Mode: { GlobalJob: {} } }));
    expect(verdictOf(cluster)).toMatchObject({ state: "starting", wanted: 1 });
  });

  test("when a node is back whose drain has stopped its task", async () => {
    const cluster = await ProblemCluster.withManagers();
    await cluster.add("job", on("d", { Mode: { GlobalJob: {} } }));
    await cluster.setAvailability("d", "drain");
    await cluster.run(5);
    await cluster.setAvailability("d", "active");
    expect(verdictOf(cluster)).toMatchObject({ state: "starting", wanted: 1 });
  });

  test("because its earlier run has", async () => {
    const cluster = await ProblemCluster.withManagers();
    await cluster.add("job", on("d", { Mode: { ReplicatedJob: {} } }));
    cluster.machine("d").endAll(0);
    await cluster.run(3);
    expect(verdictOf(cluster)).toMatchObject({ state: "ended", isOk: true });
    await cluster.restart("job");
    expect(verdictOf(cluster)).toMatchObject({ state: "starting", isOk: false });
  });
});

test.each([5, 600])(
  "a wait for the end of a server with a delay of %i s is a problem",
  async (s) => {
    const cluster = await ProblemCluster.withManagers();
    await cluster.add("db", on("d", { TaskTemplate: { RestartPolicy: { Delay: s * SECOND_NS } } }));
    await cluster.createAfter("web", "db", "completed");
    await cluster.run(130);
    expect(cluster.problems()).toMatchObject([{ cause: "It waits for db: completed." }]);
  },
);

test("a job's earlier run does not stand in for one that can't start", async () => {
  const cluster = await ProblemCluster.withManagers();
  await cluster.add("job", on("d", { Mode: { ReplicatedJob: {} } }));
  cluster.machine("d").prepare = never;
  await cluster.restart("job");
  await cluster.run(10);
  expect(verdictOf(cluster)).toMatchObject({ state: "starting", isOk: false });
});

test("a task on a paused node does not stand in for one that another node lacks", async () => {
  const cluster = await ProblemCluster.withManagers();
  await cluster.setAvailability("a", "drain");
  const TaskTemplate = { ContainerSpec: { Image: "app" } };
  await cluster.create("web", { Mode: { Global: {} }, TaskTemplate });
  await cluster.run(5);
  await cluster.setAvailability("d", "pause");
  await cluster.setAvailability("a", "active");
  expect(verdictOf(cluster)).toMatchObject({ state: "starting", ready: 3, wanted: 4 });
});

test("the update of a global service passes over a node that is paused meanwhile", async () => {
  const cluster = await ProblemCluster.withManagers();
  const UpdateConfig = { Parallelism: 1, Delay: 10 * SECOND_NS };
  const TaskTemplate = { ContainerSpec: { Image: "app" } };
  await cluster.create("web", { Mode: { Global: {} }, TaskTemplate, UpdateConfig });
  await cluster.run(5);
  await cluster.restart("web");
  await cluster.run(2);
  await cluster.setAvailability("d", "pause");
  await cluster.run(70);
  expect([cluster.news, verdictOf(cluster).state]).toEqual([[], "well"]);
});

test("a global update passes over a node that is paused while its old task stops", async () => {
  const cluster = await ProblemCluster.withManagers();
  await cluster.addNode("e", { nanoCpus: 4e9 });
  cluster.machine("e").stopMs = 60_000;
  const ContainerSpec = { Image: "app", StopGracePeriod: 200 * SECOND_NS };
  const TaskTemplate = { ContainerSpec, Resources: { Reservations: { NanoCPUs: 3e9 } } };
  await cluster.create("web", on("e", { Mode: { Global: {} }, TaskTemplate }));
  await cluster.run(5);
  // The second update's task waits for the room of the first task.
  for (const _ of [1, 2]) {
    await cluster.restart("web");
    await cluster.run(5);
  }
  await cluster.setAvailability("e", "pause");
  await cluster.run(200);
  expect([cluster.news, verdictOf(cluster).state]).toEqual([[], "asleep"]);
  await cluster.setAvailability("e", "active");
  await cluster.run(15);
  expect(cluster.news).toEqual([]);
  expect(verdictOf(cluster)).toMatchObject({ state: "well", ready: 1 });
});

describe("a global service", () => {
  async function everywhere() {
    const cluster = await ProblemCluster.withManagers();
    const TaskTemplate = { ContainerSpec: { Image: "app" } };
    await cluster.add("web", { Mode: { Global: {} }, TaskTemplate });
    return cluster;
  }

  test.each([
    ["its old task stops", (machine) => Object.assign(machine, { stopMs: 8_000 })],
    ["its new task pulls", (machine) => Object.assign(machine, { prepare: never })],
  ])("ends its update if a node is paused while %s", async (_, slowDown) => {
    const cluster = await everywhere();
    slowDown(cluster.machine("a"));
    await cluster.restart("web");
    await cluster.run(3);
    await cluster.setAvailability("a", "pause");
    await cluster.run(60);
    expect(cluster.news).toEqual([]);
    expect(verdictOf(cluster)).toMatchObject({ state: "well", ready: 4 });
  });

  test("is healthy for those that wait for it, although one node is down", async () => {
    const cluster = await everywhere();
    await cluster.setState("d", "down");
    await cluster.run(30);
    await cluster.createAfter("app", "web");
    await cluster.run(10);
    expect(cluster.tasks("app").map(({ status }) => status.state)).toEqual(["running"]);
  });
});

test("a wait for a node stays a problem while an agent restarts", async () => {
  const cluster = await ProblemCluster.withManagers();
  await cluster.create("web", on("nowhere"));
  await cluster.run(20);
  await cluster.setState("d", "disconnected");
  await cluster.run(20);
  expect(cluster.reasonOf("web")).toContain("not available for new tasks");
  expect(cluster.news).toEqual(["+ web waits for a node"]);
});
