/** An update stops no task before its successor can start. Real duties and agents, fake engines. */

import { describe, expect, test } from "vitest";
import { explainName } from "../../manager/features/plan/why.ts";
import { retried } from "../../manager/features/stacks/retries.ts";
import { noNodeWarnings } from "../../manager/orchestrator/global.ts";
import { rolledBackService } from "../../manager/orchestrator/next-spec.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { described, GIB, labelled, on, reserving, START_FIRST } from "../lib/volume-cases.ts";
import { mounting, VolumeCluster } from "../lib/volume-cluster.ts";

const NODES = ["a", "b", "c"];
const replicas = (Replicas) => ({ Mode: { Replicated: { Replicas } } });
const onFailure = (FailureAction, more = {}) => ({ UpdateConfig: { FailureAction, ...more } });
const PORT = {
  EndpointSpec: { Ports: [{ TargetPort: 1, PublishedPort: 1, PublishMode: "host" }] },
};
const GPU = { DiscreteResourceSpec: { Kind: "gpu", Value: 1 } };

/** The service `s` runs. Each node has 4 GiB and one GPU. */
async function running(spec) {
  const cluster = await VolumeCluster.start();
  const generic = [{ kind: "gpu", value: "vendor.com/gpu=0", count: 1 }];
  const resources = { nanoCpus: 1e9, memoryBytes: 4 * GIB, generic };
  for (const id of NODES) await cluster.changeNode(id, described({ resources }));
  await cluster.create("s", spec);
  await cluster.run(5);
  const service = () => cluster.store.view((tx) => tx.by("service", "name", "s")[0]);
  const containers = () =>
    NODES.flatMap((id) => [...cluster.machine(id).containers])
      .filter(([, one]) => one.service === "s" && one.state === "running")
      .map(([id]) => id);
  const setImagesMissing = (areMissing) => {
    for (const id of NODES) cluster.machine(id).lacksImages = areMissing;
  };
  const status = () => service().updateStatus;
  return { cluster, service, status, containers, setImagesMissing, before: containers() };
}

const KINDS = [
  ["a volume", mounting(["data"])],
  ["a volume and start-first", mounting(["data"], START_FIRST)],
  ["a volume that may be anywhere", mounting(["data"], labelled("anywhere"))],
  ["a volume and most of the memory", mounting(["data"], reserving(3))],
  ["no volume", mounting([], replicas(2))],
  ["start-first", mounting([], START_FIRST)],
  ["a canary", mounting([], { ...replicas(2), Labels: { "skep.update.canary": "100%" } })],
  ["a host port on each node", mounting([], { ...replicas(3), ...PORT })],
  ["a global one with a host port", mounting(["data"], { Mode: { Global: {} }, ...PORT })],
  [
    "each node's only GPU",
    mounting([], {
      ...replicas(3),
      TaskTemplate: { Resources: { Reservations: { GenericResources: [GPU] } } },
    }),
  ],
  [
    "one replica for each node, all at once",
    mounting([], {
      ...replicas(3),
      UpdateConfig: { Parallelism: 0 },
      TaskTemplate: { Placement: { MaxReplicas: 1 } },
    }),
  ],
];

describe.each(KINDS)("a service with %s", (_, spec) => {
  test("keeps its tasks without the image, and takes the next update under changing leaders", async () => {
    const { cluster, status, containers, setImagesMissing, before } = await running(spec);
    setImagesMissing(true);
    await cluster.restart("s");
    await cluster.run();
    expect(status()).toMatchObject({
      state: "paused",
      message: expect.stringMatching(/termination of task \w+: No such image$/),
    });
    expect(containers()).toEqual(before);
    setImagesMissing(false);
    await cluster.restart("s");
    for (let step = 0; step < 20; step++) {
      cluster.failOver();
      await cluster.run(1);
    }
    expect(containers().filter((id) => !before.includes(id))).toHaveLength(before.length);
    expect(new Set(cluster.nodesOf("s")).size).toBe(before.length);
    for (const id of NODES) expect(cluster.machine(id).mostWriters).toBeLessThan(2);
  });

  test("keeps its tasks if no node takes a new one, also through the rollback", async () => {
    const { cluster, service, status, containers, before } = await running(spec);
    await cluster.update("s", reserving(5));
    await cluster.run(25);
    expect(status().state).toBe("paused");
    expect(status().message).toMatch(
      /insufficient resources on \d node|5 GiB of memory needed, 4 GiB free/,
    );
    await cluster.store.update((tx) => {
      const back = rolledBackService(service(), undefined, cluster.clock.now());
      tx.update("service", back.service);
      tx.create("specRevision", back.revision);
    });
    await cluster.run();
    expect([status().state, containers()]).toEqual(["rollback_completed", before]);
  });
});

describe("an update whose task is rejected", () => {
  test("goes back, and shows the reason for long enough", async () => {
    const { cluster, status, containers, setImagesMissing, before } = await running(
      mounting(["data"], onFailure("rollback")),
    );
    setImagesMissing(true);
    await cluster.restart("s");
    await cluster.run(4);
    expect(status().message).toMatch(/^update rolled back .*No such image$/);
    await cluster.run();
    expect([status().state, containers()]).toEqual(["rollback_completed", before]);
  });

  test.each([onFailure("continue"), onFailure("rollback", { MaxFailureRatio: 1 })])(
    "goes on with the other slots, and then pauses: %j",
    async (config) => {
      const spec = mounting([], { Mode: { Global: {} }, ...config });
      const { cluster, status, containers, before } = await running(spec);
      cluster.machine("a").lacksImages = true;
      await cluster.restart("s");
      await cluster.run(20);
      expect(status()).toMatchObject({ state: "paused", message: expect.stringMatching(/image$/) });
      expect(containers().map((id) => before.includes(id))).toEqual([true, false, false]);
    },
  );

  test("does not get in through a crash of the old task", async () => {
    const { cluster } = await running(mounting(["data"]));
    const home = cluster.nodeOf("s");
    await cluster.update("s", mounting(["data", { Type: "bind", Source: "/no", Target: "/no" }]));
    await cluster.run();
    cluster.machine(home).endAll(1);
    await cluster.run();
    expect(cluster.nodeOf("s")).toBe(home);
  });

  test("leaves the old task on a node that a mistyped constraint excludes", async () => {
    const { cluster, status, containers, before } = await running(mounting(["data"]));
    await cluster.update("s", on("typo"));
    await cluster.run(25);
    cluster.failOver();
    await cluster.run();
    expect(status().message).toMatch(/\(node.id==typo is not true of it\)$/);
    expect(containers()).toEqual(before);
  });

  test("fails if the volume is not the one that had the data", async () => {
    const { cluster, status, containers, before } = await running(mounting(["data"]));
    cluster.machine(cluster.nodeOf("s")).volumes.set("data", "created:5");
    await cluster.restart("s");
    await cluster.run(25);
    expect(status().message).toContain("is not the one that had the data");
    expect(status().message).not.toContain("forget");
    expect(containers()).toEqual(before);
  });
});

describe("a successor", () => {
  test.each([false, true])("waits for a stop of minutes (older agent: %s)", async (isOld) => {
    const { cluster, status } = await running(mounting(["data"]));
    const home = cluster.nodeOf("s");
    cluster.agent(home).ignoresChecks = isOld;
    cluster.machine(home).stopMs = 120_000;
    await cluster.restart("s");
    await cluster.run(100);
    const why = cluster.store.view((tx) => explainName(tx, "s", cluster.clock.now()));
    expect(why.Waiting[0].Reason).toContain("starts when the old task has ended");
    await cluster.run(35);
    expect([status().state, cluster.machine(home).mostWriters]).toEqual(["completed", 1]);
  });

  test("waits for the container of a task that the managers have ended", async () => {
    const { cluster, before, containers } = await running(mounting(["data"]));
    const machine = cluster.machine(cluster.nodeOf("s"));
    machine.stopMs = 30_000;
    await cluster.restart("s");
    await cluster.run(5);
    await cluster.store.update((tx) => {
      const old = tx.get("task", before[0]);
      tx.update("task", { ...old, status: { ...old.status, state: "orphaned" } });
    });
    await cluster.run(40);
    expect([containers().length, machine.mostWriters]).toEqual([1, 1]);
    expect(containers()).not.toEqual(before);
  });

  test("waits for room that another service's task is giving up", async () => {
    const { cluster, status } = await running(mounting([], on("a")));
    await cluster.create("other", mounting([], { ...on("a"), ...PORT }));
    await cluster.run(3);
    cluster.machine("a").stopMs = 60_000;
    await cluster.remove("other");
    await cluster.update("s", PORT);
    await cluster.run(135);
    expect(status().state).toBe("completed");
  });

  test.each([1, 0])("goes where the spread is even (parallelism %i)", async (Parallelism) => {
    const spec = mounting([], { ...replicas(6), ...on("a"), UpdateConfig: { Parallelism } });
    const { cluster } = await running(spec);
    await cluster.update("s", { TaskTemplate: { Placement: {}, ForceUpdate: 1 } });
    await cluster.run(30);
    expect(cluster.nodesOf("s")).toEqual(["a", "a", "b", "b", "c", "c"]);
  });

  test("starts although its predecessor's node is down", async () => {
    const { cluster, status } = await running(mounting([]));
    await cluster.setState(cluster.nodeOf("s"), "down");
    await cluster.restart("s");
    await cluster.run(30);
    const wanted = cluster.tasks("s").filter(isWanted);
    expect(wanted).toMatchObject([{ specVersion: 2, status: { state: "running" } }]);
    expect(status().state).toBe("completed");
  });

  test("stops nothing at a home that was down during the update", async () => {
    const { cluster, status, containers, setImagesMissing, before } = await running(
      mounting(["data"]),
    );
    const home = cluster.nodeOf("s");
    await cluster.setState(home, "down");
    setImagesMissing(true);
    await cluster.restart("s");
    await cluster.run(60);
    await cluster.setState(home, "ready");
    await cluster.run();
    expect([status().state, containers()]).toEqual(["paused", before]);
  });

  test("that has no node does not keep a drained node from emptying", async () => {
    const { cluster } = await running(mounting([]));
    const node = cluster.nodeOf("s");
    await cluster.update("s", reserving(5));
    await cluster.run(2);
    await cluster.setAvailability(node, "drain");
    await cluster.run(3);
    expect(cluster.machine(node).running).toEqual([]);
  });
});

const NO_PATH = mounting([{ Type: "bind", Source: "/no", Target: "/no" }]).TaskTemplate;
const HOPELESS = [
  ["a bad mount", { TaskTemplate: NO_PATH }, /bind source path does not exist/],
  ["no room", reserving(5), /insufficient resources|5 GiB of memory needed/],
];
const GLOBAL = { Mode: { Global: {} } };

/** The spec versions of the tasks that run. */
function versions(cluster) {
  const tasks = cluster.tasks("s").filter(({ status }) => status.state === "running");
  return tasks.map(({ specVersion }) => specVersion);
}

describe.each(HOPELESS)("a crash during an update with %s", (_, change, reason) => {
  describe.each([
    ["a volume", mounting(["data"])],
    ["start-first", mounting([], START_FIRST)],
    ["three replicas", mounting([], replicas(3))],
    ["a global service", mounting([], GLOBAL)],
    ["the failure action continue", mounting([], onFailure("continue"))],
  ])("and %s", (_, spec) => {
    test.each([0, 0.5, 10])("after %d s brings back the spec that worked", async (seconds) => {
      const { cluster, status, before } = await running(spec);
      await cluster.store.update((tx) => {
        const [one] = tx.all("cluster");
        const Orchestration = { TaskHistoryRetentionLimit: 1 };
        tx.update("cluster", { ...one, spec: { ...one.spec, Orchestration } });
      });
      await cluster.update("s", change);
      await cluster.run(seconds);
      for (const id of NODES) cluster.machine(id).endAll(1);
      await cluster.run(2);
      cluster.failOver();
      await cluster.run(50);
      expect(status()).toMatchObject({ state: "paused", message: expect.stringMatching(reason) });
      expect(versions(cluster)).toEqual(before.map(() => 1));
    });
  });
});

test("a crash on the one node that lacks a path brings back the spec that worked there", async () => {
  const { cluster, status } = await running(mounting([], GLOBAL));
  cluster.machine("a").folders.set("/no", "created:1");
  await cluster.update("s", { TaskTemplate: NO_PATH });
  await cluster.run();
  cluster.machine("b").endAll(1);
  await cluster.run();
  expect([status().state, versions(cluster).sort()]).toEqual(["paused", [1, 1, 2]]);
});

test("a crash during a good update does not keep the old spec", async () => {
  const { cluster, status } = await running(mounting([], replicas(3)));
  await cluster.restart("s");
  for (const id of NODES) cluster.machine(id).endAll(1);
  await cluster.run(20);
  expect([status().state, versions(cluster)]).toEqual(["completed", [2, 2, 2]]);
});

const constrained = (Constraints, more = {}) => ({
  TaskTemplate: { ...more, Placement: { Constraints } },
});

describe("a global service's new constraints", () => {
  test.each([
    ["keep a node", ["node.id!=c"], ["node.id==a"], ["a"]],
    ["name other nodes", ["node.id==a"], ["node.id!=a"], ["b", "c"]],
  ])("that %s stop nothing until the update can start", async (_, from, to, nodes) => {
    const spec = mounting([], { ...GLOBAL, ...constrained(from) });
    const { cluster, status, containers, before } = await running(spec);
    await cluster.update("s", constrained(to, NO_PATH));
    await cluster.run();
    expect(status()).toMatchObject({ state: "paused", message: expect.stringMatching(/exist$/) });
    expect(containers()).toEqual(before);
    for (const id of NODES) cluster.machine(id).endAll(1);
    await cluster.run();
    expect(versions(cluster)).toEqual(before.map(() => 1));
    for (const id of NODES) cluster.machine(id).folders.set("/no", "created:1");
    await cluster.restart("s");
    await cluster.run(20);
    expect([status().state, cluster.nodesOf("s")]).toEqual(["completed", nodes]);
  });

  test.each([
    ["pause", /^update paused because there is no suitable node.*node.id==typo/],
    ["rollback", /^rollback completed/],
  ])(
    "that no node meets stop nothing if more changes, and the update ends with a %s",
    async (action, message) => {
      const spec = mounting([], { ...GLOBAL, ...onFailure(action) });
      const { cluster, status, containers, before } = await running(spec);
      await cluster.update("s", constrained(["node.id==typo"], { ForceUpdate: 1 }));
      await cluster.run(30);
      expect([status().message, containers()]).toEqual([expect.stringMatching(message), before]);
      await cluster.setAvailability("a", "drain");
      await cluster.run(2);
      expect(cluster.nodesOf("s")).toEqual(["b", "c"]);
    },
  );

  test.each([
    ["exclude some nodes", on("a"), ["a"]],
    ["exclude all nodes", on("off"), []],
  ])("that only %s stop their tasks at once", async (_, change, nodes) => {
    const { cluster } = await running(mounting([], GLOBAL));
    await cluster.update("s", change);
    await cluster.run(2);
    expect(cluster.nodesOf("s")).toEqual(nodes);
  });

  test("warn only if they stop the service", () => {
    const nodes = [{ id: "a", spec: {} }];
    const warnings = (change) =>
      noNodeWarnings(nodes, { Name: "s", ...GLOBAL, ...change }, { Name: "s", ...GLOBAL });
    expect([warnings(on("a")), warnings(on("off"))]).toEqual([
      [],
      ["no node meets the constraints of s, so the service stops on all nodes"],
    ]);
  });

  test("that only a drained node meets stop nothing", async () => {
    const { cluster, status, containers, before } = await running(
      mounting([], { ...GLOBAL, ...on("a") }),
    );
    await cluster.setAvailability("b", "drain");
    await cluster.update("s", on("b"));
    await cluster.run(30);
    expect([status().state, containers()]).toEqual(["paused", before]);
  });

  test.each([
    ["stop-first", {}, []],
    ["start-first", START_FIRST, ["b"]],
  ])("move a task to another node in the order %s", async (_, order, meanwhile) => {
    const { cluster, status } = await running(mounting([], { ...GLOBAL, ...on("a"), ...order }));
    cluster.machine("a").stopMs = 8_000;
    await cluster.update("s", on("b"));
    await cluster.run(5);
    expect(cluster.nodesOf("s").filter((id) => id !== "a")).toEqual(meanwhile);
    await cluster.run(15);
    expect([status().state, cluster.nodesOf("s")]).toEqual(["completed", ["b"]]);
  });
});

describe.each([
  ["a job", { Mode: { ReplicatedJob: { MaxConcurrent: 3, TotalCompletions: 5 } } }],
  ["a global job", { Mode: { GlobalJob: {} } }],
])("the update of %s", (_, mode) => {
  const spec = mounting([], { ...mode, ...reserving(3), ...onFailure("rollback") });

  test.each([...HOPELESS, ["no node", on("typo"), /no suitable node/]])(
    "with %s fails, and the run goes on",
    async (_, change, reason) => {
      const { cluster, status, containers, before } = await running(spec);
      await cluster.update("s", change);
      await cluster.run(25);
      expect(status()).toMatchObject({ state: "paused", message: expect.stringMatching(reason) });
      expect([containers(), before.length]).toEqual([before, 3]);
    },
  );

  test("takes over the room of the earlier run when a deploy tries it again", async () => {
    const { cluster, service, status, containers, before } = await running(spec);
    cluster.machine("b").lacksImages = true;
    await cluster.restart("s");
    await cluster.run(5);
    expect([status().state, containers()]).toEqual(["paused", before]);
    cluster.machine("b").lacksImages = false;
    for (const id of NODES) cluster.machine(id).stopMs = 3_000;
    await cluster.store.update((tx) =>
      tx.update("service", retried(tx, service(), cluster.clock.now(), false)),
    );
    for (let step = 0; step < 20; step++) {
      cluster.failOver();
      await cluster.run(0.5);
      expect(containers().length).toBeLessThan(4);
    }
    expect([status(), versions(cluster)]).toEqual([undefined, [2, 2, 2]]);
  });
});

test.each([
  ["no volume", mounting([], on("b"))],
  ["a volume that may be anywhere", mounting(["data"], { ...on("b"), ...labelled("anywhere") })],
])("a service with %s leaves its dead node once its constraint is gone", async (_, spec) => {
  const { cluster, status } = await running(spec);
  await cluster.setState("b", "down");
  await cluster.run(20);
  await cluster.update("s", { TaskTemplate: { Placement: { Constraints: [] } } });
  await cluster.run(15);
  const wanted = cluster.tasks("s").filter(isWanted);
  expect(wanted).toMatchObject([{ specVersion: 2, status: { state: "running" } }]);
  expect(status().state).toBe("completed");
});
