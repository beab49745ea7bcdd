/** Who may write a volume: one task of a slot, services that share it, and tasks that fail over. */
import { describe, expect, test } from "vitest";
import { obstacleOf } from "../../../manager/features/rebalance/rebalance-plan.ts";
import { policyWarnings } from "../../../manager/volumes/warnings.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import {
  ANY_NODE,
  GIB,
  labelled,
  on,
  reserving,
  START_FIRST,
  withDb,
} from "../../lib/volume-cases.ts";
import { mounting, VolumeCluster } from "../../lib/volume-cluster.ts";

describe("one writer", () => {
  type Change = (cluster: VolumeCluster) => Promise<unknown>;
  test.each<readonly [string, Change]>([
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
        "If they may, add the label skep.volume=shared. Two writers destroy the data of most databases",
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

  test("a container outlives a long gap, and its waiting replacement goes", async () => {
    const { cluster, home } = await withDb();
    const [first] = cluster.tasks("db");
    await cluster.setState(home, "down");
    await cluster.run(60);
    await cluster.setState(home, "ready");
    await cluster.run();
    expect(cluster.tasks("db")).toMatchObject([{ id: first?.id, desiredState: "running" }]);
  });

  test("after forget, the old container stops when its node returns", async () => {
    const { cluster, home } = await withDb({ Labels: { "skep.failover": "never" } });
    await cluster.create("every", mounting(["data"], { Mode: { Global: {} } }));
    await cluster.run(2);
    await cluster.setState(home, "down");
    await cluster.run(2);
    await cluster.forget("data");
    await cluster.run(3);
    const [next] = cluster.nodesOf("db").filter((id) => id !== home);
    await cluster.setState(home, "ready");
    await cluster.run();
    expect([cluster.nodesOf("db"), cluster.homes()]).toEqual([[next], { data: next }]);
    expect(cluster.tasks("every").map(({ status }) => status.state)).toEqual(
      Array(3).fill("running"),
    );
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

  test.each([14, 14.5, 15, 15.5, 16, 20, 40])(
    "has its home where the task runs after a gap of %d s",
    async (seconds) => {
      const { cluster, home } = await withDb({}, "anywhere");
      await cluster.setState(home, "down");
      await cluster.run(seconds);
      await cluster.setState(home, "ready");
      await cluster.run();
      expect(cluster.homes()).toEqual({ data: cluster.nodeOf("db") });
    },
  );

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

  /** Leaves the store as 0.2.0 wrote it, which knew no homes. */
  async function forgetHomes(cluster: VolumeCluster): Promise<void> {
    await cluster.store.update((tx) => {
      for (const { id } of [...tx.all("volumeHome")]) tx.remove("volumeHome", id);
      for (const { volumes: _, ...task } of [...tx.all("task")]) tx.update("task", task);
    });
  }

  test("adopts the homes of the tasks that 0.2.0 has stored", async () => {
    const cluster = await VolumeCluster.start("anywhere");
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
    await forgetHomes(cluster);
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
    const cluster = await VolumeCluster.start("anywhere");
    await cluster.create("writer", mounting(["data"], on("b")));
    await cluster.run();
    await cluster.create("reader", mounting(["data"], on("c")));
    await cluster.run();
    await forgetHomes(cluster);
    await cluster.run(1);
    expect(await cluster.act("set-volume-policy", { Policy: "home" })).toEqual([
      expect.stringContaining("reader.1 runs on host-c, but the home of volume data is host-b"),
    ]);
    await cluster.remove("writer");
    await cluster.run();
    expect([cluster.nodeOf("reader"), cluster.homes()]).toEqual(["c", { data: "b" }]);
  });
});
