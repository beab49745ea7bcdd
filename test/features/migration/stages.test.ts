/** The managers' side of `skep migrate`: held services, their stages, and their places. */
import { expect, test } from "vitest";
import { serviceRow } from "../../../manager/dispatcher/network-wire.ts";
import { holdService } from "../../../manager/features/migration/hold-service.ts";
import { changeStages } from "../../../manager/features/migration/stages.ts";
import { TAKES_PORTS_LABEL } from "../../../shared/domain/specs/migration-stage.ts";
import { MoveCluster } from "../../lib/move-cluster.ts";
import { member, OrderCluster } from "../../lib/order-cluster.ts";
import { mounting } from "../../lib/volume-cluster.ts";

const ID = "a".repeat(25);
const DATA = { ContainerSpec: { Mounts: [{ Type: "volume", Source: "data", Target: "/data" }] } };
const DB = member("db", 1, "serve", {
  TaskTemplate: DATA,
  EndpointSpec: { Ports: [{ TargetPort: 5432, PublishedPort: 5432, PublishMode: "host" }] },
});
const ON_C = { heading: "skep", places: [{ slot: 1, nodeId: "c" }] };

async function holding(Spec) {
  const cluster = await OrderCluster.start();
  const context = { ...cluster.context, subject: "", client: "", newId: () => ID };
  const act = async (action) => {
    await cluster.store.update((tx) => action(tx, cluster.clock.now(), context));
    await cluster.run(10);
  };
  const hold = (spec, more = {}) =>
    act(holdService({ Spec: spec, SwarmID: "theirs", SwarmDigest: "d", ...more }));
  await hold(Spec);
  return {
    cluster,
    hold,
    stage: (Migration, more = {}) =>
      act(changeStages([{ ID, ...(Migration && { Migration }), ...more }])),
    service: () => cluster.service(Spec.Name.slice(2)),
    tasks: () => cluster.store.view((tx) => [...tx.all("task")]),
  };
}

test("no update and no rollback starts a held service", async () => {
  const { cluster, tasks } = await holding(member("web", 1));
  await cluster.send(member("web", 2));
  await cluster.rollBack("web");
  cluster.failOver();
  await cluster.run(10);
  expect(tasks()).toEqual([]);
});

test("a prepared task waits on its place, which becomes its volume's home", async () => {
  const { cluster, stage, tasks } = await holding(DB);
  await stage({ stage: "prepared", ...ON_C });
  expect(tasks()).toMatchObject([{ nodeId: "c", desiredState: "ready" }]);
  const [{ id }] = tasks();
  await stage({ stage: "serving", ...ON_C });
  expect(tasks()).toMatchObject([{ id, status: { state: "running" } }]);
  expect(cluster.store.view((tx) => tx.get("volumeHome", "data"))).toMatchObject({ nodeId: "c" });
  await stage({ stage: "held" });
  expect(tasks()).toEqual([]);
});

test("a service without a migration gets one only to go back", async () => {
  const { stage, service, tasks } = await holding(DB);
  await stage({ stage: "serving" });
  await stage({ heading: "out" });
  await stage(undefined);
  const link = { swarmId: "theirs", swarmDigest: "d", stage: "serving" };
  await expect(stage({ ...link, heading: "skep" })).rejects.toThrow("is in no migration");
  await stage({ ...link, heading: "swarm" });
  await stage({ stage: "held" });
  expect([service().migration.swarmId, tasks()]).toEqual(["theirs", []]);
});

test("nodes learn of the ports only when the service serves", async () => {
  const { stage, service } = await holding(DB);
  const seen = [];
  for (const name of ["held", "prepared", "standby", "serving", "standby"]) {
    await stage({ stage: name });
    const { ports, labels } = serviceRow(service(), []);
    seen.push(ports.length === 1 && TAKES_PORTS_LABEL in labels ? "taken" : ports.length);
  }
  expect(seen).toEqual([0, 0, 0, "taken", 0]);
});

test("a job that has ended in the Swarm runs only after its next update", async () => {
  const job = (version) => member("job", version, "complete", { Mode: { ReplicatedJob: {} } });
  const { cluster, stage, tasks } = await holding(job(1));
  await stage({ stage: "serving" }, { HasEnded: true });
  await stage({ heading: "out" });
  await stage(undefined);
  expect(tasks()).toEqual([]);
  await cluster.send(job(2));
  await cluster.run(10);
  expect(tasks()).toMatchObject([{ status: { state: "complete" } }]);
});

test("a held service takes another spec, and keeps none to roll back to", async () => {
  const { hold, stage, service } = await holding(member("web", 1));
  await hold(member("web", 2));
  const { meta, previousSpec } = service();
  await hold(member("web", 2));
  expect([previousSpec, service().meta]).toEqual([undefined, meta]);
  await stage({ stage: "prepared" });
  await expect(hold(member("web", 3))).rejects.toThrow("has left the Swarm, or is on its way");
});

test("stages follow in order, and none follows once the engines leave", async () => {
  const { stage } = await holding(member("web", 1));
  await expect(stage({ stage: "standby" })).rejects.toThrow("is held, and can't become standby");
  await expect(stage({ stage: "serving" }, { Version: 1 })).rejects.toThrow("out of sequence");
  await expect(stage(undefined)).rejects.toThrow("may yet go back");
  await stage({ stage: "serving", heading: "out" });
  await expect(stage({ stage: "held" })).rejects.toThrow("the engines are leaving");
});

test("a deploy that does not know a folder's home keeps it", async () => {
  const Mounts = [{ Type: "bind", Source: "/srv/pg", Target: "/data" }];
  const db = (Labels) =>
    member("db", 1, "serve", { Labels, TaskTemplate: { ContainerSpec: { Mounts } } });
  const Labels = { "skep.paths": '{"/srv/pg":{"Node":"c"}}' };
  const { cluster, service } = await holding(db(Labels));
  await cluster.send(db({}));
  expect(service().spec.Labels).toMatchObject(Labels);
  await cluster.send(db({ "skep.paths": "{}" }));
  expect(service().spec.Labels["skep.paths"]).toBe("{}");
});

test("an import keeps a volume that was anonymous, and a move drops one that the Swarm has lost", async () => {
  const VolumeOptions = { Labels: { "skep.migrate.kept": "image" } };
  const Mounts = [{ Type: "volume", Source: "old", Target: "/data", VolumeOptions }];
  const TaskTemplate = { ContainerSpec: { Mounts } };
  const { hold, service } = await holding(member("db", 1, "serve", { TaskTemplate }));
  await hold(member("db", 2));
  expect(service().spec.TaskTemplate.ContainerSpec.Mounts).toEqual(Mounts);
  await hold(member("db", 2), { IsWhole: true });
  expect(service().spec.TaskTemplate.ContainerSpec.Mounts).toBeUndefined();
});

test("a volume that the command has found is its first task's place", async () => {
  const { stage, tasks } = await holding(DB);
  const find = (NodeID) => stage({ heading: "skep" }, { Found: [{ Name: "data", NodeID }] });
  await expect(find("z")).rejects.toThrow("expected the id of a node");
  await find("c");
  await stage({ stage: "serving" });
  expect(tasks()).toMatchObject([{ nodeId: "c" }]);
});

/** The service db has arrived in Skep, and runs on a. */
async function arrived() {
  const cluster = await MoveCluster.withServices({ db: mounting(["data"]) });
  const id = await cluster.store.update((tx) => {
    const [db] = tx.all("service");
    const migration = { swarmId: "theirs", swarmDigest: "d", stage: "serving", places: [] };
    tx.update("service", { ...db, migration });
    return db.id;
  });
  const stage = (Migration, more = {}) =>
    cluster.store.update((tx) => changeStages([{ ID: id, Migration, ...more }])(tx));
  return { cluster, stage };
}

test("no volume moves or is restored while the Swarm may run its service", async () => {
  const { cluster, stage } = await arrived();
  for (const migration of [{ heading: "swarm" }, { stage: "held" }]) {
    await stage(migration);
    await expect(cluster.move("data", "host-b")).rejects.toThrow("the Docker Swarm may run db");
    await expect(cluster.restore("data")).rejects.toThrow("the Docker Swarm may run db");
  }
});

test("the way back does not begin during a volume's move, or on a look from before it", async () => {
  const { cluster, stage } = await arrived();
  const back = (NodeID) => stage({ heading: "swarm" }, { Seen: [{ Name: "data", NodeID }] });
  await cluster.move("data", "host-b");
  await expect(back("a")).rejects.toThrow("volume data is on its way to host-b");
  await cluster.runTo("keeping");
  await cluster.run(5);
  await expect(back("a")).rejects.toThrow("out of sequence");
  await back("b");
});

test("the way back waits for a silent node's outdated copy, unless its machine has joined again", async () => {
  const { cluster, stage } = await arrived();
  const back = () => stage({ heading: "swarm" });
  const giveEngine = (id) =>
    cluster.store.update((tx) => {
      const node = tx.get("node", id);
      const engine = { runtime: "docker", engineId: "e", networkHost: "h" };
      tx.update("node", { ...node, description: { ...node.description, ...engine } });
    });
  cluster.disk("a").hanging.add("set-aside");
  await cluster.move("data", "host-b");
  await cluster.runTo("keeping");
  await giveEngine("a");
  await cluster.setState("a", "down");
  await expect(back()).rejects.toThrow("waits until host-a has put away its outdated copy");
  await cluster.addNode("d");
  await giveEngine("d");
  await back();
});
