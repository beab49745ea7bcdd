/** A spec that never gets healthy takes no slot by a crash. Real duties and agents, fake engines. */

import { describe, expect, test } from "vitest";
import { isWanted } from "../../shared/domain/task-state.ts";
import { START_FIRST } from "../lib/volume-cases.ts";
import { mounting, VolumeCluster } from "../lib/volume-cluster.ts";

const NODES = ["a", "b", "c"];
const GLOBAL = { Mode: { Global: {} } };
const replicas = (Replicas) => ({ Mode: { Replicated: { Replicas } } });

/** The spec versions of the tasks that run. */
function versions(cluster) {
  const tasks = cluster.tasks("s").filter(({ status }) => status.state === "running");
  return tasks.map(({ specVersion }) => specVersion);
}

async function running(spec) {
  const cluster = await VolumeCluster.start();
  await cluster.create("s", spec);
  await cluster.run(5);
  const status = () => cluster.store.view((tx) => tx.by("service", "name", "s")[0].updateStatus);
  const before = versions(cluster);
  expect(before).toContain(1);
  return { cluster, status, before };
}

/**
 * Only tasks of the specs up to `last` get healthy.
 * @param ending what the engines say of the containers that have exited
 */
function breakNewSpecs(cluster, ending = {}, last = 1) {
  for (const machine of NODES.map((id) => cluster.machine(id))) {
    for (const name of ["start", "inspect"]) {
      const call = machine[name].bind(machine);
      machine[name] = async (id) => {
        const seen = await call(id);
        const task = cluster.tasks("s").find((one) => id.includes(one.id));
        const health = task?.specVersion > last && { health: "starting" };
        return seen && { ...seen, ...health, ...(seen.state === "exited" && ending) };
      };
    }
  }
}

describe.each([
  ["one replica", mounting([], START_FIRST)],
  [
    "two replicas at once",
    mounting([], { ...replicas(2), UpdateConfig: { Order: "start-first", Parallelism: 0 } }),
  ],
  ["a global service", mounting([], { ...GLOBAL, ...START_FIRST })],
])("a start-first update of %s that never gets healthy keeps the spec that worked", (_, spec) => {
  test.each([
    ["a power cut", 1, 1],
    ["a power cut after a second broken deploy", 2, 1],
    ["three power cuts", 1, 3],
  ])("through %s", async (_, deploys, cuts) => {
    const { cluster, status, before } = await running(spec);
    breakNewSpecs(cluster, { engineEndedSince: true });
    for (let deploy = 0; deploy < deploys; deploy++) {
      await cluster.restart("s");
      await cluster.run();
    }
    for (let cut = 0; cut < cuts; cut++) {
      for (const id of NODES) cluster.machine(id).endAll(255);
      cluster.failOver();
      await cluster.run(20);
      expect([status().state, versions(cluster)]).toEqual(["updating", before]);
    }
  });

  test.each([NODES, NODES.toReversed()])("while %s, %s and %s crash in turn", async (...ids) => {
    const { cluster, before } = await running(spec);
    breakNewSpecs(cluster);
    await cluster.restart("s");
    await cluster.run();
    for (const id of ids) {
      cluster.machine(id).endAll(1);
      await cluster.run(20);
      expect(versions(cluster)).toEqual(before);
    }
  });
});

test("the spec that worked comes back when its node is lost during a broken deploy", async () => {
  const { cluster } = await running(mounting([], START_FIRST));
  const lost = cluster.nodeOf("s");
  breakNewSpecs(cluster);
  await cluster.setAvailability(lost, "pause");
  await cluster.restart("s");
  await cluster.run();
  await cluster.setState(lost, "down");
  await cluster.run(10);
  expect(cluster.tasks("s")).toHaveLength(2);
  await cluster.run(30);
  expect(cluster.tasks("s").filter(isWanted)).toMatchObject([
    { specVersion: 2, status: { state: "starting" } },
    { specVersion: 1, status: { state: "running" } },
  ]);
});

test("a second broken deploy spares the spec that worked while that restarts", async () => {
  const { cluster } = await running(mounting([], START_FIRST));
  const machine = cluster.machine(cluster.nodeOf("s"));
  breakNewSpecs(cluster);
  await cluster.setAvailability(cluster.nodeOf("s"), "pause");
  await cluster.restart("s");
  await cluster.run();
  machine.endAll(1);
  await cluster.run(1);
  expect(versions(cluster)).toEqual([]);
  await cluster.restart("s");
  await cluster.run(30);
  expect(versions(cluster)).toEqual([1]);
});

test("the spec that worked outlasts more interrupted starts than the history holds", async () => {
  const { cluster } = await running(mounting([], START_FIRST));
  breakNewSpecs(cluster, { engineEndedSince: true }, 0);
  await cluster.restart("s");
  await cluster.run();
  for (let cut = 0; cut < 8; cut++) {
    for (const id of NODES) cluster.machine(id).endAll(255);
    await cluster.run(10);
  }
  const wanted = cluster.tasks("s").filter(isWanted);
  expect(wanted.map(({ specVersion }) => specVersion).sort()).toEqual([1, 2]);
});

test("an update does not complete because its nodes were away for a moment", async () => {
  const { cluster, status } = await running(
    mounting([], { ...GLOBAL, UpdateConfig: { Parallelism: 0 } }),
  );
  breakNewSpecs(cluster);
  await cluster.restart("s");
  await cluster.run(5);
  for (const id of NODES) {
    await cluster.setState(id, "down");
    await cluster.run(1);
    await cluster.setState(id, "ready");
  }
  await cluster.run(30);
  expect([status().state, versions(cluster)]).toEqual(["updating", []]);
});

test("a power cut does not bring back a spec that was never healthy either", async () => {
  const cluster = await VolumeCluster.start();
  breakNewSpecs(cluster, { engineEndedSince: true }, 0);
  await cluster.create("s", mounting([], START_FIRST));
  await cluster.run(5);
  await cluster.restart("s");
  await cluster.run();
  for (const id of NODES) cluster.machine(id).endAll(255);
  await cluster.run(20);
  expect(cluster.tasks("s").filter(isWanted)).toMatchObject([{ specVersion: 2 }]);
});

test("a power cut does not bring back a spec whose data the new one has opened", async () => {
  const { cluster } = await running(mounting(["data"], START_FIRST));
  breakNewSpecs(cluster, { engineEndedSince: true });
  await cluster.restart("s");
  await cluster.run();
  for (const id of NODES) cluster.machine(id).endAll(255);
  await cluster.run(20);
  expect(cluster.tasks("s").filter(isWanted)).toMatchObject([{ specVersion: 2 }]);
});

test("a crash beside a new task that never gets healthy brings back the spec that worked", async () => {
  const { cluster, before } = await running(mounting([], { ...replicas(2), ...START_FIRST }));
  breakNewSpecs(cluster);
  await cluster.restart("s");
  await cluster.run();
  expect(versions(cluster)).toEqual(before);
  for (const id of NODES) cluster.machine(id).endAll(1);
  await cluster.run(20);
  expect(versions(cluster)).toContain(1);
});
