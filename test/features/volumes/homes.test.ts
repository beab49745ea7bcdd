/** The homes of volumes, from the scheduler to the agent's task loop. */
import { describe, expect, test } from "vitest";
import { explainName } from "../../../manager/features/plan/why.ts";
import type { Mount, ServiceSpec } from "../../../shared/domain/spec.ts";
import { described, GIB, labelled, on, reserving, withDb } from "../../lib/volume-cases.ts";
import { mounting, VolumeCluster } from "../../lib/volume-cluster.ts";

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

  test("with anywhere, the last of several replicas takes the home along, with a warning", async () => {
    const { cluster, home } = await withDb();
    await cluster.update("db", labelled("anywhere"));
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

  test("an agent that reports no check still gets the task", async () => {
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

  test("a volume with NFS options gets no home by an update that fails", async () => {
    const cluster = await VolumeCluster.start();
    for (const id of ["a", "b", "c"]) cluster.machine(id).volumes.set("data", "external");
    await cluster.create("db", mounting(["data"]));
    await cluster.run();
    for (const id of ["a", "b", "c"]) cluster.machine(id).lacksImages = true;
    await cluster.restart("db");
    await cluster.run();
    expect(cluster.list()).toMatchObject([{ State: "not local" }]);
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
      "node.id==d is not true of it",
      async (cluster, home) => {
        cluster.machine(home).endAll(255);
        await cluster.run(1);
        cluster.isJudged = false;
        await cluster.update("db", on("d"));
      },
    ],
  ])("when %s, until the home is forgotten", async (detail, fault) => {
    const { cluster, home } = await withDb();
    await cluster.addNode("d");
    await fault(cluster, home);
    await cluster.run(40);
    expect(cluster.nodesOf("db").filter((id) => id !== home)).toEqual([]);
    const move = /^it (is down|was removed)$/.test(detail)
      ? ""
      : detail.includes("drain")
        ? `To run it there: \`skep node update --availability active host-${home}\`. ` +
          "To take the data to another node: `skep volume move data host-d`. "
        : "To take the data to another node: `skep volume move data host-d`. ";
    expect(cluster.reasonOf("db")).toBe(
      `waits for volume data on host-${home} (${detail}). ${move}To start without the data: ` +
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

  test("when that has too little memory, and is offered only a move", async () => {
    const { cluster, home } = await withDb();
    await cluster.addNode("d");
    const resources = { nanoCpus: 1e9, memoryBytes: 2 * GIB, generic: [] };
    await cluster.changeNode(home, described({ resources }));
    cluster.machine(home).endAll(255);
    await cluster.run(1);
    await cluster.update("db", reserving(4));
    await cluster.run(40);
    expect(cluster.reasonOf("db")).toBe(
      `waits for volume data on host-${home} (4 GiB of memory needed, 2 GiB free). ` +
        "It starts when that node has room. " +
        "To take the data to another node: `skep volume move data host-d`.",
    );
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

  test("and starts nowhere when its service is removed", async () => {
    const { cluster, home } = await withDb();
    await cluster.setState(home, "down");
    await cluster.restart("db");
    await cluster.scale("db", 1);
    await cluster.remove("db");
    await cluster.run();
    expect(["a", "b", "c"].filter((id) => cluster.machine(id).volumes.size > 0)).toEqual([home]);
  });

  test("the label anywhere releases it", async () => {
    const { cluster, home } = await withDb();
    await cluster.setAvailability(home, "drain");
    await cluster.run();
    await cluster.update("db", labelled("anywhere"));
    await cluster.run();
    expect(cluster.nodeOf("db")).not.toBe(home);
  });

  test("a constraint that excludes the home gets a warning, and stops no task", async () => {
    const { cluster, home } = await withDb();
    expect(await cluster.update("db", on("x"))).toEqual([
      `db: its constraints exclude host-${home}, which has volume data, so its task will wait`,
    ]);
    await cluster.run(60);
    expect(cluster.tasks("db")[0]).toMatchObject({ nodeId: home, status: { state: "running" } });
    cluster.machine(home).endAll(1);
    await cluster.run(30);
    expect(cluster.nodeOf("db")).toBe(home);
  });

  test("when its volumes have different homes", async () => {
    const cluster = await VolumeCluster.start();
    await cluster.create("one", mounting(["x"], on("a")));
    await cluster.create("two", mounting(["y"], on("b")));
    await cluster.run();
    cluster.isJudged = false;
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
      cluster.machine(home).endAll(255);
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
