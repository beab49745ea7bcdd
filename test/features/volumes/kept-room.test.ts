/** A replica keeps its room between two tasks, while another task waits for that room. */
import { describe, expect, test } from "vitest";
import { explainName } from "../../../manager/features/plan/why.ts";
import { startServices, stopServices } from "../../../manager/features/stop/actions.ts";
import { STOP } from "../../../manager/features/stop/feature.ts";
import { describeHolders } from "../../../manager/scheduler/room-holders.ts";
import { node, service, task } from "../../lib/objects.ts";
import { Scheduling } from "../../lib/scheduling.ts";
import { described, GIB } from "../../lib/volume-cases.ts";
import { mounting, VolumeCluster } from "../../lib/volume-cluster.ts";

const reserving = (Reservations) => ({ TaskTemplate: { Resources: { Reservations } } });
const memory = (gib) => reserving({ MemoryBytes: gib * GIB });
const ON_A = { Constraints: ["node.id==a"] };
const onA = (spec) => ({ ...spec, TaskTemplate: { ...spec.TaskTemplate, Placement: ON_A } });

/** Each lets one task on a node. */
const ROOMS = {
  memory: memory(6),
  CPU: reserving({ NanoCPUs: 3e9 }),
  gpu: reserving({ GenericResources: [{ DiscreteResourceSpec: { Kind: "gpu", Value: 1 } }] }),
  "host port tcp/5432": {
    EndpointSpec: {
      Ports: [{ Protocol: "tcp", TargetPort: 5432, PublishedPort: 5432, PublishMode: "host" }],
    },
  },
};

const KINDS = {
  "with a volume": (room) => mounting(["data"], room),
  "with a constraint": (room) => mounting([], onA(room)),
  "of a global service": (room) => mounting([], { ...room, Mode: { Global: {} } }),
};

class StopCluster extends VolumeCluster {
  protected override startMore(ports, signal): void {
    STOP.actingDuty({ ...ports, views: this.views }, signal);
  }

  async ask(action, more = {}): Promise<void> {
    const act = action({ Services: ["db"], ...more });
    const context = { ...this.context, subject: "", client: "", views: this.views };
    await this.store.update((tx) => act(tx, context.now, context));
    await this.run(12);
  }
}

/** Only the node `a` takes tasks. `db` runs there, and `web` waits for the same room. */
async function crowded(db, web) {
  const cluster = await StopCluster.start();
  const generic = [{ kind: "gpu", value: "GPU-0", count: 1 }];
  const resources = { nanoCpus: 4e9, memoryBytes: 8 * GIB, generic };
  await cluster.changeNode("a", described({ resources }));
  for (const id of ["b", "c"]) await cluster.setAvailability(id, "drain");
  await cluster.create("db", db);
  await cluster.run(4);
  await cluster.create("web", mounting([], onA(web)));
  await cluster.run(2);
  expect(running(cluster)).toEqual(["db"]);
  return cluster;
}

const running = (cluster) => cluster.machine("a").running.toSorted();

function setStopped(cluster, name, isStopped) {
  return cluster.store.update((tx) => {
    const [{ stoppedMs: _, ...service }] = tx.by("service", "name", name);
    tx.update("service", { ...service, ...(isStopped && { stoppedMs: cluster.clock.now() }) });
  });
}

const GAPS = {
  "a crash": (cluster) => cluster.machine("a").endAll(1),
  "an update": (cluster) => cluster.restart("db"),
  "a power cut": async (cluster) => {
    await cluster.setState("a", "down");
    cluster.machine("a").endAll(255);
    await cluster.run(20);
    await cluster.setState("a", "ready");
  },
  "a drain and a new leader": async (cluster) => {
    await cluster.setAvailability("a", "drain");
    await cluster.run(5);
    cluster.failOver();
    await cluster.setAvailability("a", "active");
  },
};

describe.each(Object.keys(KINDS))("a replica %s", (kind) => {
  test.each(Object.keys(ROOMS))("keeps its %s through each gap between two tasks", async (name) => {
    const cluster = await crowded(KINDS[kind](ROOMS[name]), ROOMS[name]);
    for (const [gap, cause] of Object.entries(GAPS)) {
      await cause(cluster);
      await cluster.run(12);
      expect(running(cluster), gap).toEqual(["db"]);
    }
  });

  test.each(Object.keys(ROOMS))("keeps its %s while a restore has stopped it", async (name) => {
    const cluster = await crowded(KINDS[kind](ROOMS[name]), ROOMS[name]);
    await cluster.ask(stopServices, { Before: "restore" });
    expect(running(cluster)).toEqual([]);
    await cluster.ask(startServices, { OnlyResume: true });
    expect(running(cluster)).toEqual(["db"]);
  });

  test.each(Object.keys(ROOMS))("is told who has taken its %s during a stop", async (name) => {
    const cluster = await crowded(KINDS[kind](ROOMS[name]), ROOMS[name]);
    await setStopped(cluster, "db", true);
    await cluster.run(4);
    await setStopped(cluster, "db", false);
    await cluster.run(8);
    cluster.machine("a").endAll(1);
    await cluster.run(8);
    expect(running(cluster)).toEqual(["web"]);
    cluster.store.view((tx) => {
      const [db] = tx.by("service", "name", "db");
      const task = cluster.tasks("db").at(-1);
      expect(describeHolders(tx, db, task) ?? "").toContain(`On host-a, ${name} is held by web`);
      expect(describeHolders(tx, { ...db, owner: "team" }, task)).toContain("by other stacks");
      const why = JSON.stringify(explainName(tx, "db", cluster.clock.now()));
      expect(why).not.toMatch(/volume forget|anywhere`|=anywhere/);
    });
    await cluster.create("late", mounting([], onA(ROOMS[name])));
    await cluster.remove("web");
    await cluster.run(8);
    expect(running(cluster)).toEqual(["db"]);
  });
});

test.each([
  ["has failed", []],
  ["has ended", [startServices]],
])("a user's stop gives the room up after a restore that %s", async (_name, actions) => {
  const cluster = await crowded(mounting(["data"], memory(6)), memory(6));
  await cluster.ask(stopServices, { Before: "restore" });
  for (const action of [...actions, stopServices]) await cluster.ask(action);
  expect(running(cluster)).toEqual(["web"]);
});

test("the room is kept without a history of tasks too", async () => {
  const cluster = await crowded(mounting(["data"], memory(6)), memory(6));
  await cluster.store.update((tx) => {
    const [stored] = tx.all("cluster");
    const Orchestration = { TaskHistoryRetentionLimit: 0 };
    tx.update("cluster", { ...stored, spec: { ...stored.spec, Orchestration } });
  });
  await GAPS["a drain and a new leader"](cluster);
  await cluster.run();
  expect(running(cluster)).toEqual(["db"]);
  expect(cluster.tasks("db")).toHaveLength(1);
});

test("a replica with data keeps the room for a rollback until its update has completed", async () => {
  const UpdateConfig = { Monitor: 20e9 };
  const cluster = await crowded(mounting(["data"], { ...memory(6), UpdateConfig }), memory(6));
  await cluster.update("db", memory(1));
  await cluster.run(10);
  expect(running(cluster)).toEqual(["db"]);
  await cluster.run(20);
  expect(running(cluster)).toEqual(["db", "web"]);
});

test.each([
  ["is scaled to zero", (cluster) => cluster.scale("db", 0)],
  ["is removed", (cluster) => cluster.remove("db")],
  [
    "does not restart",
    async (cluster) => {
      await cluster.update("db", { TaskTemplate: { RestartPolicy: { Condition: "none" } } });
      await cluster.run(12);
      cluster.machine("a").endAll(1);
    },
  ],
])("a replica that %s gives its room up", async (_name, end) => {
  const cluster = await crowded(mounting(["data"], memory(6)), memory(6));
  await end(cluster);
  await cluster.run();
  expect(running(cluster)).toEqual(["web"]);
});

test("two replicas that have outgrown their rooms don't wait for each other", async () => {
  const pair = { ...onA(memory(4)), Mode: { Replicated: { Replicas: 2 } } };
  const cluster = await crowded(mounting([], memory(0)), memory(9));
  await cluster.create("pair", mounting([], pair));
  await cluster.run(4);
  await setStopped(cluster, "pair", true);
  await cluster.run(4);
  await cluster.update("pair", onA(memory(6)));
  await setStopped(cluster, "pair", false);
  await cluster.run();
  expect(running(cluster)).toEqual(["db", "pair"]);
});

test.each([
  ["keeps its room while it waits for another service", "queue", ""],
  ["lends its room to a service that it waits for", "migrate", "a"],
])("a replica %s", (_name, awaited, nodeId) => {
  const unmet = [{ service: awaited, condition: "completed" }];
  const scheduling = new Scheduling({
    nodes: [node("a", { memoryBytes: 8 * GIB })],
    services: [
      { ...service("db", memory(6)), waitsFor: "…", unmet },
      service("migrate", memory(6)),
    ],
    tasks: [
      task("old", "db", { slot: 1, nodeId: "a", state: "shutdown", desired: "shutdown" }),
      task("next", "db", { slot: 1 }),
      task("step", "migrate", { slot: 1 }),
    ],
  });
  scheduling.run();
  expect(scheduling.nodeOf("step")).toBe(nodeId);
});
