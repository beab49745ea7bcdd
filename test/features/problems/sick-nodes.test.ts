/** Nodes whose engine hangs or whose disk is full, with real duties and task loops on virtual time. */
import { describe, expect, test } from "vitest";
import { withUpdate } from "../../../manager/dispatcher/node-writes.ts";
import { explainName } from "../../../manager/features/plan/why.ts";
import { exhaustedPathOf } from "../../../manager/features/problems/nodes/sickness.ts";
import { sicknessOf } from "../../../shared/domain/nodes/node-sickness.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import { DISKS_TOPIC } from "../../../shared/features/problems/disks-topic.ts";
import { SILENT_ENGINE_TOPIC } from "../../../shared/features/problems/engine-topic.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { mounting } from "../../lib/volume-cluster.ts";
import { startActingDuty } from "./acting-duty.ts";
import { ProblemCluster } from "./problem-cluster.ts";

const JOB = { ReplicatedJob: { MaxConcurrent: 1, TotalCompletions: 1 } };
const HOST_PORT = { Ports: [{ PublishMode: "host", PublishedPort: 80, TargetPort: 80 }] };

const app = (Replicas = 1, spec = {}) => ({
  Mode: { Replicated: { Replicas } },
  ...spec,
  TaskTemplate: { ContainerSpec: { Image: "app" }, ...spec.TaskTemplate },
});

/** The nodes a and b take tasks. */
async function start() {
  const cluster = await ProblemCluster.withManagers();
  for (const id of ["c", "d"]) await cluster.setAvailability(id, "pause");
  const { elect, topics } = startActingDuty(cluster);
  const report = (topic, id: string, row?: object) => {
    for (const { reports } of [DISKS_TOPIC, SILENT_ENGINE_TOPIC].map((one) => topics.of(one))) {
      if (!reports.has(id)) reports.set(id, new Map());
    }
    topics.of(topic).reports.set(id, new Map(row ? [["engine", row]] : []));
    topics.of(topic).onChange(id);
  };
  const fill = (id: string, percent: number) => {
    const bytes = { usedBytes: percent << 20, freeBytes: (100 - percent) << 20 };
    report(DISKS_TOPIC, id, { use: "engine", path: "/var/lib/docker", ...bytes, inodesUsed: 1 });
  };
  /** Returns the function that wakes the engine up. */
  const hang = (id: string, calls = ["inspect", "prepare", "start", "stop", "remove"]) => {
    const machine = cluster.machine(id);
    let resume = () => {};
    const awake = new Promise<void>((resolve) => (resume = resolve));
    for (const name of calls) {
      const call = machine[name].bind(machine);
      machine[name] = (...args) => awake.then(() => call(...args));
    }
    report(SILENT_ENGINE_TOPIC, id, {});
    return () => {
      resume();
      report(SILENT_ENGINE_TOPIC, id);
    };
  };
  const node = (id: string) => cluster.store.view((tx) => tx.get("node", id));
  const createOnA = async (name: string, spec: object) => {
    await cluster.setAvailability("b", "pause");
    await cluster.create(name, spec);
    await cluster.run(2);
    await cluster.setAvailability("b", "active");
  };
  const service = (name: string) => cluster.store.view((tx) => tx.by("service", "name", name)[0]);
  const consequences = () =>
    cluster.problems().flatMap((one) => one.consequences.map(({ text }) => text));
  return { cluster, elect, report, fill, hang, node, createOnA, service, consequences };
}

describe("a node is sick", () => {
  test("when its engine has been silent for 15 s, and until it answers", async () => {
    const { cluster, hang, node, consequences } = await start();
    const restarted = hang("a");
    await cluster.run(13);
    restarted();
    await cluster.run(1);
    const wake = hang("a");
    await cluster.run(13);
    expect(sicknessOf(node("a"))).toBeUndefined();
    await cluster.run(6);
    expect(node("a").status.message).toBe("its container engine does not answer");
    expect(consequences()).toContain("New tasks go to host-a only if no other node can take them");
    wake();
    await cluster.run(1);
    expect(node("a").status.message).toBe("");
  });

  test("from 98% of its disk until below 95%, also across an election", async () => {
    const { cluster, fill, elect, node } = await start();
    const seen = [];
    for (const step of [97, 98, 96, "election", 96, 94, 97]) {
      if (step === "election") elect();
      else fill("a", step);
      await cluster.run(6);
      seen.push(sicknessOf(node("a")) === "disk");
    }
    expect(seen).toEqual([false, true, true, true, true, false, false]);
  });

  test("also while its restarted skepd has not measured the disk", async () => {
    const { cluster, report, fill, node } = await start();
    fill("a", 99);
    await cluster.run(6);
    report(DISKS_TOPIC, "a");
    await cluster.run(2);
    expect(sicknessOf(node("a"))).toBe("disk");
  });

  test("also after it has connected again, and keeps what else its message says", async () => {
    const { cluster, fill, node } = await start();
    fill("a", 100);
    await cluster.run(6);
    const contested = withUpdate(node("a"), { contested: { message: "advertise_addr: taken" } });
    expect(contested.status.message).toBe("its disk is full; advertise_addr: taken");
    await cluster.changeNode("a", contested);
    fill("a", 50);
    await cluster.run(1);
    expect(node("a").status.message).toBe("advertise_addr: taken");
  });
});

test.each([
  ["gigabytes are free", { freeBytes: 9 * 2 ** 30 }, undefined],
  ["no byte is free", { freeBytes: 0 }, "/data"],
  ["no inode is free", { freeBytes: 500 * 2 ** 30, inodesUsed: 100 }, "/data"],
])("a manager's disk is blamed for a slow write only if it is exhausted: %s", (_, rest, path) => {
  const disk = { use: "skepd", path: "/data", usedBytes: 2 ** 40, inodesUsed: 1, ...rest };
  expect(exhaustedPathOf([disk])).toBe(path);
});

describe("a new task", () => {
  test.each([
    ["replicas", app(3), ["b", "b", "b"]],
    [
      "spread replicas",
      app(2, {
        TaskTemplate: {
          Placement: { Preferences: [{ Spread: { SpreadDescriptor: "node.labels.x" } }] },
        },
      }),
      ["b", "b"],
    ],
    ["a new volume", mounting(["data"]), ["b"]],
    ["more than the others can take", app(2, { EndpointSpec: HOST_PORT }), ["a", "b"]],
    ["a global service", app(1, { Mode: { Global: {} } }), ["a", "b"]],
  ])("goes to a sick node only if it must: %s", async (_name, spec, nodes) => {
    const { cluster, fill } = await start();
    await cluster.create(
      "other",
      app(2, { TaskTemplate: { Placement: { Constraints: ["node.id==b"] } } }),
    );
    fill("a", 99);
    await cluster.run(6);
    await cluster.create("web", spec);
    await cluster.run(20);
    expect(cluster.nodesOf("web")).toEqual(nodes);
    expect(cluster.tasks("web")).toHaveLength(nodes.length);
  });

  test("stays where it is placed while all nodes are sick, and moves when one recovers", async () => {
    const { cluster, hang } = await start();
    const [, wakeB] = [hang("a"), hang("b")];
    await cluster.run(17);
    await cluster.create("web", app(2));
    await cluster.run(2);
    const placed = cluster.tasks("web");
    expect(placed.map(({ nodeId }) => nodeId).sort()).toEqual(["a", "b"]);
    await cluster.run(30);
    expect(cluster.tasks("web")).toEqual(placed);
    wakeB();
    await cluster.run(8);
    expect(cluster.nodesOf("web")).toEqual(["b", "b"]);
  });

  test("has its explanation in `skep why`", async () => {
    const { cluster, fill, createOnA } = await start();
    await createOnA("web", app());
    fill("a", 99);
    await cluster.run(6);
    const { Nodes } = cluster.store.view((tx) => explainName(tx, "web.1", cluster.clock.now()));
    expect(Nodes.slice(0, 2)).toMatchObject([
      { ID: "b" },
      { ID: "a", Sickness: "its disk is full" },
    ]);
    expect(cluster.nodesOf("web")).toEqual(["a"]);
  });
});

describe("a task that has not started on a node whose engine hangs", () => {
  test.each([
    ["a replica", app()],
    [
      "a command that runs once",
      app(1, { TaskTemplate: { RestartPolicy: { Condition: "none" } } }),
    ],
    ["a job", app(1, { Mode: JOB })],
  ])("runs elsewhere, and only there when the engine wakes up: %s", async (_name, spec) => {
    const { cluster, hang, createOnA } = await start();
    const wake = hang("a");
    await createOnA("web", spec);
    await cluster.run(20);
    expect(cluster.nodesOf("web")).toEqual(["b"]);
    wake();
    await cluster.run(10);
    expect(cluster.nodesOf("web")).toEqual(["b"]);
    expect(cluster.machine("a").containers.size).toBe(0);
    expect(cluster.tasks("web").filter(({ status }) => status.err)).toEqual([]);
  });

  test.each([
    ["may run twice", "any"],
    ["must run alone", "on-failure"],
  ])("comes back with the spec of an update that has run, if it %s", async (_name, Condition) => {
    const { cluster, hang, service } = await start();
    const UpdateConfig = { Parallelism: 1, Delay: 300e9 };
    await cluster.setAvailability("a", "pause");
    await cluster.add(
      "web",
      app(1, { UpdateConfig, TaskTemplate: { RestartPolicy: { Condition } } }),
    );
    await cluster.setAvailability("a", "active");
    hang("a");
    await cluster.scale("web", 2);
    await cluster.run(1);
    await cluster.setAvailability("a", "pause");
    await cluster.restart("web");
    await cluster.run(25);
    const versions = cluster
      .tasks("web")
      .filter(isWanted)
      .map(({ specVersion }) => specVersion);
    expect([service("web").specVersion, versions]).toEqual([3, [3, 3]]);
    expect(cluster.nodesOf("web")).toEqual(["b", "b"]);
  });

  test("obeys a constraint that has come since, and that its own node meets", async () => {
    const { cluster, hang, createOnA } = await start();
    hang("a");
    await createOnA("web", app());
    await cluster.add(
      "other",
      app(2, { TaskTemplate: { Placement: { Constraints: ["node.id==b"] } } }),
    );
    await cluster.setAvailability("c", "active");
    await cluster.update("web", { TaskTemplate: { Placement: { Constraints: ["node.id!=c"] } } });
    await cluster.run(25);
    expect(cluster.tasks("web").map(({ nodeId }) => nodeId)).not.toContain("c");
    expect(cluster.nodesOf("web")).toEqual(["b"]);
  });

  test("is no failed run of a scheduled job", async () => {
    const { cluster, hang, createOnA, service } = await start();
    await cluster.setAvailability("b", "pause");
    hang("a");
    await createOnA("report", app(1, { Mode: JOB, Labels: { "skep.cron": "* * * * *" } }));
    await cluster.setAvailability("b", "pause");
    while (cluster.tasks("report").length === 0) await cluster.run(1);
    await cluster.run(1);
    await cluster.setAvailability("b", "active");
    await cluster.run(22);
    expect(cluster.nodesOf("report")).toEqual(["b"]);
    cluster.machine("b").endAll(0);
    await cluster.run(2);
    expect(service("report").schedule.runs).toMatchObject([{ result: "complete" }]);
  });

  test.each([
    ["has a home", mounting(["data"])],
    ["has a home that it may leave", mounting(["data"], { Labels: { "skep.volume": "anywhere" } })],
    ["never fails over", app(1, { Labels: { "skep.failover": "never" } })],
    ["fits nowhere else", app(1, { TaskTemplate: { Placement: { Constraints: ["node.id==a"] } } })],
  ])("stays if it %s", async (_name, spec) => {
    const { cluster, hang, createOnA } = await start();
    const wake = hang("a");
    await createOnA("db", spec);
    await cluster.run(40);
    wake();
    await cluster.run(3);
    expect(cluster.tasks("db")).toMatchObject([{ nodeId: "a", status: { state: "running" } }]);
  });

  test("stays if the engine has been asked to start it", async () => {
    const { cluster, hang, createOnA } = await start();
    hang("a", ["start"]);
    await createOnA("job", app(1, { Mode: JOB }));
    await cluster.run(40);
    expect(cluster.tasks("job")).toMatchObject([
      { desiredState: "complete", status: { state: "starting" } },
    ]);
  });

  test("does not run twice if its node is lost before it reports the end", async () => {
    const { cluster, hang, createOnA } = await start();
    const wake = hang("a");
    await createOnA(
      "once",
      app(1, { Mode: JOB, TaskTemplate: { RestartPolicy: { Condition: "none" } } }),
    );
    while (cluster.tasks("once").length < 2) await cluster.run(0.5);
    await cluster.setState("a", "disconnected");
    wake();
    await cluster.run(90);
    await cluster.setState("a", "down");
    await cluster.run(90);
    expect(cluster.nodesOf("once")).not.toContain("b");
    expect(cluster.tasks("once").filter(isWanted)).toEqual([]);
  });

  test("moves only as far as the other nodes have room", async () => {
    const { cluster, hang, createOnA } = await start();
    hang("a");
    await createOnA("web", app(2, { TaskTemplate: { Placement: { MaxReplicas: 2 } } }));
    await cluster.setAvailability("b", "pause");
    await cluster.update("web", app(3, { TaskTemplate: { Placement: { MaxReplicas: 2 } } }));
    await cluster.setAvailability("b", "active");
    await cluster.run(2);
    const onA = cluster.tasks("web").filter(({ nodeId }) => nodeId === "a");
    expect(onA).toHaveLength(2);
    await cluster.run(40);
    expect(cluster.nodesOf("web")).toEqual(["b", "b"]);
    expect(onA).toContainEqual(cluster.tasks("web").find(({ nodeId }) => nodeId === "a"));
  });
});

describe("a starting task", () => {
  test("leaves an engine that hangs as its restart delay ends, and uses up no restart", async () => {
    const { cluster, hang, createOnA } = await start();
    const RestartPolicy = { Condition: "any", Delay: 5e9, MaxAttempts: 2 };
    await createOnA("web", app(1, { TaskTemplate: { RestartPolicy } }));
    await cluster.setAvailability("b", "pause");
    cluster.machine("a").endAll(1);
    await cluster.run(3);
    await cluster.setAvailability("b", "active");
    const wake = hang("a");
    await cluster.run(8);
    const starting = { nodeId: "a", status: { state: "starting" } };
    expect(cluster.tasks("web").filter(isWanted)).toMatchObject([starting]);
    await cluster.run(14);
    expect(cluster.nodesOf("web")).toEqual(["b"]);
    wake();
    await cluster.run(10);
    expect([cluster.nodesOf("web"), cluster.machine("a").running]).toEqual([["b"], []]);
    cluster.machine("b").endAll(1);
    await cluster.run(10);
    expect(cluster.nodesOf("web")).toHaveLength(1);
  });

  test.each([
    ["runs once", app(1, { TaskTemplate: { RestartPolicy: { Condition: "none" } } })],
    ["has data", mounting(["data"], { Labels: { "skep.volume": "anywhere" } })],
    ["never fails over", app(1, { Labels: { "skep.failover": "never" } })],
  ])("stays in an engine that hangs if it %s", async (_name, spec) => {
    const { cluster, hang, createOnA } = await start();
    hang("a", ["start"]);
    await createOnA("db", spec);
    await cluster.run(40);
    expect(cluster.tasks("db")).toMatchObject([
      { nodeId: "a", desiredState: "running", status: { state: "starting" } },
    ]);
  });

  test("stays on a full disk", async () => {
    const { cluster, fill, createOnA, node } = await start();
    const machine = cluster.machine("a");
    const begin = machine.start.bind(machine);
    machine.start = (...args) => sleep(cluster.clock, 25_000).then(() => begin(...args));
    await createOnA("web", app());
    fill("a", 99);
    await cluster.run(40);
    expect(sicknessOf(node("a"))).toBe("disk");
    expect(cluster.tasks("web")).toMatchObject([{ nodeId: "a", status: { state: "running" } }]);
  });
});

test("a job that is about to start on a full disk is not stopped when another node gets room", async () => {
  const { cluster, fill } = await start();
  fill("a", 99);
  await cluster.run(6);
  const machine = cluster.machine("a");
  const prepare = machine.prepare.bind(machine);
  machine.prepare = (task) => sleep(cluster.clock, 700).then(() => prepare(task));
  await cluster.create("batch", {
    Mode: { ReplicatedJob: { MaxConcurrent: 2, TotalCompletions: 3 } },
    TaskTemplate: {
      ContainerSpec: { Image: "app" },
      RestartPolicy: { Condition: "none" },
      Placement: { MaxReplicas: 1 },
    },
  });
  await cluster.run(5);
  machine.endAll(0);
  await cluster.run(0.5);
  cluster.machine("b").endAll(0);
  await cluster.run(10);
  expect(cluster.nodesOf("batch")).toEqual(["a"]);
});

describe("an update", () => {
  /** Runs two replicas on b, so that their successors go to a. */
  async function withWebOnB(spec = {}) {
    const world = await start();
    await world.cluster.setAvailability("a", "pause");
    await world.cluster.create("web", app(2, spec));
    await world.cluster.run(3);
    await world.cluster.setAvailability("a", "active");
    return world;
  }

  test.each(["stop-first", "start-first"])(
    "completes beside an engine that hangs: %s",
    async (Order) => {
      const { cluster, hang, service } = await withWebOnB({
        UpdateConfig: { Order, Parallelism: 1 },
      });
      hang("a");
      await cluster.restart("web");
      for (let seconds = 0; seconds < 40; seconds++) {
        await cluster.run(1);
        expect(cluster.nodesOf("web").length).toBeGreaterThanOrEqual(seconds < 14 ? 2 : 1);
      }
      expect(service("web").updateStatus.state).toBe("completed");
      const running = { nodeId: "b", specVersion: 2, status: { state: "running" } };
      expect(cluster.tasks("web").filter(isWanted)).toMatchObject([running, running]);
    },
  );

  test.each(["stop-first", "start-first"])(
    "completes although a new task hangs in its start: %s",
    async (Order) => {
      const { cluster, hang, service } = await withWebOnB({
        UpdateConfig: { Order, Parallelism: 1 },
      });
      const wake = hang("a", ["start"]);
      await cluster.restart("web");
      await cluster.run(10);
      expect(cluster.tasks("web").map(({ status }) => status.state)).toContain("starting");
      await cluster.run(30);
      expect(service("web").updateStatus.state).toBe("completed");
      wake();
      await cluster.run(10);
      const running = { nodeId: "b", specVersion: 2, status: { state: "running" } };
      expect(cluster.tasks("web").filter(isWanted)).toMatchObject([running, running]);
      expect(cluster.nodesOf("web")).toEqual(["b", "b"]);
    },
  );

  test("stops no task for a successor that only a sick node can take", async () => {
    const { cluster, fill, service } = await withWebOnB();
    fill("a", 99);
    await cluster.run(6);
    const TaskTemplate = { ForceUpdate: 1, Placement: { Constraints: ["node.id==a"] } };
    await cluster.update("web", { TaskTemplate });
    await cluster.run(30);
    expect(cluster.nodesOf("web")).toEqual(["b", "b"]);
    expect(service("web").updateStatus).toMatchObject({
      state: "paused",
      message: expect.stringContaining("its disk is full"),
    });
  });

  test("goes on where the old task has the same full disk", async () => {
    const { cluster, fill, createOnA, service } = await start();
    await createOnA("db", mounting(["data"]));
    fill("a", 99);
    await cluster.run(6);
    await cluster.restart("db");
    await cluster.run(15);
    expect([service("db").updateStatus.state, cluster.nodeOf("db")]).toEqual(["completed", "a"]);
  });

  test("that waits for an engine is named in its problem", async () => {
    const { cluster, hang, createOnA, consequences } = await start();
    await createOnA("db", mounting(["data"]));
    hang("a");
    await cluster.restart("db");
    await cluster.run(20);
    expect(consequences()).toContain("The update of db waits for the engine");
  });
});
