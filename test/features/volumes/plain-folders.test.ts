/** A plain folder ties its task once it holds data: from the node's watch to the scheduler. */

import { describe, expect, test } from "vitest";
import { TaskRejected } from "../../../agent/runtime/runtime.ts";
import { convertProject } from "../../../cli/project/testing.ts";
import { backupStateOf } from "../../../manager/features/backup-places/coverage.ts";
import { obstacleOf } from "../../../manager/features/rebalance/rebalance-plan.ts";
import { deployStack } from "../../../manager/features/stacks/deploy.ts";
import { withSharing } from "../../../manager/volumes/sharing.ts";
import type { Mount, ServiceSpec } from "../../../shared/domain/spec.ts";
import { FIRST_DATA } from "../../../shared/domain/volumes/first-data-topic.ts";
import { labelled, on, START_FIRST } from "../../lib/volume-cases.ts";
import { mounting } from "../../lib/volume-cluster.ts";
import { FolderCluster, NODES, PATH } from "./folder-cluster.ts";

const bind = (Source = PATH): Mount => ({ Type: "bind", Source, Target: "/data" });
const boundVolume = (device = PATH): Mount => ({
  Type: "volume",
  Source: "pg",
  Target: "/data",
  VolumeOptions: { DriverConfig: { Options: { type: "none", o: "bind", device } } },
});
const replicas = (Replicas: number): ServiceSpec => ({ Mode: { Replicated: { Replicas } } });

interface Setup {
  readonly mount?: Mount;
  readonly path?: string;
  readonly spec?: ServiceSpec;
  readonly policy?: "anywhere";
  readonly identity?: string;
}

/** Every node has the folder, and db runs on the busiest node, which is the scheduler's last choice. */
async function withDb({ path = PATH, mount = bind(path), spec, policy, identity }: Setup = {}) {
  const cluster = await FolderCluster.start(policy);
  for (const id of NODES) cluster.machine(id).folders.set(path, identity ?? `empty:${id}`);
  await cluster.create("db", mounting([mount], spec));
  await cluster.run(2);
  const first = cluster.nodeOf("db");
  await cluster.create("busy", mounting([], { ...on(first), ...replicas(3) }));
  await cluster.run(2);
  return { cluster, first };
}

async function withData(setup: Setup = {}) {
  const { cluster, first } = await withDb(setup);
  cluster.fill(first, setup.path);
  await cluster.run(1);
  return { cluster, first };
}

describe.for([
  ["a bind mount", bind()],
  ["a volume that binds a folder", boundVolume()],
] as const)("%s that holds data", ([, mount]) => {
  test("gets its home without a new task, and keeps its task through an outage", async () => {
    const { cluster, first } = await withData({ mount });
    expect(cluster.tasks("db")).toHaveLength(1);
    expect(cluster.list()).toMatchObject([{ Name: PATH, NodeID: first, Services: ["db"] }]);
    await cluster.powerOff(first);
    expect(cluster.nodesOf("db")).toEqual([]);
    expect(cluster.reasonOf("db")).toContain(`waits for folder ${PATH} on host-${first}`);
    await cluster.setState(first, "ready");
    await cluster.run(20);
    expect([cluster.nodeOf("db"), cluster.events]).toEqual([first, []]);
  });

  test("brings the task back after an update, a crash and a new deploy", async () => {
    const { cluster, first } = await withData({ mount });
    const changes = [
      () => cluster.restart("db"),
      () => cluster.machine(first).endAll(1),
      () => cluster.remove("db").then(() => cluster.create("db", mounting([mount]))),
      () => cluster.remove("db").then(() => cluster.create("renamed", mounting([mount]))),
    ];
    for (const change of changes) {
      await change();
      cluster.failOver();
      await cluster.run();
      expect([...cluster.nodesOf("db"), ...cluster.nodesOf("renamed")]).toEqual([first]);
    }
  });

  test("turns start-first into stop-first", async () => {
    const { cluster, first } = await withData({ mount, spec: START_FIRST });
    cluster.machine(first).stopMs = 3_000;
    expect(await cluster.restart("db")).toEqual([expect.stringContaining(`write folder ${PATH}`)]);
    await cluster.run();
    expect([cluster.nodeOf("db"), cluster.machine(first).mostWriters]).toEqual([first, 1]);
    expect(cluster.tasks("db")).toHaveLength(2);
  });

  test("refuses a second writer", async () => {
    const { cluster } = await withData({ mount });
    await expect(cluster.scale("db", 2)).rejects.toThrow(/folder \/srv\/pg .*volume=shared/);
  });

  test("takes further replicas to its node", async () => {
    const { cluster, first } = await withData({ mount, spec: labelled("shared") });
    await cluster.scale("db", 3);
    await cluster.run();
    expect(cluster.nodesOf("db")).toEqual([first, first, first]);
  });
});

describe("a tied folder", () => {
  test("keeps its task through a drain, new constraints and a rebalance", async () => {
    const { cluster, first } = await withData();
    const obstacle = cluster.store.view((tx) => obstacleOf(tx, tx.by("service", "name", "db")[0]));
    expect(obstacle).toBe("its tasks run where their folders are");
    const other = NODES.find((id) => id !== first);
    await expect(cluster.update("db", on(other))).rejects.toThrow(`skep volume use ${PATH} host-`);
    await cluster.run();
    expect(cluster.nodeOf("db")).toBe(first);
    await cluster.update("db", { TaskTemplate: { Placement: {} } });
    await cluster.setAvailability(first, "drain");
    await cluster.run();
    expect(cluster.nodesOf("db")).toEqual([]);
  });

  test("still ties when it is emptied", async () => {
    const { cluster, first } = await withData();
    cluster.machine(first).folders.set(PATH, `empty:${first}`);
    await cluster.restart("db");
    await cluster.run();
    expect(cluster.nodeOf("db")).toBe(first);
    await cluster.powerOff(first);
    expect(cluster.nodesOf("db")).toEqual([]);
  });

  test("lets go when it is forgotten, and ties again with the next data", async () => {
    const { cluster, first } = await withData();
    await cluster.powerOff(first);
    await cluster.forget(PATH);
    await cluster.run();
    const second = cluster.nodeOf("db");
    expect(cluster.tasks("db").at(-1).volumes).toMatchObject([{ mustExist: false }]);
    await cluster.powerOff(second);
    const third = cluster.nodeOf("db");
    await cluster.setState(first, "ready");
    await cluster.run();
    expect(cluster.homes()).toEqual({ [`db:${PATH}`]: "" });
    cluster.fill(third);
    await cluster.run(1);
    expect(cluster.homes()).toEqual({ [`db:${PATH}`]: third });
    expect(cluster.events.at(-1).warning).toContain(`the earlier data are on host-${first}`);
  });

  test("is freed by the policy, and its home follows the task", async () => {
    const { cluster, first } = await withData();
    await cluster.act("set-volume-policy", { Policy: "anywhere" });
    await cluster.powerOff(first);
    const second = cluster.nodeOf("db");
    cluster.fill(second);
    await cluster.run(1);
    expect(cluster.homes()).toEqual({ [`db:${PATH}`]: second });
  });
});

describe("a path at which other services have data", () => {
  test("does not take a task away from its own home", async () => {
    const { cluster, first } = await withData();
    const other = NODES.find((id) => id !== first);
    const mounts = ["own", { ...bind(), Target: "/backups" }];
    await cluster.create("app", mounting(mounts, { ...on(other), ...labelled("shared") }));
    await cluster.run();
    await cluster.update("app", { TaskTemplate: { Placement: {} } });
    await cluster.run();
    cluster.machine(other).endAll(1);
    await cluster.run();
    expect(cluster.nodesOf("app")).toEqual([other]);
  });

  test("on several nodes holds up no new service, which still follows a removed one", async () => {
    const { cluster, first } = await withData({ spec: labelled("shared") });
    const other = NODES.find((id) => id !== first);
    await cluster.create("app", mounting([bind()], { ...on(other), ...labelled("shared") }));
    cluster.fill(other);
    await cluster.run();
    await cluster.create("third", mounting([bind()]));
    await cluster.run();
    expect(cluster.nodesOf("third")).toHaveLength(1);
    await cluster.remove("db");
    await cluster.create("renamed", mounting([bind()], labelled("shared")));
    await cluster.run();
    expect(cluster.nodesOf("renamed")).toEqual([first]);
  });
});

describe("the check of mounts", () => {
  test("refuses a second writer and another path only once the folder has held data", async () => {
    const { cluster, first } = await withDb();
    await cluster.create("twin", mounting([bind()]));
    await cluster.remove("twin");
    await (await withDb()).cluster.scale("db", 2);
    cluster.fill(first);
    await cluster.run(1);
    await expect(cluster.scale("db", 2)).rejects.toThrow("add the label skep.volume=shared");
    await expect(cluster.create("twin", mounting([bind()]))).rejects.toThrow("Two writers");
    const other = mounting([bind("/srv/other")]);
    await expect(cluster.update("db", other)).rejects.toThrow(`folder ${PATH} on host-${first}`);
  });

  test("lets a bind mount share a bound volume's folder until that holds data", async () => {
    const { cluster, first } = await withDb({ mount: boundVolume() });
    await cluster.create("twin", mounting([bind()]));
    await cluster.remove("twin");
    cluster.fill(first);
    await cluster.run(1);
    await expect(cluster.create("twin", mounting([bind()]))).rejects.toThrow("Two writers");
  });

  test("lets an unused folder go", async () => {
    const { cluster } = await withDb();
    expect(await cluster.update("db", mounting([bind("/srv/other")]))).toEqual([]);
  });

  test("records a folder that the old task fills while it stops", async () => {
    const { cluster, first } = await withDb();
    cluster.machine(first).stopMs = 3_000;
    await cluster.update("db", mounting([]));
    await cluster.run(2);
    cluster.fill(first);
    await cluster.run();
    const records = cluster.store.view((tx) => [...tx.all("mountRecord")]);
    expect(records).toMatchObject([{ state: "kept", service: "db", device: PATH }]);
  });

  test("accepts another address for a share that no task could mount", async () => {
    const share = (addr: string) => {
      const Options = { type: "nfs", o: `addr=${addr}`, device: ":/export" };
      return mounting([{ ...boundVolume(), VolumeOptions: { DriverConfig: { Options } } }]);
    };
    const cluster = await FolderCluster.start();
    for (const id of NODES) {
      const machine = cluster.machine(id);
      const start = machine.start.bind(machine);
      machine.start = async (taskId) => {
        if (JSON.stringify(machine.containers.get(taskId)).includes("typo"))
          throw new TaskRejected("failed to mount local volume");
        return start(taskId);
      };
    }
    await cluster.create("db", share("typo"));
    await cluster.run(20);
    expect(await cluster.update("db", share("nas"))).toEqual([]);
    await cluster.run(20);
    await expect(cluster.update("db", share("other"))).rejects.toThrow("earlier data");
  });
});

test("a volume that was made by hand to bind a folder ties once that holds data", async () => {
  const cluster = await FolderCluster.start();
  for (const id of NODES) {
    const { volumes, folders } = cluster.machine(id);
    Object.assign(volumes.set("pg", "external"), { find: async () => ({ boundPath: PATH }) });
    folders.set(PATH, `empty:${id}`);
  }
  await cluster.create("db", mounting(["pg"]));
  await cluster.run(4);
  await cluster.powerOff(cluster.nodeOf("db"));
  const home = cluster.nodeOf("db");
  cluster.fill(home);
  await cluster.run(1);
  expect(cluster.list()).toMatchObject([{ Name: "pg", NodeID: home, State: "ready" }]);
  await cluster.remove("db");
  await cluster.create("busy", mounting([], { ...on(home), ...replicas(3) }));
  await cluster.run();
  await cluster.create("db", mounting(["pg"]));
  await cluster.run();
  expect(cluster.nodeOf("db")).toBe(home);
  const update = (change: ServiceSpec) => {
    const spec = cluster.store.view((tx) => {
      const [db] = tx.by("service", "name", "db");
      return withSharing(tx, { ...db.spec, ...change }, db);
    });
    return cluster.update("db", spec);
  };
  await expect(update(replicas(2))).rejects.toThrow("add the label skep.volume=shared");
  await update({ ...labelled("shared"), ...replicas(2) });
  await cluster.run();
  expect(cluster.nodesOf("db")).toEqual([home, home]);
  await update({ Labels: {}, ...replicas(1) });
  await cluster.run();
  await cluster.powerOff(home);
  expect(cluster.reasonOf("db")).toContain(`waits for volume pg on host-${home}`);
  await cluster.forget("pg");
  await cluster.run();
  expect(cluster.nodeOf("db")).not.toBe(home);
});

describe("a first write", () => {
  test("just before a crash counts", async () => {
    const { cluster, first } = await withDb();
    cluster.fill(first);
    cluster.machine(first).endAll(1);
    await cluster.run();
    expect(cluster.nodeOf("db")).toBe(first);
  });

  test.for([
    ["an update", (cluster) => cluster.restart("db"), true],
    ["a drain", (cluster, id) => cluster.setAvailability(id, "drain"), false],
  ] as const)("while the task stops for %s counts", async ([, stop, runs]) => {
    const { cluster, first } = await withDb();
    cluster.machine(first).stopMs = 5_000;
    await stop(cluster, first);
    await cluster.run(4.9);
    cluster.fill(first);
    await cluster.run();
    expect(cluster.nodesOf("db")).toEqual(runs ? [first] : []);
  });

  test("before the node's upgrade is adopted where it is, and restarts nothing", async () => {
    const { cluster, first } = await withDb();
    cluster.older.add(first);
    cluster.fill(first);
    await cluster.run();
    expect(cluster.homes()).toEqual({});
    cluster.older.clear();
    await cluster.run(1);
    expect(cluster.homes()).toEqual({ [`db:${PATH}`]: first });
    expect(cluster.tasks("db")).toMatchObject([{ status: { state: "running" } }]);
  });
});

describe("the task fails over, and nothing is stored", () => {
  const filled = "filled:1";
  test.for<[string, Setup]>([
    ["with a folder that has never held data", {}],
    ["with a share, a socket or a device", { identity: "shared" }],
    ["with a volume that binds a share", { mount: boundVolume(), identity: "shared" }],
    ["with a system path", { path: "/var/lib/docker/volumes", identity: filled }],
    ["with logs", { path: "/var/log/nginx", identity: filled }],
    ["with a cache", { path: "/var/cache/app", identity: filled }],
    ["with temporary files", { path: "/tmp/work", identity: filled }],
    ["with a read-only folder", { mount: { ...bind(), ReadOnly: true }, identity: filled }],
    ["with the label anywhere", { spec: labelled("anywhere"), identity: filled }],
    ["under the policy anywhere", { policy: "anywhere", identity: filled }],
  ])("%s", async ([, setup]) => {
    const { cluster, first } = await withDb(setup);
    await cluster.powerOff(first);
    const second = cluster.nodeOf("db");
    await cluster.setAvailability(second, "drain");
    await cluster.run();
    expect([first, second]).not.toContain(cluster.nodeOf("db"));
    expect([cluster.homes(), cluster.list()]).toEqual([{}, []]);
  });

  test("with a folder that has only placeholders", async () => {
    const { cluster, first } = await withDb();
    cluster.withoutData.add(first);
    cluster.fill(first);
    await cluster.run(2);
    await cluster.powerOff(first);
    expect(cluster.nodeOf("db")).not.toBe(first);
  });
});

test("a step of pre_start ties its service, which later stops for the step", async () => {
  const cluster = await FolderCluster.start();
  const step = "shop_db-pre-start-1";
  for (const id of NODES) cluster.machine(id).folders.set(PATH, `empty:${id}`);
  const up = async (image: string) => {
    const volumes = [{ type: "bind", source: PATH, target: "/data" }];
    const services = { db: { image, volumes, pre_start: [{ command: ["migrate"] }] } };
    const Services = convertProject({ services }).spec.Services.map((one) => ({
      ...one,
      TaskTemplate: { ...one.TaskTemplate, Networks: [] },
    }));
    const context = { ...cluster.context, subject: "shop", client: "", hostNetworks: () => [] };
    const deploy = deployStack(JSON.parse(JSON.stringify({ Spec: { Services } })));
    await cluster.store.update((tx) => deploy(tx, context.now, context));
    await cluster.run(8);
  };
  await up("db:1");
  const home = cluster.nodeOf(step);
  await cluster.create("busy", mounting([], { ...on(home), ...replicas(3) }));
  await cluster.run(2);
  cluster.fill(home);
  cluster.machine(home).endAll(0);
  await cluster.run(15);
  expect(cluster.nodeOf("shop_db")).toBe(home);
  await up("db:2");
  expect([cluster.nodesOf(step), cluster.nodesOf("shop_db")]).toEqual([[home], []]);
});

test("a folder without data keeps start-first", async () => {
  const { cluster, first } = await withDb({ spec: START_FIRST });
  cluster.machine(first).stopMs = 3_000;
  expect(await cluster.restart("db")).toEqual([]);
  await cluster.run(2);
  expect(cluster.nodesOf("db")).toHaveLength(2);
});

test("a node that lacks the source rejects the first task", async () => {
  const cluster = await FolderCluster.start();
  await cluster.create("db", mounting([bind()]));
  await cluster.run(3);
  expect(cluster.tasks("db")[0].status).toMatchObject({ state: "rejected" });
  expect(cluster.homes()).toEqual({});
});

test("a folder below /tmp ties a service whose label names it", async () => {
  const path = "/tmp/pg";
  const spec = { Labels: { "skep.paths": JSON.stringify({ [path]: {} }) } };
  const { cluster, first } = await withData({ path, spec });
  expect(cluster.homes()).toEqual({ [`db:${path}`]: first });
});

test("replicas that each write their node's folder stay spread, also after a stop", async () => {
  const cluster = await FolderCluster.start();
  for (const id of NODES) cluster.fill(id);
  await cluster.create("cache", mounting([bind()], replicas(3)));
  for (const count of [3, 0, 3]) {
    await cluster.scale("cache", count);
    await cluster.run();
  }
  expect([cluster.nodesOf("cache"), cluster.homes()]).toEqual([NODES, {}]);
  await cluster.scale("cache", 1);
  await cluster.run();
  expect(cluster.homes()).toEqual({ [`cache:${PATH}`]: cluster.nodeOf("cache") });
});

test.for([{}, { identity: "shared" }, { identity: `filled:${"1".repeat(200)}` }])(
  "refuses the report %j",
  (report) => expect(() => FIRST_DATA.parseReport(report, "key")).toThrow("expected that of"),
);

describe("the headline", () => {
  const notices = (cluster: FolderCluster) =>
    cluster.store.view((tx) => backupStateOf(tx).notices.map(({ text }) => text));

  test("names a bind mount once it has data, until its service needs no backup", async () => {
    const { cluster, first } = await withDb();
    expect(notices(cluster)).toEqual([]);
    cluster.fill(first);
    await cluster.run(1);
    expect(notices(cluster)).toEqual([
      expect.stringMatching(/^The folder \/srv\/pg has no backup off .*bind-create-src/),
    ]);
    await cluster.update("db", { Labels: { "skep.backup": "none" } });
    expect(notices(cluster)).toEqual([]);
  });

  test("has a step that keeps the folder's home, and lets it have the label", async () => {
    const { cluster, first } = await withData();
    await cluster.update("db", mounting([{ ...bind(), BindOptions: { CreateMountpoint: true } }]));
    await cluster.run();
    expect(cluster.nodeOf("db")).toBe(first);
    expect(notices(cluster)).toEqual([expect.stringContaining("Give db the label skep.backup=@")]);
  });

  test("names a folder that two services write only once", async () => {
    const { cluster, first } = await withData();
    const Labels = { "skep.volume": "shared" };
    await cluster.create("cron", mounting([bind()], { ...on(first), Labels }));
    await cluster.run(3);
    expect(notices(cluster)).toEqual([
      expect.stringMatching(/^The folder \/srv\/pg has no backup off .*create_host_path/),
    ]);
  });

  test("names a volume that binds a folder only once", async () => {
    const { cluster } = await withData({ mount: boundVolume() });
    expect(notices(cluster)).toEqual([expect.stringMatching(/^The volume pg has no backup/)]);
  });
});
