/** The homes of volumes, from the scheduler to the agent's task loop. */
import { describe, expect, test } from "vitest";
import { obstacleOf } from "../manager/orchestrator/rebalance-plan.ts";
import { explainName } from "../manager/plan/why.ts";
import { policyWarnings } from "../manager/volumes/warnings.ts";
import type { Node, Service, Task } from "../shared/domain/objects.ts";
import type { Mount, ServiceSpec } from "../shared/domain/spec.ts";
import { mounting, VolumeCluster } from "./lib/volume-cluster.ts";

const GIB = 2 ** 30;
const START_FIRST: ServiceSpec = { UpdateConfig: { Order: "start-first" } };
const labelled = (value: string): ServiceSpec => ({ Labels: { "skep.volume": value } });
const on = (id: string): ServiceSpec => ({
  TaskTemplate: { Placement: { Constraints: [`node.id==${id}`] } },
});
const ANY_NODE: ServiceSpec = { TaskTemplate: { Placement: {} } };
const reserving = (gib: number): ServiceSpec => ({
  TaskTemplate: { Resources: { Reservations: { MemoryBytes: gib * GIB } } },
});
const described = (change: Partial<NonNullable<Node["description"]>>) => (node: Node) => ({
  description: { ...(node.description as NonNullable<Node["description"]>), ...change },
});

/** The service db runs with the volume data. Its home is the busiest node, so the last choice. */
async function withDb(
  spec: ServiceSpec = {},
  policy: "home" | "anywhere" = "home",
): Promise<{ cluster: VolumeCluster; home: string }> {
  const cluster = await VolumeCluster.start(policy);
  await cluster.create("db", mounting(["data"], spec));
  await cluster.run(4);
  const home = cluster.nodeOf("db");
  await cluster.create(
    "busy",
    mounting([], { ...on(home), Mode: { Replicated: { Replicas: 2 } } }),
  );
  await cluster.run(2);
  return { cluster, home };
}

describe("a task returns to its volume", () => {
  test("after an update, a crash, a scale to 0 and a new deploy", async () => {
    const { cluster, home } = await withDb();
    const identity = cluster.machine(home).volumes.get("data");
    const changes = [
      () => cluster.restart("db"),
      () => cluster.machine(home).endAll(1),
      () => cluster.scale("db", 0).then(() => cluster.run(3).then(() => cluster.scale("db", 1))),
      () => cluster.remove("db").then(() => cluster.create("db", mounting(["data"]))),
    ];
    for (const change of changes) {
      await change();
      cluster.failOver();
      await cluster.run();
      expect(cluster.nodeOf("db")).toBe(home);
    }
    expect(cluster.machine(home).volumes.get("data")).toBe(identity);
    expect(cluster.events).toEqual([]);
    expect(cluster.list()).toMatchObject([{ Name: "data", State: "ready", Services: ["db"] }]);
  });

  test("the home is in the entry of the first placement", async () => {
    const cluster = await VolumeCluster.start();
    const entries: string[][] = [];
    cluster.store.watch(
      () => {},
      ({ changes }) => entries.push(changes.map(({ table }) => table)),
    );
    await cluster.create("db", mounting(["data"]));
    await cluster.run(3);
    expect(entries.find((tables) => tables.includes("volumeHome"))).toEqual(["volumeHome", "task"]);
  });

  test("each slot has the home of its own volume", async () => {
    const cluster = await VolumeCluster.start();
    const spec = { Mode: { Replicated: { Replicas: 3 } } };
    await cluster.create("db", mounting(["{{.Service.Name}}-{{.Task.Slot}}"], spec));
    await cluster.run();
    const homes = cluster.homes();
    expect(Object.keys(homes)).toEqual(["db-1", "db-2", "db-3"]);
    expect(cluster.nodesOf("db")).toEqual(["a", "b", "c"]);
    await cluster.setAvailability(homes["db-2"] ?? "", "drain");
    await cluster.run();
    expect(cluster.nodesOf("db")).toHaveLength(2);
    expect(cluster.tasks("db").map(({ status }) => status.err ?? "")).toContainEqual(
      expect.stringContaining("waits for volume db-2"),
    );
    await cluster.setAvailability(homes["db-2"] ?? "", "active");
    await cluster.scale("db", 1);
    await cluster.run();
    await cluster.scale("db", 3);
    await cluster.run();
    for (const [name, id] of Object.entries(homes)) {
      expect([...cluster.machine(id).volumes.keys()]).toEqual([name]);
    }
    expect(cluster.nodesOf("db")).toEqual(["a", "b", "c"]);
  });

  test("after a scale from 1 to 3 and back, with an update between", async () => {
    const { cluster, home } = await withDb();
    await cluster.addNode("d");
    await cluster.scale("db", 3);
    await cluster.run();
    expect(new Set(cluster.nodesOf("db")).size).toBe(3);
    await cluster.restart("db");
    await cluster.run(20);
    await cluster.scale("db", 1);
    await cluster.run();
    expect(cluster.nodeOf("db")).toBe(home);
    expect(cluster.events).toEqual([]);
  });

  test("the last of several replicas takes the home along, with a warning", async () => {
    const { cluster, home } = await withDb();
    await cluster.scale("db", 2);
    await cluster.setAvailability(home, "drain");
    await cluster.run();
    await cluster.setAvailability(home, "active");
    await cluster.scale("db", 1);
    await cluster.run();
    expect(cluster.homes()).toEqual({ data: cluster.nodeOf("db") });
    expect(cluster.events[0]?.["warning"]).toContain(`the earlier data are on host-${home}`);
  });

  test("a job runs where its volume is", async () => {
    const { cluster, home } = await withDb();
    await cluster.create("dump", mounting(["data"], { Mode: { ReplicatedJob: {} } }));
    await cluster.run();
    expect(cluster.nodeOf("dump")).toBe(home);
  });

  test("an agent of 0.2.0 checks nothing, and still gets the task", async () => {
    const cluster = await VolumeCluster.start();
    for (const id of ["a", "b", "c"]) cluster.agent(id).ignoresChecks = true;
    await cluster.create("db", mounting(["data"]));
    await cluster.run();
    const home = cluster.nodeOf("db");
    await cluster.setAvailability(home, "drain");
    await cluster.run();
    expect(cluster.reasonOf("db")).toContain(`waits for volume data on host-${home}`);
  });
});

describe("volumes without a home", () => {
  const options = (Options: Record<string, string>): Mount => ({
    ...{ Type: "volume", Source: "data", Target: "/d" },
    VolumeOptions: { DriverConfig: { Name: "local", Options } },
  });
  test.each<readonly [string, ServiceSpec]>([
    ["a global service", mounting(["data"], { Mode: { Global: {} } })],
    ["replicas on one name", mounting(["data"], { Mode: { Replicated: { Replicas: 2 } } })],
    ["NFS", mounting([options({ type: "nfs", o: "addr=192.0.2.1", device: ":/data" })])],
    ["a bind in disguise", mounting([options({ type: "none", o: "bind", device: "/srv" })])],
    ["an anonymous volume", mounting([{ Type: "volume", Target: "/d" }])],
    ["a name for each node", mounting(["data-{{.Node.Hostname}}"])],
    ["a name for each task", mounting(["{{.Task.Name}}"])],
  ])("%s", async (_name, spec) => {
    const cluster = await VolumeCluster.start();
    await cluster.create("db", spec);
    await cluster.run(3);
    expect(cluster.nodesOf("db")).not.toEqual([]);
    expect(cluster.homes()).toEqual({});
  });

  test("a volume that somebody made with NFS options fails over", async () => {
    const cluster = await VolumeCluster.start();
    for (const id of ["a", "b", "c"]) cluster.machine(id).volumes.set("data", "external");
    await cluster.create("db", mounting(["data"]));
    await cluster.run();
    const first = cluster.nodeOf("db");
    await cluster.setAvailability(first, "drain");
    await cluster.run();
    expect(cluster.nodeOf("db")).not.toBe(first);
    expect(cluster.events).toEqual([]);
    expect(cluster.list()).toMatchObject([{ State: "not local", Node: "" }]);
  });

  test("a first task that never ran leaves no home", async () => {
    const cluster = await VolumeCluster.start();
    cluster.machine("a").lacksImages = true;
    await cluster.create("db", mounting(["data"], on("a")));
    await cluster.run();
    expect(cluster.tasks("db")[0]?.status.state).toBe("rejected");
    await cluster.update("db", on("b"));
    await cluster.run();
    expect(cluster.homes()).toEqual({ data: cluster.nodeOf("db") });
    expect(cluster.events).toEqual([]);
  });
});

describe("a task waits for its home", () => {
  type Fault = (cluster: VolumeCluster, home: string) => Promise<unknown>;
  test.each<readonly [string, Fault]>([
    ["it is down", (cluster, home) => cluster.setState(home, "down")],
    ["it was removed", (cluster, home) => cluster.removeNode(home)],
    ["its availability is drain", (cluster, home) => cluster.setAvailability(home, "drain")],
    [
      "4 GiB needed, 2 GiB free",
      async (cluster, home) => {
        await cluster.changeNode(
          home,
          described({ resources: { nanoCpus: 1e9, memoryBytes: 2 * GIB, generic: [] } }),
        );
        await cluster.update("db", reserving(4));
      },
    ],
    ["node.id==d is not true of it", (cluster) => cluster.update("db", on("d"))],
  ])("when %s, until the home is forgotten", async (detail, fault) => {
    const { cluster, home } = await withDb();
    await cluster.addNode("d");
    await fault(cluster, home);
    await cluster.run(40);
    expect(cluster.nodesOf("db").filter((id) => id !== home)).toEqual([]);
    expect(cluster.reasonOf("db")).toBe(
      `waits for volume data on host-${home} (${detail}). To start without the data: ` +
        "`skep volume forget data`, or the label skep.volume=anywhere",
    );
    await cluster.forget("data");
    await cluster.run();
    const [next] = cluster.nodesOf("db").filter((id) => id !== home);
    expect(cluster.homes()).toEqual({ data: next });
    expect(cluster.events.map((one) => one["warning"] ?? one["forgotten"])).toEqual([
      `host-${home}`,
      `db.1 started on host-${next} with a new volume data; the earlier data are on host-${home}`,
    ]);
  });

  test("and starts there when the node has rebooted", async () => {
    const { cluster, home } = await withDb();
    await cluster.setState(home, "down");
    cluster.machine(home).endAll(255);
    await cluster.run(40);
    await cluster.setState(home, "ready");
    await cluster.run();
    expect(cluster.nodeOf("db")).toBe(home);
  });

  test("`why` names the volume for each other node", async () => {
    const { cluster, home } = await withDb();
    await cluster.setAvailability(home, "drain");
    await cluster.run();
    const why = cluster.store.view((tx) => explainName(tx, "db", cluster.clock.now()));
    expect(why.Waiting[0]?.Nodes?.map(({ Refusal }) => Refusal).sort()).toEqual([
      "its availability is drain",
      `volume data is on host-${home}`,
      `volume data is on host-${home}`,
    ]);
  });

  test("the label anywhere releases it", async () => {
    const { cluster, home } = await withDb();
    await cluster.setAvailability(home, "drain");
    await cluster.run();
    await cluster.update("db", labelled("anywhere"));
    await cluster.run();
    expect(cluster.nodeOf("db")).not.toBe(home);
  });

  test("a constraint that excludes the home gets a warning", async () => {
    const { cluster, home } = await withDb();
    expect(await cluster.update("db", on("x"))).toEqual([
      `db: its constraints exclude host-${home}, which has volume data, so its task will wait`,
    ]);
  });

  test("when its volumes have different homes", async () => {
    const cluster = await VolumeCluster.start();
    await cluster.create("one", mounting(["x"], on("a")));
    await cluster.create("two", mounting(["y"], on("b")));
    await cluster.run();
    await cluster.create("both", mounting(["x", "y"]));
    await cluster.run();
    expect(cluster.reasonOf("both")).toContain("different homes: x on host-a, y on host-b");
    await expect(cluster.forget("y")).rejects.toThrow("volume y is in use by two.1 on host-b");
    await cluster.remove("two");
    await cluster.run();
    await cluster.forget("y");
    await cluster.run();
    expect(cluster.nodeOf("both")).toBe("a");
  });

  test("a forgotten volume that nothing uses leaves no record", async () => {
    const { cluster } = await withDb();
    await cluster.remove("db");
    await cluster.run();
    expect(cluster.list()).toMatchObject([{ Name: "data", Services: [] }]);
    await expect(cluster.forget("data", "typo")).rejects.toThrow('volume "typo" has no home');
    expect(cluster.list()).toHaveLength(1);
    await cluster.forget("data");
    await cluster.run(1);
    expect(cluster.homes()).toEqual({});
  });

  test("another node takes the task only if it proves that it has the home's engine", async () => {
    const { cluster, home } = await withDb();
    const engine = { runtime: "docker", engineId: "E", networkHost: "proof/1" } as const;
    const [twin = "", liar = ""] = ["a", "b", "c"].filter((id) => id !== home);
    await cluster.changeNode(home, described(engine));
    await cluster.changeNode(liar, described({ ...engine, networkHost: "other/1" }));
    await cluster.setAvailability(home, "drain");
    await cluster.run();
    expect(cluster.nodesOf("db")).toEqual([]);
    cluster.machine(twin).volumes.set("data", cluster.machine(home).volumes.get("data") ?? "");
    await cluster.changeNode(twin, described(engine));
    await cluster.run();
    expect(cluster.nodeOf("db")).toBe(twin);
    expect(cluster.events).toEqual([]);
  });
});

describe("the agent's check", () => {
  test.each([
    ["missing", undefined, "volume data is gone from"],
    ["replaced", "created:5", "is not the one that had the data"],
  ])("a %s volume starts nothing, until it is back or forgotten", async (State, other, text) => {
    const { cluster, home } = await withDb();
    const { volumes } = cluster.machine(home);
    const identity = volumes.get("data") ?? "";
    const lose = async (): Promise<void> => {
      if (other === undefined) volumes.delete("data");
      else volumes.set("data", other);
      await cluster.restart("db");
      await cluster.run(60);
    };
    await lose();
    expect(cluster.nodesOf("db")).toEqual([]);
    expect(volumes.get("data")).toBe(other);
    expect(cluster.tasks("db")).toHaveLength(2);
    expect(cluster.reasonOf("db")).toContain(text);
    expect(cluster.list()).toMatchObject([{ State }]);
    volumes.set("data", identity);
    await cluster.run();
    expect([cluster.nodeOf("db"), cluster.reasonOf("db")]).toEqual([home, ""]);
    await lose();
    await cluster.forget("data");
    await cluster.run();
    expect(cluster.list()).toMatchObject([{ State: "ready", NodeID: cluster.nodeOf("db") }]);
    expect(cluster.events.at(-1)?.["warning"]).toBe(
      `db.1 started on host-${home} with a new volume data`,
    );
  });

  test("with anywhere, each start on a replaced volume is an event", async () => {
    const { cluster, home } = await withDb(labelled("anywhere"));
    for (const count of [1, 2]) {
      cluster.machine(home).volumes.delete("data");
      await cluster.restart("db");
      await cluster.run();
      expect(cluster.nodeOf("db")).toBe(home);
      expect(cluster.events).toHaveLength(count);
    }
  });
});

describe("one writer", () => {
  type Change = (cluster: VolumeCluster) => Promise<unknown>;
  test.each<readonly [string, Change]>([
    ["an update", (cluster) => cluster.restart("db")],
    [
      "a scale to 0 and back",
      (c) =>
        c
          .scale("db", 0)
          .then(() => c.run(1))
          .then(() => c.scale("db", 1)),
    ],
    ["a new deploy", (c) => c.remove("db").then(() => c.create("db", mounting(["data"])))],
  ])("%s waits for a stop that takes minutes", async (_name, change) => {
    const { cluster, home } = await withDb(START_FIRST);
    cluster.machine(home).stopMs = 120_000;
    await change(cluster);
    await cluster.run(100);
    expect(cluster.reasonOf("db")).toMatch(/^waits for the end of task \w+ on host-/);
    await cluster.run(30);
    expect([cluster.nodeOf("db"), cluster.reasonOf("db")]).toEqual([home, ""]);
    expect(cluster.machine(home).mostWriters).toBe(1);
  });

  test("start-first is a warning, unless the volume is shared or read-only", async () => {
    const { cluster, home } = await withDb();
    expect(await cluster.update("db", START_FIRST)).toEqual([
      "db: start-first runs as stop-first, because two tasks would write volume data. " +
        "If they may, add the label skep.volume=shared",
    ]);
    const readOnly = { Type: "volume", Source: "data", Target: "/d", ReadOnly: true } as const;
    expect(await cluster.create("reader", mounting([readOnly], START_FIRST))).toEqual([]);
    expect(await cluster.update("db", labelled("shared"))).toEqual([]);
    await cluster.restart("db");
    await cluster.run();
    expect([cluster.nodeOf("db"), cluster.machine(home).mostWriters]).toEqual([home, 2]);
  });

  test("a drain stops the task before another starts", async () => {
    const { cluster, home } = await withDb({ ...START_FIRST, ...labelled("anywhere") });
    cluster.machine(home).stopMs = 90_000;
    await cluster.setAvailability(home, "drain");
    await cluster.run(80);
    expect(cluster.nodesOf("db")).toEqual([home]);
    await cluster.run(20);
    expect(cluster.nodeOf("db")).not.toBe(home);
  });

  test("the switch ends a start-first update whose new task waits", async () => {
    const { cluster, home } = await withDb({ ...START_FIRST, ...on("a") }, "anywhere");
    await cluster.setAvailability(home, "pause");
    await cluster.restart("db");
    await cluster.run();
    await cluster.act("set-volume-policy", { Policy: "home" });
    await cluster.setAvailability(home, "active");
    await cluster.run();
    expect(cluster.tasks("db").map(({ status }) => status.state)).toEqual(["shutdown", "running"]);
    expect(cluster.machine(home).mostWriters).toBe(1);
  });

  test("the agent waits for a container whose task the managers have given up", async () => {
    const { cluster, home } = await withDb();
    cluster.machine(home).stopMs = 8_000;
    await cluster.setState(home, "down");
    await cluster.store.update((tx) => {
      const task = tx.get("task", (cluster.tasks("db")[0] as Task).id) as Task;
      tx.update("task", { ...task, status: { ...task.status, state: "orphaned" } });
    });
    await cluster.run(30);
    await cluster.setState(home, "ready");
    await cluster.run(20);
    expect([cluster.nodeOf("db"), cluster.machine(home).mostWriters]).toEqual([home, 1]);
  });

  test("a rebalance leaves the task at home", async () => {
    const { cluster } = await withDb();
    const obstacle = cluster.store.view((tx) =>
      obstacleOf(tx, tx.by("service", "name", "db")[0] as Service),
    );
    expect(obstacle).toBe("its tasks run where their volumes are");
  });
});

describe("services that share a volume", () => {
  const inStack = (spec: ServiceSpec): ServiceSpec =>
    mounting(["store"], { ...spec, Labels: { "com.docker.stack.namespace": "s" } });
  test.each(["a", "b", "c"])(
    "run together on %s, which only the later one asks for",
    async (id) => {
      const cluster = await VolumeCluster.start();
      await cluster.create("reader", inStack({}));
      await cluster.run(2);
      await cluster.create("writer", inStack(on(id)));
      await cluster.run();
      expect([cluster.nodeOf("reader"), cluster.nodeOf("writer")]).toEqual([id, id]);
    },
  );

  test("take a node with room for both", async () => {
    const cluster = await VolumeCluster.start();
    await cluster.addNode("large", { memoryBytes: 16 * GIB });
    await cluster.create("busy", mounting([], on("large")));
    await cluster.create("reader", inStack(reserving(5)));
    await cluster.create("writer", inStack(reserving(5)));
    await cluster.run();
    expect([cluster.nodeOf("reader"), cluster.nodeOf("writer")]).toEqual(["large", "large"]);
  });

  test("fail over together", async () => {
    const { cluster, home } = await withDb({}, "anywhere");
    await cluster.create("reader", mounting(["data"]));
    await cluster.run();
    await cluster.setAvailability(home, "drain");
    await cluster.run();
    expect(cluster.nodeOf("reader")).toBe(cluster.nodeOf("db"));
  });

  test("one that fails over leaves the home to one that waits", async () => {
    const { cluster, home } = await withDb();
    await cluster.create("reader", mounting(["data"], labelled("anywhere")));
    await cluster.run();
    await cluster.setAvailability(home, "drain");
    await cluster.run();
    expect([cluster.nodesOf("db"), cluster.homes()]).toEqual([[], { data: home }]);
    expect(cluster.events[0]?.["warning"]).toContain(
      `reader.1 started on host-${cluster.nodeOf("reader")}`,
    );
  });
});

describe("a cluster that was upgraded", () => {
  test("fails over with a warning, and then keeps to the new volume", async () => {
    const { cluster, home } = await withDb({}, "anywhere");
    expect(cluster.store.view(policyWarnings)).toHaveLength(1);
    await cluster.setAvailability(home, "drain");
    await cluster.run();
    const next = cluster.nodeOf("db");
    expect(cluster.events).toEqual([
      {
        name: "data",
        warning: `db.1 started on host-${next} with a new volume data; the earlier data are on host-${home}`,
      },
    ]);
    await cluster.setAvailability(home, "active");
    await cluster.restart("db");
    await cluster.run();
    expect(cluster.nodeOf("db")).toBe(next);
  });

  test("keeps its update order", async () => {
    const { cluster, home } = await withDb(START_FIRST, "anywhere");
    expect(await cluster.restart("db")).toEqual([]);
    await cluster.run();
    expect([cluster.nodeOf("db"), cluster.machine(home).mostWriters]).toEqual([home, 2]);
  });

  test("waits for the room of the task that stops, and for a restart of skepd", async () => {
    const { cluster, home } = await withDb(reserving(5), "anywhere");
    cluster.machine(home).stopMs = 3_000;
    await cluster.restart("db");
    await cluster.run();
    expect(cluster.nodeOf("db")).toBe(home);
    await cluster.setState(home, "disconnected");
    await cluster.restart("db");
    await cluster.run();
    await cluster.setState(home, "ready");
    await cluster.run();
    expect(cluster.nodeOf("db")).toBe(home);
  });

  test("keeps the old home if the new task never ran", async () => {
    const { cluster, home } = await withDb({}, "anywhere");
    for (const id of ["a", "b", "c"]) cluster.machine(id).lacksImages = id !== home;
    await cluster.setAvailability(home, "drain");
    await cluster.run(3);
    await cluster.setAvailability(home, "active");
    await cluster.run(20);
    expect([cluster.nodeOf("db"), cluster.events]).toEqual([home, []]);
  });

  async function halfUpgraded(): Promise<VolumeCluster> {
    const cluster = await VolumeCluster.start("anywhere");
    await cluster.changeNode("a", (node) => ({
      ...described({ skepVersion: "0.2.0" })(node),
      spec: { ...node.spec, Role: "manager" },
      role: "manager",
    }));
    return cluster;
  }

  test("stores no home beside an older manager, and adopts the homes afterwards", async () => {
    const cluster = await halfUpgraded();
    await cluster.create("db", mounting(["data"], on("b")));
    await cluster.create("busy", mounting([], on("b")));
    await cluster.create(
      "done",
      mounting(["old"], {
        TaskTemplate: { ...on("c").TaskTemplate, RestartPolicy: { Condition: "none" } },
      }),
    );
    await cluster.run();
    cluster.machine("c").endAll(0);
    await cluster.update("db", ANY_NODE);
    await cluster.restart("db");
    await cluster.run();
    expect([cluster.nodeOf("db"), cluster.homes()]).toEqual(["b", {}]);
    expect(cluster.store.view((tx) => tx.level)).toBe(2);
    await expect(cluster.act("set-volume-policy", { Policy: "home" })).rejects.toThrow("host-a");
    await cluster.changeNode("a", described({ skepVersion: "0.3.0" }));
    await cluster.run(1);
    expect(cluster.homes()).toEqual({ data: "b", old: "c" });
    expect(await cluster.act("set-volume-policy", { Policy: "home" })).toEqual([]);
    expect(cluster.store.view(policyWarnings)).toEqual([]);
    cluster.machine("b").volumes.delete("data");
    await cluster.restart("db");
    await cluster.run();
    expect(cluster.reasonOf("db")).toContain("volume data is gone from host-b");
  });

  test("the switch names a task that runs away from its volume's home", async () => {
    const cluster = await halfUpgraded();
    await cluster.create("writer", mounting(["data"], on("b")));
    await cluster.run();
    await cluster.create("reader", mounting(["data"], on("c")));
    await cluster.run();
    await cluster.changeNode("a", described({ skepVersion: "0.3.0" }));
    await cluster.run(1);
    expect(await cluster.act("set-volume-policy", { Policy: "home" })).toEqual([
      expect.stringContaining("reader.1 runs on host-c, but the home of volume data is host-b"),
    ]);
    await cluster.remove("writer");
    await cluster.run();
    expect([cluster.nodeOf("reader"), cluster.homes()]).toEqual(["c", { data: "b" }]);
  });
});
