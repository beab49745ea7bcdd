/** The autoscaler's duty on virtual time, with nodes and edges whose reports the tests write. */
import { describe, expect, test } from "vitest";
import { member } from "../../lib/order-cluster.ts";
import { ScaleCluster } from "./scale-cluster.ts";

const scaled = (range: string, more: Record<string, string>, script = "serve", version = 1) =>
  member("web", version, script, {
    Labels: { "skep.scale": range, "skep.scale.window": "20s", ...more },
  });
const CPU = { "skep.scale.cpu": "0.5" };
const HTTP = { "skep.http": "web.test:80", "skep.scale.requests": "10" };
const REDIS = {
  "skep.scale.redis": "jobs",
  "skep.scale.redis.url": "redis://queue",
  "skep.scale.redis.target": "10",
};

describe("CPU", () => {
  test("of starting tasks does not drive the count up", async () => {
    const cluster = await ScaleCluster.start(scaled("2..20", CPU));
    cluster.coresOf = (ageMs) => (ageMs < 25_000 ? 4 : 0.1);
    await cluster.run(90);
    expect(cluster.counts).toEqual([2]);
  });

  test.each([
    [50, [1]],
    [110, [1]],
    // After two minutes, nothing tells the first task's start from load.
    [200, [1, 2, 1]],
  ])("of a new task's start of %i s asks for no other task", async (seconds, counts) => {
    const cluster = await ScaleCluster.start(scaled("1..6", CPU));
    cluster.traffic = 0;
    cluster.coresOf = (ageMs) => (ageMs < seconds * 1_000 ? 1 : 0);
    await cluster.run(2 * seconds + 30);
    expect(cluster.counts).toEqual(counts);
  });

  test("of a start that pauses for a moment asks for no other task", async () => {
    const cluster = await ScaleCluster.start(scaled("1..6", CPU));
    cluster.traffic = 0;
    cluster.coresOf = (ageMs) => (ageMs < 50_000 && ageMs % 10_000 < 8_000 ? 1 : 0);
    await cluster.run(70);
    expect(cluster.counts).toEqual([1]);
  });

  test("of a first task that has clients counts after half a minute", async () => {
    const cluster = await ScaleCluster.start(scaled("1..6", CPU));
    cluster.coresOf = () => 1;
    await cluster.run(36);
    expect(cluster.counts).toEqual([1, 2]);
  });

  test("of a new task that warms up counts as no more than that of an always busy one", async () => {
    const cluster = await ScaleCluster.start(scaled("1..6", CPU));
    cluster.coresOf = (ageMs, { slot }) =>
      (cluster.running("web").length > 1 ? 0.52 : 1) + (slot > 1 && ageMs < 60_000 ? 1 : 0);
    await cluster.run(120);
    expect(cluster.counts).toEqual([1, 2]);
  });

  test("of a new task whose start pauses counts as no more than that of an old one", async () => {
    const cluster = await ScaleCluster.start(scaled("1..6", CPU));
    await cluster.run(130);
    cluster.coresOf = (ageMs) => (ageMs > 130_000 ? 1 / cluster.running("web").length : 0);
    await cluster.run(8);
    cluster.coresOf = (ageMs) => (ageMs > 130_000 ? 0.5 : ageMs > 10_000 ? 2 : 0);
    await cluster.run(90);
    expect(cluster.counts).toEqual([1, 2]);
  });

  test("counts soon for a task that has been calm, and not before an explicit warm-up", async () => {
    for (const [more, counts] of [
      [{}, [2, 8]],
      [{ "skep.scale.warmup": "1m" }, [2]],
    ] as const) {
      const cluster = await ScaleCluster.start(scaled("2..20", { ...CPU, ...more }));
      cluster.coresOf = (ageMs) => (ageMs < 6_000 ? 0.1 : 2);
      await cluster.run(13);
      expect(cluster.counts).toEqual(counts);
    }
  });

  test("of a site's new tasks counts soon, but for no more than that of its old tasks", async () => {
    const cluster = await ScaleCluster.start(
      scaled("2..20", { ...CPU, "skep.http": "web.test:80" }),
    );
    await cluster.run(10);
    const loadedAt = cluster.clock.now();
    // The load needs 6 cores, of which a task can give one. A start takes 4 more.
    cluster.coresOf = (ageMs) =>
      Math.min(1, 6 / cluster.running("web").length) +
      (ageMs < Math.min(25_000, cluster.clock.now() - loadedAt) ? 4 : 0);
    await cluster.run(25);
    expect(cluster.counts).toEqual([2, 4, 8, 12]);
    await cluster.run(60);
    expect(cluster.counts).toEqual([2, 4, 8, 12]);
  });

  test("stops at the first task that finds no room, and says why", async () => {
    const spec = scaled("2..20", CPU);
    const TaskTemplate = { ...spec.TaskTemplate, Placement: { MaxReplicas: 1 } };
    const cluster = await ScaleCluster.start({ ...spec, TaskTemplate });
    cluster.coresOf = () => 1;
    await cluster.run(120);
    expect(cluster.counts).toEqual([2, 4]);
    expect(cluster.report()).toMatchObject({
      State: "no room",
      Decision: expect.stringMatching(/max replicas/),
    });
  });

  test("that a node reports for other nodes' tasks does not count", async () => {
    const cluster = await ScaleCluster.start(scaled("3..20", CPU));
    await cluster.run(10);
    const others = cluster.running("web").filter(({ nodeId }) => nodeId !== "a");
    cluster.forgedTasks = Object.fromEntries(others.map(({ id }) => [id, [99, 0, 0]]));
    await cluster.run(20);
    expect(cluster.counts).toEqual([3]);
  });

  test("of a silent node keeps the count, although the others are idle", async () => {
    const cluster = await ScaleCluster.start({
      ...scaled("1..20", CPU),
      Mode: { Replicated: { Replicas: 6 } },
    });
    await cluster.run(10);
    cluster.silent.add("a");
    await cluster.run(60);
    expect(cluster.report()).toMatchObject({ Replicas: 6, State: "no signal" });
    cluster.silent.clear();
    await cluster.run(30);
    expect(cluster.counts).toEqual([6, 1]);
  });
});

describe("a scale-down", () => {
  /** The workers follow a queue that becomes empty. Returns those that stay. */
  async function survivors(range: string, Replicas: number, isBusy, TaskTemplate = {}) {
    const { Labels } = scaled(range, REDIS);
    const web = member("web", 1, "serve", {
      Labels,
      TaskTemplate,
      Mode: { Replicated: { Replicas } },
    });
    const cluster = await ScaleCluster.start(member("queue", 1), web);
    cluster.coresOf = (_ageMs, task) => (isBusy(task) ? 0.2 : 0.001);
    await cluster.run(40);
    return cluster.running("web");
  }
  const isThird = ({ slot }) => slot === 3;

  test("keeps the busy replica, whatever the signal", async () => {
    expect(await survivors("1..3", 3, isThird)).toMatchObject([{ slot: 3 }]);
  });

  /** Two more workers come for a backlog of one minute. Each is busy for its first 50 s. */
  async function slowWorkers(isThirdBusy: (ageMs: number) => boolean) {
    const cluster = await ScaleCluster.start(member("queue", 1), scaled("1..3", REDIS));
    cluster.traffic = 0;
    cluster.coresOf = (ageMs, { slot }) =>
      ageMs < 50_000 || (slot === 3 && isThirdBusy(ageMs)) ? 1 : 0.001;
    await cluster.run(130);
    cluster.answer = { value: 1_000 };
    await cluster.run(60);
    cluster.answer = { value: 0 };
    const slotsAfter = async (seconds: number) => {
      await cluster.run(seconds);
      return cluster.running("web").map(({ slot }) => slot);
    };
    return { cluster, slotsAfter };
  }

  test("keeps a worker that has gone from a slow start straight into a job", async () => {
    const { slotsAfter } = await slowWorkers(() => true);
    expect(await slotsAfter(40)).toContain(3);
    expect(await slotsAfter(520)).toEqual([3]);
  });

  test("keeps a replica that has started beside one that may still be starting", async () => {
    const { cluster, slotsAfter } = await slowWorkers((ageMs) => ageMs < 110_000);
    expect(await slotsAfter(40)).toHaveLength(2);
    expect(JSON.stringify(cluster.report())).toContain("may still be starting");
    expect(await slotsAfter(20)).toHaveLength(1);
  });

  test.each([
    ["have data", { Mounts: [{ Type: "volume", Source: "v{{.Task.Slot}}", Target: "/v" }] }],
    ["know their slots", { Env: ["SHARD={{.Task.Slot}}"] }],
  ])("keeps the first of replicas that %s", async (_name, ContainerSpec) => {
    expect(await survivors("1..3", 3, isThird, { ContainerSpec })).toMatchObject([{ slot: 1 }]);
  });

  test("keeps the nodes and the zones even", async () => {
    const nodesOf = (tasks) => tasks.map(({ nodeId }) => nodeId).sort();
    const onB = await survivors("3..6", 6, ({ nodeId }) => nodeId === "b");
    expect(nodesOf(onB)).toEqual(["a", "b", "c"]);
    const Placement = { Preferences: [{ Spread: { SpreadDescriptor: "node.labels.zone" } }] };
    const inY = await survivors("2..6", 4, ({ nodeId }) => nodeId !== "a", { Placement });
    expect(nodesOf(inY)[0]).toBe("a");
  });
});

describe("a server on an overlay", () => {
  async function withQueue(more: Record<string, string> = {}) {
    const cluster = await ScaleCluster.start(member("queue", 1));
    await cluster.setSecret("s_password", "sesame\n");
    await cluster.deploy([member("queue", 1), scaled("0..10", { ...REDIS, ...more })]);
    await cluster.run(30);
    return cluster;
  }

  test("is asked only by its own node, which alone gets the password", async () => {
    const cluster = await withQueue({ "skep.scale.redis.secret": "password" });
    const [{ nodeId = "" } = {}] = cluster.running("queue");
    expect(cluster.questions()).toMatchObject([[nodeId, { question: { password: "sesame" } }]]);
    cluster.forgedAnswer = { value: 1_000 };
    await cluster.run(10);
    expect(cluster.counts).toEqual([1, 0]);
  });

  test("wakes one worker for a job in a set that queues share", async () => {
    const cluster = await withQueue({ "skep.scale.queue": "sidekiq:default" });
    const queues = [{ library: "sidekiq", name: "default" }];
    expect(cluster.questions()).toMatchObject([[expect.anything(), { question: { queues } }]]);
    cluster.answer = { value: 0, isActive: true };
    await cluster.run(60);
    expect(cluster.counts).toEqual([1, 0, 1]);
    cluster.answer = { value: 0 };
    await cluster.run(30);
    expect(cluster.counts).toEqual([1, 0, 1, 0]);
  });

  test("with a key of a library says that the sleeping service may miss jobs", async () => {
    const cluster = await withQueue({ "skep.scale.redis": "bull:mail:wait" });
    expect(cluster.report().Decision).toContain("replace it with skep.scale.queue=bullmq:mail");
  });

  test("wakes the workers, and keeps them while it fails or is gone", async () => {
    const cluster = await withQueue();
    cluster.answer = { value: 75 };
    await cluster.run(10);
    cluster.answer = { problem: "LOADING" };
    await cluster.run(60);
    expect(cluster.report()).toMatchObject({
      State: "no signal",
      Decision: expect.stringMatching(/LOADING/),
    });
    await cluster.send({ ...member("queue", 1), Mode: { Replicated: { Replicas: 0 } } });
    cluster.answer = { value: 0 };
    await cluster.run(60);
    expect(cluster.report().Decision).toContain("s_queue has no running task");
    expect(cluster.counts).toEqual([1, 0, 1, 8]);
  });

  test("that does not exist is asked by nobody", async () => {
    const cluster = await ScaleCluster.start(scaled("0..10", REDIS));
    await cluster.run(30);
    expect(cluster.questions()).toEqual([]);
    expect(cluster.report()).toMatchObject({
      Replicas: 1,
      Decision: expect.stringMatching(/queue does not exist/),
    });
  });
});

describe("requests", () => {
  test("that are held start one task before the next tick, and no second one", async () => {
    const cluster = await ScaleCluster.start(scaled("0..10", HTTP));
    await cluster.run(30);
    expect(cluster.report().State).toBe("asleep");
    cluster.setLoad({ open: 200, held: 200, total: 0 });
    await cluster.clock.advance(0);
    expect(cluster.report().Replicas).toBe(1);
    await cluster.clock.advance(1_000);
    expect(cluster.report().State).toBe("no task");
    await cluster.run(15);
    expect(cluster.counts).toEqual([1, 0, 1]);
  });

  test("between two samples, and an open WebSocket, keep the last task", async () => {
    const cluster = await ScaleCluster.start(scaled("0..1", { "skep.http": "web.test:80" }));
    for (let total = 1; total < 6; total++) {
      cluster.setLoad({ open: 0, held: 0, total });
      await cluster.run(15);
    }
    cluster.setLoad({ open: 1, held: 0, total: 6 });
    await cluster.run(60);
    expect(cluster.counts).toEqual([1]);
  });

  test("on a silent edge may be open, so the count stays", async () => {
    const cluster = await ScaleCluster.start(scaled("0..10", HTTP));
    cluster.silent.add("a");
    await cluster.run(60);
    expect(cluster.report()).toMatchObject({
      Replicas: 1,
      Decision: expect.stringMatching(/the edge host-a has not/),
    });
  });

  test("leave the count through an election, a jump of the clock and a waiting canary", async () => {
    const labels = { ...HTTP, "skep.update.canary": "1" };
    const cluster = await ScaleCluster.start(scaled("1..10", labels));
    cluster.setLoad({ open: 80, held: 0, total: 1 });
    await cluster.run(10);
    cluster.setLoad({ open: 0, held: 0, total: 1 });
    await cluster.run(15);
    cluster.failOver();
    await cluster.run(15);
    cluster.clock.set(3_600_000);
    await cluster.run(15);
    await cluster.deploy([scaled("1..10", labels, "serve", 2)]);
    await cluster.run(60);
    expect(cluster.report()).toMatchObject({ Replicas: 8, State: "updating" });
    await cluster.act("web", "promote-update");
    await cluster.run(90);
    expect(cluster.counts).toEqual([1, 8, 1]);
    expect(cluster.images("web")).toEqual(["web:2"]);
  });
});

test("a service at zero is updated, and keeps no other service from starting", async () => {
  const cluster = await ScaleCluster.start(scaled("0..10", HTTP));
  await cluster.run(30);
  const front = member("front", 1, "serve", { Labels: { "skep.after": "web:healthy" } });
  await cluster.deploy([scaled("0..10", HTTP, "serve", 2), front]);
  await cluster.run(10);
  expect([cluster.images("front"), cluster.images("web")]).toEqual([["front:1"], []]);
  cluster.setLoad({ open: 1, held: 1, total: 0 });
  await cluster.run(5);
  expect(cluster.images("web")).toEqual(["web:2"]);
  cluster.setLoad({ open: 0, held: 0, total: 1 });
  await cluster.run(40);
  expect(cluster.counts).toEqual([1, 0, 1, 0]);
});
