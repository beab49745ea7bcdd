/** Nodes whose disks take no writes, with real duties and task loops on virtual time. */
import { describe, expect, test } from "vitest";
import { networkFor } from "../../../manager/allocator/testing.ts";
import { sicknessOf } from "../../../shared/domain/nodes/node-sickness.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import { probeTopic, WHOLE_PROBE } from "../../../shared/domain/verdict/probe-topic.ts";
import { TASKS_WITHOUT_VOLUMES_TOPIC } from "../../../shared/features/problems/disk-faults.ts";
import { DISKS_TOPIC } from "../../../shared/features/problems/disks-topic.ts";
import { ENGINE_FAULTS_TOPIC } from "../../../shared/features/problems/engine-topic.ts";
import { every } from "../../../shared/util/clock.ts";
import { seededRng } from "../../../shared/util/rng.ts";
import { mounting } from "../../lib/volume-cluster.ts";
import { startActingDuty } from "./acting-duty.ts";
import { on, ProblemCluster } from "./problem-cluster.ts";

const EIO = { state: "failing", cause: "error", detail: "EIO: i/o error", about: ["/data"] };

const app = (spec = {}) => ({
  Mode: { Replicated: { Replicas: 1 } },
  ...spec,
  TaskTemplate: { ContainerSpec: { Image: "app" }, ...spec.TaskTemplate },
});
const restarting = (RestartPolicy: object) => app({ TaskTemplate: { RestartPolicy } });

/** Starts the service web on the node a. The node b takes tasks too. */
async function start(spec = app(), hasImageVolume = false) {
  const cluster = await ProblemCluster.withManagers();
  const { store, clock } = cluster;
  /** Each node's failing disks, like "skepd engine". */
  const faults: Record<string, string | undefined> = {};
  const { elect, topics } = startActingDuty(cluster);
  const report = (topic, id: string, rows: object) => {
    topics.of(topic).reports.set(id, new Map(Object.entries(rows)));
    topics.of(topic).onChange(id);
  };
  for (const id of ["b", "c", "d"]) await cluster.setAvailability(id, "drain");
  const IPAM = { Config: [{ Subnet: "10.1.0.0/24" }] };
  await store.update((tx) => tx.create("network", networkFor(tx, "back", { IPAM })));
  await cluster.create("web", spec);
  await cluster.run(3);
  await cluster.setAvailability("b", "active");
  every(clock, 1_000, () => {
    const tasks = hasImageVolume ? [] : cluster.tasks("web").map(({ id }) => [id, {}]);
    for (const id of ["a", "b"]) {
      const failing = Object.fromEntries(faults[id]?.split(" ").map((use) => [use, EIO]) ?? []);
      const results = { engine: { state: "ok" }, skepd: { state: "ok" }, ...failing };
      report(DISKS_TOPIC, id, {});
      report(TASKS_WITHOUT_VOLUMES_TOPIC, id, Object.fromEntries(tasks));
      report(probeTopic("disk"), id, { [WHOLE_PROBE]: { state: "ok", round: 1 }, ...results });
    }
  });
  /** Makes a call of the node's engine hang until the returned function is called. */
  const hold = (id: string, name: string) => {
    const machine = cluster.machine(id);
    const call = machine[name].bind(machine);
    let resume = () => {};
    const resumed = new Promise<void>((resolve) => (resume = resolve));
    machine[name] = (...args) => resumed.then(() => call(...args));
    return resume;
  };
  const sickness = (id: string) => sicknessOf(store.view((tx) => tx.get("node", id)));
  const wanted = () =>
    cluster
      .tasks("web")
      .filter(isWanted)
      .map(({ nodeId, status }) => `${nodeId} ${status.state}`)
      .sort();
  return { cluster, faults, elect, report, hold, sickness, wanted };
}

test("a failing disk is one problem, which explains a broken engine and ends with the fault", async () => {
  const { cluster, faults, report, sickness } = await start(on("a"));
  faults.a = "engine";
  report(ENGINE_FAULTS_TOPIC, "a", { processes: { error: "runc failed" } });
  await cluster.run(30);
  expect(cluster.problems()).toMatchObject([
    {
      kind: "failing-disk",
      severity: "critical",
      cause: expect.stringMatching(/\/data.*EIO/),
      services: [{ name: "web" }],
    },
  ]);
  faults.a = undefined;
  report(ENGINE_FAULTS_TOPIC, "a", {});
  await cluster.run(10);
  expect(cluster.news).toEqual(["+ A disk of host-a fails", "- A disk of host-a fails"]);
  expect(sickness("a")).toBeUndefined();
});

test("a short fault changes nothing", async () => {
  const { cluster, faults } = await start();
  faults.a = "engine";
  await cluster.run(10);
  faults.a = undefined;
  await cluster.run(20);
  expect([cluster.news, cluster.nodesOf("web")]).toEqual([[], ["a"]]);
});

test("a node whose skepd's disk fails keeps its tasks, and gets no new ones", async () => {
  const { cluster, faults } = await start();
  faults.a = "skepd";
  await cluster.run(20);
  await cluster.scale("web", 4);
  await cluster.run(20);
  expect(cluster.nodesOf("web")).toEqual(["a", "b", "b", "b"]);
});

test("a node stays sick when its second disk fails", async () => {
  const { cluster, faults, sickness } = await start();
  faults.a = "skepd";
  await cluster.run(20);
  faults.a = "skepd engine";
  await cluster.run(5);
  expect(sickness("a")).toBe("skepd-disk");
  await cluster.run(15);
  expect(sickness("a")).toBe("engine-disk");
});

test("a fault of all nodes is only reported, although they notice it one by one", async () => {
  const { cluster, faults } = await start();
  // This node checks no disk.
  await cluster.setAvailability("c", "active");
  const before = cluster.tasks("web");
  for (const change of [
    { a: "engine" },
    { b: "engine" },
    {},
    {},
    { b: undefined },
    { a: undefined },
  ]) {
    Object.assign(faults, change);
    await cluster.run(10);
    expect(cluster.tasks("web")).toEqual(before);
  }
  expect(cluster.news).toContain("+ A disk of host-b fails");
});

describe("a replica on a failing disk of the engine", () => {
  test.each(["engine", "images"])("stops only when its replacement runs: %s", async (use) => {
    const { cluster, faults, hold, elect, wanted } = await start();
    const resume = hold("b", "start");
    faults.a = use;
    await cluster.run(30);
    expect(wanted()).toEqual(["a running", "b starting"]);
    const before = cluster.tasks("web");
    elect();
    await cluster.run(10);
    expect(cluster.tasks("web")).toEqual(before);
    resume();
    await cluster.run(3);
    expect(wanted()).toEqual(["b running"]);
  });

  test.each([
    ["stays if its address is fixed", { "skep.address": "back=10.1.0.53" }, "a running"],
    ["moves if any address will do", {}, "b running"],
  ])("%s", async (_what, Labels, expected) => {
    const TaskTemplate = { Networks: [{ Target: "back" }] };
    const { cluster, faults, wanted } = await start(app({ Labels, TaskTemplate }));
    faults.a = "engine";
    await cluster.run(60);
    expect(wanted()).toEqual([expected]);
  });

  test("stays if the disk recovers first", async () => {
    const { cluster, faults, hold, wanted } = await start();
    hold("b", "start");
    faults.a = "engine";
    await cluster.run(30);
    faults.a = undefined;
    await cluster.run(5);
    expect(wanted()).toEqual(["a running"]);
  });

  test("stays while its replacements fail, which use up the restart policy", async () => {
    const { cluster, faults, wanted } = await start(restarting({ MaxAttempts: 2 }));
    cluster.machine("b").start = () => Promise.reject(new Error("no"));
    faults.a = "engine";
    await cluster.run(90);
    const before = cluster.tasks("web");
    await cluster.run(60);
    expect(cluster.tasks("web")).toEqual(before);
    expect(wanted()).toEqual(["a running"]);
  });

  test.each([
    ["has a volume", mounting(["data"]), false],
    ["has a volume of its image", app(), true],
    [
      "is a job's",
      app({ Mode: { ReplicatedJob: { MaxConcurrent: 1, TotalCompletions: 1 } } }),
      false,
    ],
    ["is never restarted", restarting({ Condition: "none" }), false],
    ["may be a command", restarting({ Condition: "on-failure" }), false],
    ["never fails over", app({ Labels: { "skep.failover": "never" } }), false],
    ["fits on no other node", on("a"), false],
  ])("stays if it %s", async (_name, spec, hasImageVolume) => {
    const { cluster, faults, sickness, wanted } = await start(spec, hasImageVolume);
    faults.a = "engine";
    await cluster.run(60);
    expect([sickness("a"), wanted()]).toEqual(["engine-disk", ["a running"]]);
  });

  test("waits as long as skep.failover says", async () => {
    const { cluster, faults, hold, wanted } = await start(
      app({ Labels: { "skep.failover": "1m" } }),
    );
    const resume = hold("b", "start");
    faults.a = "engine";
    await cluster.run(65);
    expect(wanted()).toEqual(["a running"]);
    await cluster.run(20);
    await cluster.setAvailability("a", "pause");
    await cluster.run(2);
    resume();
    await cluster.run(3);
    expect(wanted()).toEqual(["b running"]);
  });

  test("delays no later update if its stop hangs", async () => {
    const { cluster, faults, hold, wanted } = await start();
    hold("a", "stop");
    faults.a = "engine";
    await cluster.run(20);
    await cluster.restart("web");
    await cluster.run(10);
    expect(wanted()).toEqual(["b running"]);
    await cluster.run(180);
    expect(cluster.news).toEqual(["+ A disk of host-a fails"]);
  });
});

test.each([1, 2, 3, 4, 5])(
  "no slot is empty amid faults, updates and elections: seed %i",
  async (seed) => {
    const spec = { Mode: { Replicated: { Replicas: 3 } }, UpdateConfig: { Order: "start-first" } };
    const { cluster, faults, elect, hold, wanted } = await start(app(spec));
    const rng = seededRng(seed);
    const pick = (choices) => choices[Math.floor(rng.fraction() * choices.length)];
    const toggle = (id: string) => () =>
      Object.assign(faults, { [id]: faults[id] ? undefined : "engine" });
    const slowDown = () => cluster.clock.after(25_000, hold(pick(["a", "b"]), "start"));
    for (let step = 0; step < 30; step++) {
      await pick([toggle("a"), toggle("b"), elect, slowDown, () => cluster.restart("web")])();
      for (let seconds = pick([1, 5, 13, 20]); seconds > 0; seconds--) {
        await cluster.run(1);
        const running = cluster
          .tasks("web")
          .filter((task) => isWanted(task) && task.status.state === "running");
        expect(new Set(running.map(({ slot }) => slot)).size).toBe(3);
      }
    }
    Object.assign(faults, { a: "engine", b: undefined });
    await cluster.run(90);
    expect(wanted()).toEqual(Array(3).fill("b running"));
  },
);
