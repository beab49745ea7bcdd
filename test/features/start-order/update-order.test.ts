/** Updates that wait for other services. They are sent one by one, or as a whole stack. */

import { describe, expect, test } from "vitest";
import { networkFor } from "../../../manager/allocator/testing.ts";
import { removeFile } from "../../../manager/control/file-writes.ts";
import { comingTasks, holdExplainer } from "../../../manager/gateway/held-tasks.ts";
import { NOT_RUN_AGAIN } from "../../../shared/domain/labels/start-condition.ts";
import type { Task } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { member, OrderCluster } from "../../lib/order-cluster.ts";

const awaiting = (what: string, more = {}) => ({
  Labels: { "skep.after": what, "skep.after.updates": "on", ...more },
});
const replicas = (Replicas: number) => ({ Mode: { Replicated: { Replicas } } });
const ONCE = { TaskTemplate: { RestartPolicy: { Condition: "none" } } } as const;
const KINDS: readonly (readonly [string, ServiceSpec])[] = [
  ["a job", { ...ONCE, Mode: { ReplicatedJob: {} } }],
  ["a service that runs once", ONCE],
];
const app = (version: number, more: ServiceSpec = {}) =>
  member("app", version, "serve", { ...awaiting("migrate:completed"), ...replicas(2), ...more });

function expectOrder({ log }: OrderCluster, ...lines: readonly string[]): void {
  expect([...new Set(log.filter((line) => lines.includes(line)))]).toEqual(lines);
}

describe.each(KINDS)("the migration is %s", (_, kind) => {
  const migrate = (version: number, script = "complete", more: ServiceSpec = {}) =>
    member("migrate", version, script, { ...kind, ...more });

  async function deployed(more: ServiceSpec = {}): Promise<OrderCluster> {
    const cluster = await OrderCluster.start();
    await cluster.send(migrate(1), app(1, more));
    await cluster.run(10);
    expectOrder(cluster, "migrate:1 complete", "app:1 starting");
    return cluster;
  }

  async function failed(more: ServiceSpec = {}): Promise<OrderCluster> {
    const cluster = await deployed(more);
    await cluster.send(app(2, more), migrate(2, "failed"));
    await cluster.run(10);
    return cluster;
  }

  test("the app waits for a migration whose update comes 20 s after its own", async () => {
    const cluster = await deployed();
    await cluster.send(app(2));
    await cluster.run(20);
    expect(cluster.why("app")).toBe(
      "waits for s_migrate: completed; an update of s_migrate may come until 30 s after the deploy's last call",
    );
    cluster.failOver();
    await cluster.send(migrate(2));
    await cluster.run(2);
    expect(cluster.service("app").updateStatus).toMatchObject({
      state: "updating",
      message: "waits for s_migrate: completed",
    });
    await cluster.run(18);
    expectOrder(cluster, "migrate:2 complete", "app:1 shutdown", "app:2 starting");
    expect(cluster.service("app").updateStatus?.state).toBe("completed");
    expect(cluster.service("migrate").updateStatus?.state ?? "completed").toBe("completed");
  });

  test("the app goes on after 30 s if no update of the migration comes", async () => {
    const cluster = await deployed();
    await cluster.send(app(2));
    await cluster.run(29);
    expect(cluster.starts("app:2")).toBe(0);
    await cluster.run(10);
    expect(cluster.images("app")).toEqual(["app:2", "app:2"]);
  });

  test("a new service does not start on the strength of the old migration", async () => {
    const cluster = await deployed();
    await cluster.send(member("worker", 2, "serve", awaiting("migrate:completed")));
    await cluster.run(10);
    await cluster.send(migrate(2));
    await cluster.run(10);
    expectOrder(cluster, "migrate:2 complete", "worker:2 starting");
  });

  test("an update that needs no new run tells the client that it is done", async () => {
    const cluster = await OrderCluster.start();
    // A stack file leaves out the replicas, and `docker service update` sends the default back.
    await cluster.send(migrate(1, "complete", { Mode: kind.Mode ?? { Replicated: {} } }), app(1));
    await cluster.run(10);
    await cluster.send(migrate(1, "complete", { Labels: { any: "label" } }));
    await cluster.run(10);
    const isJob = kind.Mode !== undefined;
    const { updateStatus } = cluster.service("migrate");
    expect([cluster.starts("migrate:1"), updateStatus?.state]).toEqual(
      isJob ? [2, undefined] : [1, "completed"],
    );
  });

  test("a scaling, and a deploy that changes nothing, wait for nothing", async () => {
    const cluster = await deployed();
    await cluster.send(app(1, replicas(3)), migrate(1));
    expect(cluster.service("app").hold).toBeUndefined();
    await cluster.run(3);
    expect(cluster.images("app")).toHaveLength(3);
  });

  test("after a failure the old version serves through crashes, lost nodes, drains and scaling", async () => {
    const cluster = await failed();
    const reason =
      "waits for s_migrate: completed; s_migrate failed (task: non-zero exit (1)): deploy again, or roll back";
    expect(cluster.service("app").updateStatus).toMatchObject({ state: "paused", message: reason });
    const [first, second] = cluster.running("app") as [Task, Task];
    cluster.store.view((tx) => {
      expect(holdExplainer(tx)(first).status.err).toBe(`update ${reason}`);
      const coming = comingTasks(tx, cluster.service("app"));
      expect(coming.map(({ status }) => status.err)).toEqual([reason, reason]);
    });
    await cluster.crash(first);
    await cluster.changeNode(first.nodeId, { spec: { Availability: "drain" } });
    await cluster.changeNode(second.nodeId, { status: { state: "down", message: "", addr: "" } });
    await cluster.send(app(2, replicas(4)));
    cluster.failOver();
    await cluster.run(60);
    expect(cluster.images("app")).toEqual(["app:1", "app:1", "app:1", "app:1"]);
    expect(cluster.starts("app:2")).toBe(0);
    await expect(cluster.act("app", "resume-update")).rejects.toThrow(reason);
  });

  test("a later deploy skips the held version, and a rollback never reaches it", async () => {
    const cluster = await failed();
    await cluster.send(app(3));
    await cluster.crash(cluster.running("app")[0] as Task);
    await cluster.run(8);
    await cluster.send(migrate(3));
    await cluster.run(45);
    expect(cluster.images("app")).toEqual(["app:3", "app:3"]);
    await cluster.rollBack("app");
    await cluster.run(10);
    expect([cluster.images("app"), cluster.starts("app:2")]).toEqual([["app:1", "app:1"], 0]);
  });

  test("a mended migration that comes first does not release the held version", async () => {
    const cluster = await failed();
    await cluster.send(migrate(3));
    await cluster.run(20);
    expect(cluster.why("app")).toContain("a later deploy may update s_app too");
    await cluster.send(app(3));
    await cluster.run(40);
    expect([cluster.images("app"), cluster.starts("app:2")]).toEqual([["app:3", "app:3"], 0]);
  });

  test("the same deploy runs a failed migration again", async () => {
    const cluster = await failed();
    await cluster.send(app(2), migrate(2, "failed"));
    await cluster.run(10);
    expect([cluster.starts("migrate:2"), cluster.starts("app:2")]).toEqual([2, 0]);
  });

  test("rollbacks run neither the old migration nor the held version", async () => {
    const cluster = await failed();
    await cluster.rollBack("migrate");
    await cluster.run(40);
    expect(cluster.why("app")).toContain("s_migrate was rolled back");
    await cluster.rollBack("app");
    await cluster.run(10);
    expect(cluster.service("app").updateStatus?.state).toBe("rollback_completed");
    expect(["migrate:1", "app:1", "app:2"].map((one) => cluster.starts(one))).toEqual([1, 2, 0]);
    await expect(cluster.rollBack("app")).rejects.toThrow("does not have a previous spec");
    await cluster.send(app(2), migrate(2, "failed"));
    await cluster.run(10);
    expect([cluster.starts("migrate:2"), cluster.starts("app:2")]).toEqual([2, 0]);
  });

  test("deploying the old spec again ends the hold and replaces nothing", async () => {
    const cluster = await failed();
    await cluster.send(app(1));
    await cluster.run(5);
    expect([cluster.why("app"), cluster.starts("app:1")]).toEqual(["", 2]);
  });

  test("without the migration the app says so, and without the label it goes on", async () => {
    const cluster = await failed();
    await cluster.store.update((tx) => tx.remove("service", cluster.service("migrate").id));
    await cluster.run(5);
    expect(cluster.why("app")).toContain("s_migrate does not exist");
    await cluster.send(app(2, { Labels: { "skep.after.updates": "on" } }));
    await cluster.run(10);
    expect(cluster.images("app")).toEqual(["app:2", "app:2"]);
  });

  test("the timeout and the canary begin at the release", async () => {
    const labels = { "skep.update.timeout": "3s", "skep.update.canary": "1" };
    const more = {
      ...awaiting("migrate:completed", labels),
      UpdateConfig: { FailureAction: "rollback" },
    } as const;
    const cluster = await failed(more);
    await expect(cluster.act("app", "promote-update")).rejects.toThrow("waits for s_migrate");
    await cluster.send(migrate(3));
    await cluster.run(45);
    expect(cluster.images("app")).toEqual(["app:1", "app:2"]);
    expect(cluster.service("app").canary?.phase).toBe("waiting");
  });

  test("a user's pause outlasts the hold", async () => {
    const cluster = await deployed();
    await cluster.send(app(2), migrate(2));
    await cluster.act("app", "pause-update");
    await cluster.run(20);
    expect(cluster.starts("app:2")).toBe(0);
    await cluster.act("app", "resume-update");
    await cluster.run(10);
    expect(cluster.images("app")).toEqual(["app:2", "app:2"]);
  });

  test.each([
    [0, 1, 2, 3],
    [3, 2, 1, 0],
    [2, 0, 3, 1],
  ])("a chain holds when it is sent as %d %d %d %d", async (...order) => {
    const stack = (version: number) => [
      member("db", version, "slow"),
      migrate(version, "complete", awaiting("db:healthy")),
      app(version),
      member("proxy", version, "serve", awaiting("app:healthy")),
    ];
    const cluster = await OrderCluster.start();
    for (const version of [1, 2]) {
      for (const at of order) {
        await cluster.send(stack(version)[at] as ServiceSpec);
        await cluster.run(2);
      }
      await cluster.run(60);
      const steps = ["db:V running", "migrate:V starting", "migrate:V complete", "app:V starting"];
      const all = [...steps, "app:V running", "proxy:V starting"];
      expectOrder(cluster, ...all.map((line) => line.replace("V", String(version))));
    }
    expect(cluster.starts("migrate:1")).toBe(1);
  });

  describe("a deploy of the whole stack", () => {
    const stack = (db: number, job: number, web: number, script = "complete") => [
      app(web),
      member("db", db, "slow"),
      migrate(job, script, awaiting("db:healthy")),
    ];
    async function up(): Promise<OrderCluster> {
      const cluster = await OrderCluster.start();
      await cluster.deploy(stack(1, 1, 1));
      await cluster.run(15);
      expect(cluster.images("app")).toEqual(["app:1", "app:1"]);
      return cluster;
    }

    test("keeps the order without an extra wait, and its rollback runs no migration", async () => {
      const cluster = await up();
      await cluster.deploy(stack(2, 2, 2));
      await cluster.run(28);
      expectOrder(
        cluster,
        "db:2 running",
        "migrate:2 starting",
        "migrate:2 complete",
        "app:2 starting",
      );
      await cluster.rollBackStack();
      await cluster.run(7);
      expect([cluster.images("app"), cluster.starts("migrate:1")]).toEqual([["app:1", "app:1"], 1]);
      expect(await cluster.deploy(stack(1, 1, 1))).toEqual([]);
      await cluster.deploy(stack(1, 1, 3));
      await cluster.run(25);
      expect([cluster.images("app"), cluster.starts("migrate:1")]).toEqual([["app:3", "app:3"], 2]);
    });

    test("leaves no doubt that a skipped migration is done, when only a label changes", async () => {
      const cluster = await up();
      await cluster.deploy(stack(1, 2, 2));
      await cluster.run(20);
      await cluster.rollBackStack();
      await cluster.run(7);
      const relabelled = migrate(1, "complete", awaiting("db:healthy", { team: "shop" }));
      await cluster.deploy(stack(1, 1, 1).with(2, relabelled));
      await cluster.run(10);
      const isSkipped = cluster.service("migrate").updateStatus?.message === NOT_RUN_AGAIN;
      expect(cluster.starts("migrate:1")).toBe(isSkipped ? 1 : 2);
    });

    test("runs an unchanged migration for new tasks of the app, and for nothing else", async () => {
      const cluster = await up();
      expect(await cluster.deploy(stack(1, 1, 1))).toEqual([]);
      expect(await cluster.deploy(stack(1, 1, 1).with(0, app(1, replicas(3))))).toEqual(["s_app"]);
      cluster.log.length = 0;
      expect(await cluster.deploy(stack(2, 1, 2))).toEqual(["s_app", "s_db", "s_migrate"]);
      await cluster.run(22);
      expect(await cluster.deploy(stack(2, 1, 2))).toEqual([]);
      await cluster.run(10);
      expectOrder(
        cluster,
        "db:2 running",
        "migrate:1 starting",
        "migrate:1 complete",
        "app:2 starting",
      );
      expect(cluster.starts("migrate:1")).toBe(1);
    });

    test("tries a failed migration again, and its rollback replaces no task of the app", async () => {
      const cluster = await up();
      for (const changed of [["s_app", "s_migrate"], ["s_migrate"]]) {
        expect(await cluster.deploy(stack(1, 2, 2, "failed"))).toEqual(changed);
        await cluster.run(10);
        expect(cluster.service("app").updateStatus?.state).toBe("paused");
      }
      await cluster.rollBackStack();
      await cluster.run(15);
      const starts = ["migrate:1", "migrate:2", "app:1", "app:2"].map((one) => cluster.starts(one));
      expect([starts, cluster.why("app")]).toEqual([[1, 2, 2, 0], ""]);
    });

    test("that brings the labels keeps the order too, also in its rollback", async () => {
      const cluster = await OrderCluster.start();
      await cluster.send(migrate(1), app(1, { Labels: { "skep.after": "migrate:completed" } }));
      await cluster.run(10);
      await cluster.deploy([migrate(2), app(2)]);
      await cluster.run(20);
      expectOrder(cluster, "migrate:2 complete", "app:2 starting");
      await cluster.rollBackStack();
      await cluster.run(10);
      expect([cluster.images("app"), cluster.starts("migrate:1")]).toEqual([["app:1", "app:1"], 1]);
    });
  });

  test("a proxy waits for the migration of an app that does not change", async () => {
    const cluster = await deployed();
    const proxy = (version: number) => member("proxy", version, "serve", awaiting("app:started"));
    await cluster.send(proxy(1));
    await cluster.run(40);
    await cluster.send(proxy(2), app(1), migrate(2));
    await cluster.run(10);
    expectOrder(cluster, "migrate:2 complete", "proxy:2 starting");
  });
});

describe("a held service", () => {
  const migrate = (version: number, script: string, more: ServiceSpec = ONCE) =>
    member("migrate", version, script, more);

  async function held(before: ServiceSpec, next: ServiceSpec, cluster?: OrderCluster) {
    const one = cluster ?? (await OrderCluster.start());
    await one.send(migrate(1, "complete"), before);
    await one.run(10);
    await one.send(next, migrate(2, "failed"));
    await one.run(10);
    return one;
  }

  test("keeps its secrets and ports", async () => {
    const cluster = await OrderCluster.start();
    const using = async (version: number) =>
      app(version, {
        TaskTemplate: {
          ContainerSpec: { Secrets: [await cluster.setSecret(`key${version}`, "x")] },
        },
        EndpointSpec: { Ports: [{ TargetPort: version, PublishedPort: 80, PublishMode: "host" }] },
      });
    await held(await using(1), await using(2), cluster);
    const remove = cluster.store.update((tx) => removeFile(tx, "secret", "key1-x"));
    await expect(remove).rejects.toThrow("is in use by the following service: s_app");
    await cluster.crash(cluster.running("app")[0] as Task);
    await cluster.run(10);
    const seen = () =>
      cluster
        .running("app")
        .map(
          (task) =>
            `${cluster.containerOf(task).Secrets?.[0]?.SecretID} ${task.endpointPorts[0]?.targetPort}`,
        );
    expect(seen()).toEqual(["key1-x 1", "key1-x 1"]);
    await cluster.send(migrate(3, "complete"));
    await cluster.run(45);
    expect(seen()).toEqual(["key2-x 2", "key2-x 2"]);
  });

  test("gives up a port that its deploy moves to another service", async () => {
    const cluster = await OrderCluster.start();
    await cluster.store.update((tx) =>
      tx.create("network", networkFor(tx, "ingress", { Ingress: true })),
    );
    const on = (PublishedPort: number) => ({
      EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort }] },
    });
    const port = () => cluster.service("app").endpoint?.ports[0]?.publishedPort;
    await cluster.deploy([migrate(1, "complete"), app(1, on(80))]);
    await cluster.run(10);
    await cluster.deploy([migrate(2, "failed"), app(2, on(81))]);
    await cluster.run(10);
    expect(port()).toBe(80);
    await cluster.deploy([
      migrate(2, "failed"),
      app(3, on(81)),
      member("proxy", 1, "serve", on(80)),
    ]);
    await cluster.run(10);
    expect([port(), cluster.images("app")]).toEqual([81, ["app:1", "app:1"]]);
    await cluster.rollBackStack(1);
    expect(port()).toBe(80);
  });

  test("keeps the nodes of its old constraints", async () => {
    const global = { Mode: { Global: {} } };
    const TaskTemplate = { Placement: { Constraints: ["node.id==a"] } };
    const cluster = await held(app(1, global), app(2, { ...global, TaskTemplate }));
    expect(cluster.images("app")).toEqual(["app:1", "app:1", "app:1"]);
    await cluster.send(migrate(3, "complete"));
    await cluster.run(45);
    expect(cluster.images("app")).toEqual(["app:2"]);
  });

  test("starts no old tasks if it had no replicas", async () => {
    const cluster = await held(app(1, replicas(0)), app(2));
    expect(cluster.images("app")).toEqual([]);
    await cluster.send(migrate(3, "complete"));
    await cluster.run(45);
    expect(cluster.images("app")).toEqual(["app:2", "app:2"]);
  });

  test("stays held when its migration rolls itself back", async () => {
    const cluster = await OrderCluster.start();
    const more = { ...ONCE, UpdateConfig: { FailureAction: "rollback" } } as const;
    await cluster.send(migrate(1, "complete", more), app(1));
    await cluster.run(10);
    await cluster.send(migrate(2, "failed", more));
    await cluster.run(10);
    await cluster.send(app(2));
    await cluster.run(60);
    expect(cluster.why("app")).toContain("s_migrate was rolled back");
    expect([cluster.starts("migrate:1"), cluster.starts("app:2")]).toEqual([1, 0]);
  });

  test("says that its migration tries again", async () => {
    const cluster = await held(app(1), app(2));
    await cluster.send(
      migrate(3, "failed", { TaskTemplate: { RestartPolicy: { Condition: "on-failure" } } }),
    );
    await cluster.run(30);
    expect(cluster.service("app").updateStatus).toMatchObject({
      state: "updating",
      message: expect.stringContaining(
        "s_migrate failed (task: non-zero exit (1)) and tries again",
      ),
    });
  });
});

test("skep.after alone holds no update", async () => {
  const cluster = await OrderCluster.start();
  const Labels = { "skep.after": "db:healthy" };
  await cluster.send(member("db", 1), app(1, { Labels }));
  await cluster.run(5);
  await cluster.send(member("db", 2, "failed"), app(2, { Labels }));
  expect(cluster.service("app").hold).toBeUndefined();
});

test("a server that exits with 0 in place of a running one still fails its update", async () => {
  const cluster = await OrderCluster.start();
  const more = { ...ONCE, ...replicas(3) };
  await cluster.send(member("web", 1, "serve", more));
  await cluster.run(5);
  await cluster.send(member("web", 2, "complete", more));
  await cluster.run(10);
  expect(cluster.service("web").updateStatus?.state).toBe("paused");
});
