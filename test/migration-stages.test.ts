/** The managers' side of `skep migrate`: held services, their stages, and their places. */
import { expect, test } from "vitest";
import { serviceRow } from "../manager/dispatcher/network-wire.ts";
import { holdService } from "../manager/migration/hold-service.ts";
import { changeStages } from "../manager/migration/stages.ts";
import { TAKES_PORTS_LABEL } from "../shared/migration/stage.ts";
import { member, OrderCluster } from "./lib/order-cluster.ts";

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
  const hold = (spec) => act(holdService({ Spec: spec, SwarmID: "theirs", SwarmDigest: "d" }));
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
